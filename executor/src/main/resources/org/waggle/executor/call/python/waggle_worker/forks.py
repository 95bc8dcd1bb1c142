"""Starts further workers by forking, which takes milliseconds and shares the memory of libraries.

The parent imports only the libraries that the first worker uses. Each child loads the user's code itself, so that no
connection, thread or temporary folder of that code is shared.
"""

from __future__ import annotations

import contextlib
import gc
import importlib
import json
import os
import resource
import signal
import sys
import sysconfig
import time
from pathlib import Path
from typing import IO, Any

STANDARD_LIBRARY = sysconfig.get_path("stdlib")


def libraries() -> dict[str, Any]:
    """Returns the installed modules that this process has imported, and the settings that it found them with."""
    names = [name for name, module in sys.modules.copy().items() if is_library(name, module)]
    return {"modules": names, "path": [str(entry) for entry in sys.path], "variables": dict(os.environ)}


def is_library(name: str, module: object) -> bool:
    try:
        file = str(object.__getattribute__(module, "__dict__").get("__file__"))  # Lazy modules import on any other access.
    except AttributeError:
        return False
    is_installed = not {"site-packages", "dist-packages"}.isdisjoint(file.split(os.sep)) or file.startswith(STANDARD_LIBRARY)
    return not name.endswith("__main__") and (is_installed or name.partition(".")[0] in ("pyspark", "py4j"))


def usage() -> dict[str, float]:
    """Returns this process's CPU seconds, the bytes of memory that it shares with no other, and whether it uses a GPU."""
    try:
        lines = Path("/proc/self/smaps_rollup").read_text().splitlines()
        size = 1024 * sum(int(line.split()[1]) for line in lines if line.startswith("Private_Dirty:"))
    except OSError:
        size = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)
    uses_gpu = "torch.cuda" in sys.modules and sys.modules["torch.cuda"].is_initialized()
    return {"cpu_seconds": time.process_time(), "bytes": size, "uses_gpu": uses_gpu}


def serve_forks(first: dict[str, Any], requests: IO[bytes], responses: IO[str]) -> tuple[IO[bytes], IO[str]]:
    """Forks on request, and exits when the requests end. Returns only in a child, with the child's own pipes."""
    preload(first)
    for line in requests:
        number, _, text = line.decode().partition(" ")
        request = json.loads(text)
        try:
            response = {"code": reaped(request["pid"])} if "pid" in request else {"pid": forked(request["folder"])}
        except OSError as failure:
            responses.write(f"{number} {json.dumps({'error': str(failure)})}\n")
        else:
            if response.get("pid") == 0:
                requests.close()
                responses.close()
                return child_pipes(request["folder"])
            responses.write(f"{number} {json.dumps(response)}\n")
        responses.flush()
    sys.exit()


def preload(first: dict[str, Any]) -> None:
    variables, path = dict(os.environ), list(sys.path)
    os.environ.update(first["variables"])  # Libraries read them on import, and the user's code may have set some.
    sys.path[:] = first["path"]
    for name in first["modules"]:
        with contextlib.suppress(Exception, SystemExit):  # A child then imports it, in the order that the user's code has.
            importlib.import_module(name)
    sys.path[:] = path
    for name, value in first["variables"].items():
        if os.environ.get(name) == value and name not in variables:
            del os.environ[name]
    gc.freeze()  # A collection in a child would write to, and so copy, the pages of these objects.


def forked(folder: str) -> int:
    os.mkfifo(Path(folder, "requests"))
    os.mkfifo(Path(folder, "responses"))
    return os.fork()


def child_pipes(folder: str) -> tuple[IO[bytes], IO[str]]:
    """Opens the pipes in the order in which the JVM does, since each call waits for the other side."""
    signal.alarm(60)  # The JVM may have been killed since its request.
    pipes = Path(folder, "requests").open("rb"), Path(folder, "responses").open("w", encoding="utf-8")  # noqa: SIM115
    signal.alarm(0)
    if "numpy.random" in sys.modules:
        sys.modules["numpy.random"].seed()  # All children would draw the same numbers.
    return pipes


def reaped(pid: int) -> int:
    """Kills a child unless it has ended, and returns its exit code as a shell reports it."""
    os.kill(pid, signal.SIGKILL)
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    return code if code >= 0 else 128 - code
