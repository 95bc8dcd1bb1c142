"""SIGTERM to a Python program that is training."""

import signal
import subprocess
import sys

SCRIPT = """
import os, signal, threading
from waggle.watching import watched

stopped = threading.Event()

def stop():
    os.kill(os.getpid(), signal.SIGTERM)
    stopped.set()

with watched(lambda _: stopped.wait() and "saved", stop, str, str):
    os.kill(os.getpid(), signal.SIGTERM)
print("went on")
"""


def test_the_run_saves_before_python_ends_even_if_the_signal_is_repeated():
    ended = subprocess.run([sys.executable, "-c", SCRIPT], capture_output=True, text=True, timeout=120, check=False)
    assert (ended.returncode, ended.stdout) == (-signal.SIGTERM, "saved\n"), ended.stderr
