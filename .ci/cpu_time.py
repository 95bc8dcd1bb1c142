"""Runs a command and appends its CPU seconds to a file: cpu_time.py FILE COMMAND...

The shell's `time` counts only processes that their parents wait for, which leaves out PySpark's JVM and killed executors.
"""

import ctypes
import os
import resource
import signal
import sys
import time
from contextlib import suppress
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
# PySpark's JVM ends only after its Python has.
LINGER_SECONDS = 10


def run(command: list[str]) -> int:
    """Returns the command's exit code, and meanwhile adopts and reaps the processes that it orphans."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    # Python ignores these signals, and the command would inherit that.
    child = os.posix_spawnp(command[0], command, os.environ, setsigdef=(signal.SIGPIPE, signal.SIGXFSZ))
    ended, status = os.wait()
    while ended != child:
        ended, status = os.wait()
    deadline = time.monotonic() + LINGER_SECONDS
    with suppress(ChildProcessError):
        while time.monotonic() < deadline:
            if os.waitpid(-1, os.WNOHANG)[0] == 0:
                time.sleep(0.1)
    return os.waitstatus_to_exitcode(status)


def main() -> None:
    code = run(sys.argv[2:])
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    with Path(sys.argv[1]).open("a") as file:
        print(f"{usage.ru_utime + usage.ru_stime:.1f}", file=file)
    sys.exit(code)


if __name__ == "__main__":
    main()
