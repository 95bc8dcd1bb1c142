"""Starts the worker that runs the user's Python code. It needs only the standard library.

The first line of standard input has the sources of waggle_worker's modules, each after those that it imports. The rest is
read by waggle_worker.server.
"""

import json
import os
import signal
import sys
from types import ModuleType


def main() -> None:
    # The user's code and its child processes must neither consume requests nor print into the responses.
    requests = os.fdopen(os.dup(0), "rb")
    responses = os.fdopen(os.dup(1), "w", encoding="utf-8")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    if signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C reaches this process too, and needs no traceback.
    for name, source in json.loads(requests.readline()).items():
        module = sys.modules[name] = ModuleType(name)
        exec(compile(source, f"<{name}>", "exec"), vars(module))
    sys.modules["waggle_worker.server"].serve(requests, responses)


main()
