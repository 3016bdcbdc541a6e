"""Prints each alert event of the classroom 5b from now on, once and in order."""

from cluster import follow
from gaia.alert.v1.alert_pb2 import AlertChange, AlertFilter, SubscribeAlertsRequest

# Progress messages tell a quiet class from a frozen peer.
request = SubscribeAlertsRequest(filter=AlertFilter(classroom_id="5b"), progress_interval_ms=1000)
for message in follow("SubscribeAlerts", request):
    if message.HasField("event"):
        event, change = message.event, AlertChange.Name(message.event.change)
        print(event.sequence, event.alert.student_id, event.alert.pattern, change, flush=True)
    # The cursor. Store it too, if the program must go on after its own restart.
    request.after_sequence, request.cluster_id = message.through_sequence, message.cluster_id
