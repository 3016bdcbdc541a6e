"""Commands about the cluster itself: creation, restore, log time, feature level and settings."""

from collections.abc import Callable, Mapping, Sequence
from typing import Protocol

from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.errors import InvalidArgumentError, invariant
from gaia_grpc.state.alerts.app_rates import AppRates
from gaia_grpc.state.base import refusal, topics
from gaia_grpc.state.base.calendar import RESTORE, UPGRADE
from gaia_grpc.state.base.catching_up import CatchingUp
from gaia_grpc.state.base.commands import (
    CALENDAR_LEVEL,
    CLEANING_LEVEL,
    FEATURE_LEVEL,
    FIRST_LEVEL,
    MEMORY_LEVEL,
    RESTORE_LEVEL,
)
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.settings import (
    Settings,
    default_at,
    description_at,
    format_setting,
    known_at,
)
from gaia_grpc.state.base.snapshot import Part

FORMER_IDS_KEPT = 20
TIMERS_PER_ADVANCE = 500
"""Bounds the work of one apply. The other due timers fire with the next AdvanceTime."""


class Memory(Protocol):
    """The tables that have a bound in bytes; see spanning/memory.py."""

    def messages(self) -> list[cluster_pb2.TableMemory]: ...

    def after_upgrade(self) -> list[tuple[str, str]]: ...


class ClusterTable:
    # All of its state is in the header of a snapshot.
    parts: Sequence[Part] = ()

    def __init__(
        self, context: Context, rates: AppRates, catching_up: CatchingUp, memory: Memory
    ) -> None:
        self._memory = memory
        self._catching_up = catching_up
        self.on_new_level: Sequence[Callable[[], None]] = ()
        self.on_restore: Sequence[Callable[[], None]] = ()
        self._context = context
        self._rates = rates
        self.commands: Mapping[str, CommandHandler] = {
            "found_cluster": self.found_cluster,
            "advance_time": self.advance_time,
            "update_settings": self.update_settings,
            "raise_feature_level": self.raise_feature_level,
            "restore_cluster": self.restore_cluster,
            "renew_cluster": self.renew_cluster,
            "catch_up": catching_up.catch_up,
            "confirm_skips": catching_up.confirm,
            "take_back_skips": catching_up.take_back,
        }
        self.queries: Mapping[str, QueryHandler] = {"get_settings": self.get_settings}

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def found_cluster(self, body: command_pb2.FoundCluster) -> command_pb2.CommandResult:
        """Names the cluster and sets the first settings; their version stays 0."""
        check_level(body.feature_level)
        context = self._context
        if context.cluster_id:
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "ALREADY_FOUNDED",
                f"the cluster {context.cluster_id} is founded",
            )
        if not body.cluster_id:
            raise refusal.invalid("cluster_id", "cluster_id is empty")
        level = max(body.feature_level, FIRST_LEVEL)
        first = context.settings.raised(FIRST_LEVEL, level, is_new=True)
        context.settings = _change(first, body.settings, "settings", version=0, level=level)
        context.cluster_id = body.cluster_id
        context.feature_level = level
        context.touch(topics.SETTINGS)
        return command_pb2.CommandResult(settings=self._settings_message())

    def restore_cluster(self, body: command_pb2.RestoreCluster) -> command_pb2.CommandResult:
        """Gives the state of a backup a new cluster id."""
        context = self._context
        if not body.cluster_id or body.cluster_id == body.source_cluster_id:
            raise refusal.invalid("cluster_id", "the new cluster needs an id of its own")
        if body.source_cluster_id != context.cluster_id:
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "OTHER_CLUSTER",
                f"this is the state of the cluster {context.cluster_id}, "
                f"not of {body.source_cluster_id}",
            )
        if context.feature_level >= CLEANING_LEVEL:
            former = (*context.former_cluster_ids, context.cluster_id)
            context.former_cluster_ids = former[-FORMER_IDS_KEPT:]
        context.cluster_id = body.cluster_id
        # Peers that don't know this command stop here. The level keeps such peers from joining.
        context.feature_level = max(context.feature_level, RESTORE_LEVEL)
        if context.feature_level >= CALENDAR_LEVEL:
            return self.renew_cluster(body.renewal)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def renew_cluster(self, body: command_pb2.Renewal) -> command_pb2.CommandResult:
        """Gives a restored cluster a new range of numbers. Several replicas may ask for it.

        The cluster that made the backup went on counting, and its clients still have those numbers.
        """
        calendar = self._context.calendar
        self._raise_level(max(self._context.feature_level, CALENDAR_LEVEL))
        if calendar.owed == UPGRADE and body.behind_ms > 0:
            # Tokens get the time that they lost in that cluster, but not the age of the backup.
            self._catching_up.skip(body.behind_ms)
        if body.number_floor != calendar.number_floor:
            calendar.owed = RESTORE
            for follow in self.on_restore:
                follow()
        calendar.number_floor = max(calendar.number_floor, body.number_floor)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def raise_feature_level(self, body: command_pb2.RaiseFeatureLevel) -> command_pb2.CommandResult:
        """Raises the cluster's level. Two leaders may ask for the same level."""
        check_level(body.level)
        level = self._context.feature_level
        if body.level < level:
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "FEATURE_LEVEL",
                f"the cluster has the feature level {level}, which can't be lowered",
                details={"feature_level": str(level)},
            )
        self._raise_level(body.level)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def _raise_level(self, level: int) -> None:
        context = self._context
        before, context.feature_level = context.feature_level, level
        if before < CALENDAR_LEVEL <= level:
            context.calendar.owed = UPGRADE
        raised = context.settings.raised(before, level)
        if before < MEMORY_LEVEL <= level:
            raised = raised.changed(self._memory.after_upgrade(), version=raised.version)
        if raised is not context.settings:
            context.settings = raised
            context.touch(topics.SETTINGS)
        for follow in self.on_new_level:
            follow()

    def advance_time(self, body: command_pb2.AdvanceTime) -> command_pb2.CommandResult:
        """Fires the due timers in their order."""
        del body
        context = self._context
        context.timers.fire_due(context.now_ms, TIMERS_PER_ADVANCE, context.work.has_room)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def update_settings(self, body: command_pb2.UpdateSettings) -> command_pb2.CommandResult:
        """Changes all of the named settings or none."""
        context = self._context
        version = context.settings.version
        if body.HasField("expected_version") and body.expected_version != version:
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "VERSION_MISMATCH",
                f"the settings have version {version}, not {body.expected_version}",
                details={"version": str(version)},
            )
        if not body.changes:
            raise refusal.invalid("changes", "no changes")
        level, version = context.feature_level, context.calendar.next_number(version)
        context.settings = _change(
            context.settings, body.changes, "changes", version=version, level=level
        )
        context.touch(topics.SETTINGS)
        return command_pb2.CommandResult(settings=self._settings_message())

    def get_settings(
        self, body: cluster_pb2.GetSettingsRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns all settings, sorted by name, the base rates of the apps, and the used memory."""
        del body, now_ms
        answer = cluster_pb2.GetSettingsResponse(
            settings=self._settings_message(), memory=self._memory.messages()
        )
        for app_name, app in self._rates.live():
            answer.settings.base_rates.add(
                app_name=app_name, base_rate=app.base_rate, outcomes=app.outcomes
            )
        return query_pb2.QueryResult(get_settings=answer)

    def _settings_message(self) -> cluster_pb2.ClusterSettings:
        settings, level = self._context.settings, self._context.feature_level
        return cluster_pb2.ClusterSettings(
            version=settings.version,
            settings=[
                cluster_pb2.Setting(
                    name=definition.name,
                    value=format_setting(definition, settings.value(definition.name)),
                    default_value=default_at(definition, level),
                    description=description_at(definition, level),
                )
                for definition in known_at(level)
            ],
        )


def check_level(level: int) -> None:
    """Stops a peer that is too old for this level: it could not apply what others accept."""
    invariant(level <= FEATURE_LEVEL, too_new_text(level))


def too_new_text(level: int) -> str:
    return (
        f"the cluster needs the feature level {level}; this version understands {FEATURE_LEVEL}, "
        "so use a newer version of GAIA"
    )


def _change(
    settings: Settings,
    changes: Sequence[cluster_pb2.SettingChange],
    field: str,
    *,
    version: int,
    level: int,
) -> Settings:
    """Returns the changed settings; raises a refusal that names the field."""
    pairs = [(change.name, change.value) for change in changes]
    try:
        return settings.changed(pairs, version=version, field=field, level=level)
    except InvalidArgumentError as error:
        violation = error.violations[0]
        raise refusal.invalid(violation.field, t"{violation.description!a}") from error
