"""SIGTERM to a Python program that is training."""

import signal
import subprocess
import sys
import threading

import pytest
from waggle import Error
from waggle.watching import watched

SCRIPT = """
import logging, os, signal, threading
from py4j.java_gateway import GatewayClient
from py4j.protocol import Py4JNetworkError
from waggle.watching import watched

stopped = threading.Event()

class Gone:
    def send_command(self, command):
        raise Py4JNetworkError("JVM is gone")

    def close(self, reset):
        pass

def stop():
    os.kill(os.getpid(), signal.SIGTERM)
    client = GatewayClient()
    client.deque.append(Gone())
    client.send_command("", retry=False)
    logging.error("my own message")
    stopped.set()

with watched(lambda _: stopped.wait() and "saved", stop, str, str):
    os.kill(os.getpid(), signal.SIGTERM)
print("went on")
"""


def test_the_run_saves_before_python_ends_even_if_the_signal_is_repeated():
    ended = subprocess.run([sys.executable, "-c", SCRIPT], capture_output=True, text=True, timeout=900, check=False)
    assert (ended.returncode, ended.stdout) == (-signal.SIGTERM, "saved\n"), ended.stderr
    assert "JVM is gone" not in ended.stderr
    assert "my own message" in ended.stderr


@pytest.mark.parametrize(
    ("failure", "shown"),
    [(Error("Stopped after step 3"), "Stopped after step 3\n"), (RuntimeError("stopped SparkContext\n\tat org"), "Stopped\n")],
)
def test_a_stopped_run_shows_its_own_error_and_no_trace_of_spark(failure, shown, capsys):
    stopped = threading.Event()

    def train(_):
        stopped.wait()
        raise failure

    with pytest.raises(KeyboardInterrupt), watched(train, stopped.set, str, str):
        raise KeyboardInterrupt
    assert capsys.readouterr().out == shown
