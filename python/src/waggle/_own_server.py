"""Gives the token that `waggle serve` has made to this user's Spark Connect sessions, and only for that server."""

from __future__ import annotations

import copy
import functools
import os
import socket
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from ipaddress import ip_address
from pathlib import Path
from typing import Any, NamedTuple

from waggle._after_import import after_import
from waggle._jvm import remote_session
from waggle._reconnection import replace_client


class _Server(NamedTuple):
    endpoint: str
    token: str


def find_own_servers() -> None:
    """Makes all sessions look for the token, also those that the program opens with PySpark's own builder."""
    after_import("pyspark.sql.connect.client.core", _extend)


def _extend(core: Any) -> None:
    if not hasattr(core, "DefaultChannelBuilder") or sys.platform == "win32":
        return  # Neither Spark 3.5 nor Windows can serve.
    plain = core.DefaultChannelBuilder.toChannel

    def to_channel(builder: Any) -> Any:
        is_explicit = builder.use_ssl or builder.getDefault("token", None) is not None
        return plain(builder) if is_explicit else _Channel(builder, plain(builder))

    core.DefaultChannelBuilder.toChannel = to_channel
    spark: Any = remote_session()
    builder = spark and spark.client._builder
    if isinstance(builder, core.DefaultChannelBuilder) and not builder.secure and _running(builder.endpoint):
        # That server has refused all that the session has sent, so nothing is lost.
        replace_client(spark)


def _running(endpoint: str) -> _Server | None:
    """Returns this user's server at HOST:PORT, if it is running now. The JVM's TokenFile describes the files."""
    import fcntl

    host, _, port = endpoint.rpartition(":")
    with suppress(OSError, RuntimeError, ValueError):
        for path in Path.home().joinpath(".waggle/tokens", socket.gethostname()).glob(f"*-{port}"):
            address = ip_address(path.name.rpartition("-")[0])
            if address in {ip_address(found[4][0]) for found in socket.getaddrinfo(host.strip("[]"), None)}:
                with path.open() as file:
                    try:
                        fcntl.lockf(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
                    except (BlockingIOError, PermissionError):
                        # The name may have other addresses, at which another user can listen.
                        return _Server(f"[{address}]:{port}" if address.version == 6 else f"{address}:{port}", file.read())
    return None


class _Channel:
    """A gRPC channel that decides for each request where it goes, since a restarted server has a new token.

    Each start of the server gets connections of its own: an earlier one may lead to whoever had the port in between.
    """

    def __init__(self, builder: Any, plain: Any) -> None:
        self._builder = copy.deepcopy(builder)
        self._builder.setChannelOption("grpc.use_local_subchannel_pool", 1)
        self._builder.setChannelOption("grpc.enable_http_proxy", 0)
        self._plain = plain
        self._own: dict[_Server, Any] = {}
        self._lock = threading.Lock()
        self._is_closed = False

    def __getattr__(self, name: str) -> Any:
        if name in ("unary_unary", "unary_stream", "stream_unary", "stream_stream"):
            return functools.partial(self._method, name)
        raise AttributeError(name)

    def _method(self, kind: str, *description: Any, **keys: Any) -> Callable[..., Any]:
        # gRPC crashes the process if a method is registered on a closed channel, as when a stopped session releases a query.
        keys.pop("_registered_method", None)

        def send(request: Any, *, metadata: Any = (), **options: Any) -> Any:
            channel, credentials = self._route()
            return getattr(channel, kind)(*description, **keys)(request, metadata=[*metadata, *credentials], **options)

        return send

    def _route(self) -> tuple[Any, list[tuple[str, str]]]:
        server = _running(self._builder.endpoint)
        with self._lock:
            if self._is_closed or (server is None and not self._own):
                return self._plain, []
            # Once its server has ended, a session sends nothing to the port. Its requests fail as PySpark expects of a
            # server that is down, so it repeats them until the next one runs.
            server = server or _Server(f"unix:{os.devnull}", "none")
            if server not in self._own:
                self._own[server] = self._builder._insecure_channel(server.endpoint)
            return self._own[server], [("authorization", f"Bearer {server.token}")]

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
        for channel in [self._plain, *self._own.values()]:
            channel.close()
