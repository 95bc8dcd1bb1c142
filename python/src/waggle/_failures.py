"""Turns the JVM's failures into Error, however Spark, Py4J and Spark Connect have wrapped them."""

from __future__ import annotations

import functools
import importlib
import json
import re
from typing import Any

from waggle.errors import Error

_OWN = r"org\.waggle\.common\.failure\.(?:Run|InvalidValue)Exception"
# A failure whose words differ in Python has those as JSON, in a suppressed exception of this class.
_IN_PYTHON = "org.waggle.common.failure.RunException$InPython"
_TRACE = re.compile(rf'{_OWN}: ((?s:.*?))(?:\n\tat .*)+(?:\n\t\.\.\. .*)?(?:\n\tSuppressed: {re.escape(_IN_PYTHON)}: (".*")\n)?')
_SESSION_ENDED = "SESSION_CHANGED|SESSION_CLOSED|SESSION_NOT_FOUND|NO_ACTIVE_SESSION|incorrect server side session"
_UNANSWERED = {
    "DATA_SOURCE_NOT_FOUND": "it lacks the jars of this version of Waggle (start it with `waggle serve`)",
    "UNAUTHENTICATED": "it refuses the token (set SPARK_CONNECT_AUTHENTICATE_TOKEN to the server's)",
    _SESSION_ENDED: "the session has ended, or the server was restarted (see waggle.runs() before you start a run again)",
    "UNAVAILABLE|RETRIES_EXCEEDED": "it does not answer (check its address, and that `waggle serve` is running)",
}


def has_session_ended(failure: Exception) -> bool:
    """Returns whether Spark Connect has refused a request because its session no longer exists."""
    return re.search(_SESSION_ENDED, str(failure)) is not None


def unanswered(failure: Exception) -> Error:
    """Explains why Spark Connect did not deliver a call."""
    text = str(failure)
    details = re.search(r'details = "(.*)"', text)
    other = details[1] if details else text.partition("\n")[0]
    reason = next((reason for pattern, reason in _UNANSWERED.items() if re.search(pattern, text)), other)
    return Error(f"Cannot use the Spark Connect server: {reason}")


@functools.cache
def translate_actions() -> None:
    """Makes actions raise Error for Waggle's own failures, and changes no others.

    `transform` is lazy, so these surface in calls to PySpark, on any DataFrame that was derived from its result.
    """
    from pyspark.errors.exceptions import captured

    from waggle._action_error import ActionError

    convert = captured.convert_exception

    def with_own(failure: Any) -> Any:
        cause = failure if failure.getClass().getName() == "org.apache.spark.SparkException" else None
        while cause is not None and not re.fullmatch(_OWN, cause.getClass().getName()):
            cause = cause.getCause()
        if cause is None:
            return convert(failure)
        worded = (json.loads(note.getMessage()) for note in cause.getSuppressed() if note.getClass().getName() == _IN_PYTHON)
        return ActionError(next(worded, cause.getMessage()), failure)

    vars(captured)["convert_exception"] = with_own


@functools.cache
def translate_remote_actions() -> None:
    """As `translate_actions`, for Spark Connect."""
    client = vars(importlib.import_module("pyspark.sql.connect.client.core"))
    convert = client["convert_exception"]

    def with_own(*arguments: Any, **keys: Any) -> Any:
        failure = convert(*arguments, **keys)
        own = _TRACE.search(str(failure))
        return Error(json.loads(own[2]) if own[2] else own[1]) if own else failure

    client["convert_exception"] = with_own
