import gc

import pytest


@pytest.fixture
def no_collections():
    """The garbage collector would walk growing syntax trees again and again."""
    gc.disable()
    yield
    gc.enable()
