"""Calls to the JVM's Gateway. Classic and Spark Connect sessions send the same requests, and differ only in the last hop."""

from __future__ import annotations

import atexit
import base64
import json
import sys
import uuid
import weakref
from collections import deque
from contextlib import suppress
from typing import Any, cast

from pyspark.errors import AnalysisException, PySparkException
from pyspark.sql import DataFrame, SparkSession

from waggle._console import uncaptured
from waggle._failures import has_session_ended, translate_remote_actions, unanswered
from waggle._jvm import GATEWAY, is_remote, java, remote_session, translated
from waggle._reconnection import ENDED_SESSIONS, renew
from waggle._umask import umask
from waggle._version import __version__
from waggle.errors import Error

_SOURCE = "org.waggle.service.call.ConnectSource"
# A server may have carried these out just before it ended, so a new session does not repeat them.
_ONLY_ONCE = {"jobs.start", "files.append"}

# The sessions whose messages have the command line's words.
COMMANDS: weakref.WeakSet[SparkSession] = weakref.WeakSet()

# What the JVM can forget, which the next request tells it. A finalizer must not make a call itself.
_RELEASED_IN_CLASSIC: deque[str] = deque()
_RELEASED: weakref.WeakKeyDictionary[SparkSession, deque[str]] = weakref.WeakKeyDictionary()


class Handle:
    """Names an object that the JVM keeps for as long as this one lives."""

    def __init__(self) -> None:
        self._name = uuid.uuid4().hex
        self._releases: dict[int, deque[str]] = {}

    def _sent(self, released: deque[str]) -> str:
        self._releases[id(released)] = released
        return self._name

    def __del__(self) -> None:
        for released in self._releases.values():
            released.append(self._name)


class Connection:
    """A session's way to the JVM, for any thread. A classic JVM gets Python's variables and working folder as they are now."""

    def __init__(self, spark: SparkSession) -> None:
        self.spark = spark
        if is_remote(spark):
            translate_remote_actions()
            self._gateway, self._released = None, _RELEASED.setdefault(spark, deque())
        else:
            self._gateway, self._released = getattr(java(spark), GATEWAY), _RELEASED_IN_CLASSIC

    def call(self, name: str, *arguments: Any) -> Any:
        """Calls a method of org.waggle.service.call: "files.read" is FileCalls.read. Raises Error for what the user can fix.

        Arguments and results are JSON values or DataFrames. Arguments may also hold bytes and Handles. Only a classic session
        can pass Java objects.
        """
        attachments: list[Any] = []

        def encoded(value: Any) -> str | int:
            if isinstance(value, Handle):
                return value._sent(self._released)
            if isinstance(value, bytes):
                return base64.b64encode(value).decode()
            attachments.append(value)
            return len(attachments) - 1

        program = {"version": __version__, "umask": umask(), "released": _drained(self._released)}
        text = json.dumps({**program, "call": name, "arguments": arguments}, default=encoded)
        if self._gateway is not None:
            return self._by_py4j(text, attachments)
        return self._by_connect(text, attachments, repeats=name not in _ONLY_ONCE)

    def _by_py4j(self, request: str, attachments: list[Any]) -> Any:
        gateway: Any = self._gateway
        objects = [one._jdf if isinstance(one, DataFrame) else one for one in attachments]
        with translated():
            result = gateway.call(self.spark._jsparkSession, request, objects)
        if isinstance(result, str):
            return json.loads(result)
        return DataFrame(result, self.spark) if result.getClass().getSimpleName() == "Dataset" else result

    def _by_connect(self, request: str, tables: list[DataFrame], *, repeats: bool) -> Any:
        if any(table.sparkSession is not self.spark for table in tables):
            raise Error("Cannot use DataFrames of different Spark Connect sessions together (create all in one)")
        try:
            reply = self._reconnecting(request, tables, repeats)
        except PySparkException as failure:
            if isinstance(failure, AnalysisException) and _SOURCE not in str(failure):
                raise  # The user's own table is invalid.
            raise unanswered(failure) from None
        for hint in reply["hints"]:
            with uncaptured():
                print(hint, file=sys.stderr)
        if "error" in reply:
            raise Error(reply["error"])
        return self.spark.table(reply["view"]) if "view" in reply else json.loads(reply["json"])

    def _reconnecting(self, request: str, tables: list[DataFrame], repeats: bool) -> Any:
        session_id = cast(Any, self.spark).session_id
        try:
            return self._exchange(request, tables)
        except PySparkException as failure:
            if not (repeats and has_session_ended(failure) and self.spark is remote_session()):
                raise
        renew(self.spark, session_id)
        return self._exchange(request, tables)

    def _exchange(self, request: str, tables: list[DataFrame]) -> Any:
        call_id, views = uuid.uuid4().hex, [f"waggle_table_{uuid.uuid4().hex}" for _ in tables]
        options = {"id": call_id, "request": request, "views": json.dumps(views)} | (
            {"command": "true"} if self.spark in COMMANDS else {}
        )
        try:
            for view, table in zip(views, tables, strict=True):
                table.createOrReplaceTempView(view)
            return json.loads(self.spark.read.options(**options).load(format=_SOURCE).schema[0].metadata["json"])
        finally:
            self._released.append(call_id)


def call(spark: SparkSession, name: str, *arguments: Any) -> Any:
    """Makes one call; see Connection."""
    return Connection(spark).call(name, *arguments)


@atexit.register
def _close_channels() -> None:
    """PySpark would close them once Python has ended gRPC's threads, and may then wait for those for ever."""
    for spark in [*_RELEASED, *ENDED_SESSIONS]:
        cast(Any, spark).client.close()


def _drained(shared: deque[str]) -> list[str]:
    taken = []
    with suppress(IndexError):
        while True:
            taken.append(shared.popleft())
    return taken
