"""The door's memory of who holds a name, during outages and after them. The clock is simulated."""

import asyncio
from collections import namedtuple

import pytest

from gaia_grpc.errors import FailedPreconditionError, GaiaError, UnavailableError
from gaia_grpc.web.doors.holds import NAME_FREED, NEXT_WAIT_S, REMEMBERED_S, Holds
from tests.support.virtual_time import in_virtual_time

Pass = namedtuple("Pass", "classroom_id student_id hold_key")
BEN = Pass("5b", "ben", "first device")
FREED = FailedPreconditionError("freed", reason=NAME_FREED)


class Door:
    def __init__(self):
        self.holds, self.calls, self.failures = Holds(asyncio.get_running_loop().time), 0, {}

    async def call(self, stub, request, timeout):
        self.calls += 1
        if failure := self.failures.get(request.hold_key):
            raise failure

    async def check(self, found=BEN):
        """Returns the reason of the refusal, and the number of calls to the cluster."""
        self.calls = 0
        try:
            await self.holds.check(self, found, shows_key=True)
        except GaiaError as error:
            return error.instance_reason, self.calls
        return None, self.calls


@in_virtual_time
async def test_each_outage_and_each_recovery_is_remembered_only_briefly():
    door = Door()
    for failure in (UnavailableError("down"), None, UnavailableError("down"), None, FREED):
        door.failures[BEN.hold_key] = failure
        reason = failure and failure.instance_reason
        assert [await door.check(), await door.check()] == [(reason, 1), (reason, 0)]
        await asyncio.sleep(REMEMBERED_S + 1)


@in_virtual_time
async def test_two_devices_of_one_student_have_their_own_verdicts():
    door, second = Door(), BEN._replace(hold_key="second device")
    door.failures[BEN.hold_key] = FREED
    assert [await door.check(BEN), await door.check(second)] == [(NAME_FREED, 1), (None, 1)]
    await door.holds.follow(second, asyncio.sleep(0))
    assert await door.check(BEN) == (NAME_FREED, 0)


@in_virtual_time
async def test_a_wait_vouches_for_a_hold_until_its_own_end_or_failure():
    async def fail():
        raise UnavailableError("down")

    door = Door()
    for _ in range(2):
        for _ in range(2):  # the end of the first wait is due during the second
            await door.holds.follow(BEN, asyncio.sleep(0))
            await asyncio.sleep(NEXT_WAIT_S - 1)
        assert await door.check() == (None, 0)
        await asyncio.sleep(NEXT_WAIT_S)
        assert await door.check() == (None, 1)
        await asyncio.sleep(REMEMBERED_S + 1)
        await door.holds.follow(BEN, asyncio.sleep(0))
        with pytest.raises(UnavailableError):
            await door.holds.follow(BEN, fail())
        assert await door.check() == (None, 1)
