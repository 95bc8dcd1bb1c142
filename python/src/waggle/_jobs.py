"""A training or an evaluation that runs on a thread of the JVM."""

from __future__ import annotations

import getpass
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, Literal

from pyspark.sql import DataFrame, SparkSession

from waggle._messages import Interface
from waggle._transport import Connection, Handle
from waggle._warnings import RunWarning
from waggle.errors import Error


@dataclass(frozen=True)
class Order:
    """The work that a job does; the JVM's record of this name describes the attributes."""

    spark: SparkSession
    kind: Literal["TRAIN", "RESUME", "EVALUATE"]
    folder: str
    overrides: Sequence[str]
    is_numbered: bool = False
    table: DataFrame | None = None
    views: Mapping[str, DataFrame] = field(default_factory=dict)
    tags: Sequence[str] | None = None
    priority: int | None = None
    recipe: Mapping[str, str] | None = None


class Job:
    """Calls the JVM's JobCalls, from any thread.

    Attributes:
        folder: The run's folder, once the job has been started or attached to.
    """

    def __init__(self, spark: SparkSession) -> None:
        self.connection = Connection(spark)
        self.folder = ""
        self._handle = Handle()
        self._is_owner = False
        self._offset = 0
        self._session = ""
        self.has_ended = False

    def start(
        self,
        order: Order,
        attendance: Literal["NONE", "WAITS", "STEERS"],
        channels: Iterable[str] = (),
        interface: Interface | None = None,
        warnings: Iterable[RunWarning] = (),
    ) -> None:
        """Returns at once."""
        fields = {
            name: getattr(order, name) for name in ("kind", "folder", "overrides", "table", "views", "recipe", "tags", "priority")
        }
        fields["owner"] = _user(order.spark)
        script = {"channels": [*channels], "wording": interface and interface.wording(), "warnings": [*map(_sent, warnings)]}
        self._is_owner = True
        self.folder = self.call("start", fields | script | {"isNumbered": order.is_numbered, "attendance": attendance})
        self._session = self._session_now()

    def attach(self, run_id: str) -> None:
        """Makes this the job of a run that any client has started."""
        self.folder = self.call("attach", run_id)
        self._session, self._offset = self._session_now(), 0

    def _session_now(self) -> str:
        return str(getattr(self.connection.spark, "_session_id", ""))

    def call(self, name: str, *arguments: Any) -> Any:
        return self.connection.call(f"jobs.{name}", self._handle, *arguments)

    def poll(self) -> str:
        """Waits up to two seconds for new output. It also tells a server that the job's script is alive."""
        try:
            portion = self.call("poll", self._offset, self._is_owner)
        except Error:
            if self._session != self._session_now() and "/" in self.folder:
                # The session was renewed, and does not know the handle. An evaluation has no folder to attach to.
                self.attach(self.folder)
                return ""
            # The connection was lost. The run goes on, even if a later call would get through.
            self._is_owner = False
            raise
        self._offset, self.has_ended = portion["offset"], portion["isLast"]
        return str(portion["text"])

    def result(self, show: Callable[[str], object]) -> str:
        """Passes on the output until the job ends, and then returns its result or raises its error."""
        while not self.has_ended:
            show(self.poll())
        return str(self.call("result"))

    def warn(self, warning: RunWarning) -> None:
        """Stores a warning that Python has shown."""
        self.call("warn", _sent(warning))

    def abandon(self) -> None:
        """Stops the job with a checkpoint, unless it has ended. A JVM that is gone must not hide the reason for stopping."""
        if self._is_owner:
            with suppress(Exception):
                self.call("cancel")

    def report(self) -> str:
        """Returns the report as HTML; empty before the first step."""
        return str(self.connection.call("runs.report", self.folder))


def _user(spark: SparkSession) -> str:
    """Returns the user_id of the server's URL, or else the login name. A container's user may have none."""
    with suppress(KeyError, OSError):
        return str(getattr(vars(spark).get("_client"), "_user_id", None) or getpass.getuser())
    return ""


def _sent(warning: RunWarning) -> dict[str, str]:
    return {"name": warning.name, "message": warning.message}
