"""Renews a Spark Connect session that its server has ended, as after an idle hour or a restart."""

from __future__ import annotations

import sys
import threading
from typing import Any

_LOCK = threading.Lock()
# PySpark 4.1 can deadlock if a session is collected during another's request (SPARK-55020).
# The channels of these replaced sessions are still open, since other threads may be using them.
ENDED_SESSIONS: list[Any] = []


def renew(spark: Any, ended_id: str) -> None:
    """Gives the session object a new session of the same server, so that the user's variables and DataFrames work again.

    Args:
        ended_id: The id of the session that has ended. Another thread may have replaced it already.
    """
    with _LOCK:
        if spark.session_id != ended_id:
            return
        replace_client(spark)
    print(
        "note: the server had ended this session, so it has reconnected, without its settings, temporary views and artifacts",
        file=sys.stderr,
    )


def replace_client(spark: Any) -> None:
    """Gives the session object a new client, with its own session and channel."""
    other = type(spark)(spark.client._builder)
    other.client.set_retry_policies(spark.client.get_retry_policies())
    spark._client, other._client = other._client, spark._client
    spark._session_id = other._session_id
    # At exit, PySpark sends each client's server a request, and would repeat it for ten minutes if that is gone.
    other.client.set_retry_policies([])
    ENDED_SESSIONS.append(other)
