"""A Django site that uses the SDK in three ways, and then its database."""

from functools import cache

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.http import JsonResponse
from django.urls import path
from site_tasks import square

from gaia_grpc.client import connect_blocking

settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    DEBUG_PROPAGATE_EXCEPTIONS=True,
    ROOT_URLCONF=__name__,
    SECRET_KEY="test",
)
shared_client = cache(connect_blocking)


def submit(request, number):
    task_id = square.enqueue_blocking(number).task_id
    with connect_blocking() as client:
        payload = client.tasks.get(task_id).task.payload
    task_type = shared_client().tasks.get(task_id).task.task_type
    with connection.cursor() as cursor:
        cursor.execute("SELECT %s, %s", [task_type, int(payload)])
        return JsonResponse(cursor.fetchone(), safe=False)


urlpatterns = [path("<int:number>", submit)]
application = get_wsgi_application()
