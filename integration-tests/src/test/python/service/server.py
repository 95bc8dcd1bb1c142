"""A `waggle serve` process on a cluster of its own."""

import inspect
import os
import re
import shutil
import subprocess
import time
import urllib.error
import urllib.request
from contextlib import contextmanager, suppress
from pathlib import Path

import psutil
import waggle
from pyspark.sql import SparkSession
from waggle._jvm import remote_session

from cluster.machines import Machines, jdk_program
from service import training
from support.cli import ROOT

# Random, because tests search the uploads for them, and those may include this file.
TOKEN, OF_EXECUTORS = (f"planted{os.urandom(6).hex()}" for _ in range(2))
QUEUE = 2
PATIENCE_SECONDS = 600


def wait_for(condition):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (result := condition()):
        assert time.monotonic() < deadline, "The condition was not met in time"
        time.sleep(0.3)
    return result


def listed():
    return {row.id: row for row in waggle.runs().collect()}


def script(code):
    return f"{inspect.getsource(training)}\n{code}"


@contextmanager
def serving(root, settings=None, **options):
    """Yields a running server that has the model `tiny`."""
    machines = Machines(root)
    machines.create()
    server = Server(machines, settings or {}, **options)
    with server.mounts:
        shutil.copytree(ROOT / "driver/src/test/resources/reward-models/base", server.seen(server.folder / "tiny"))
        try:
            server.start()
            yield server
        finally:
            if session := remote_session():
                session.release_session_on_close = False
                session.stop()
            server.kill()
            machines.remove_copies()


class Server:
    """It sees nothing of the folder `clients`. With a disk size, its folder is a disk that only `seen` reaches."""

    def __init__(self, machines: Machines, settings, *, token=TOKEN, disk_size=None, queue=QUEUE):
        self.machines, self.settings, self.token, self.queue = machines, settings, token, queue
        self.folder, self.clients = machines.shared / "home", machines.root / "clients"
        self._sessions = []
        self.log = machines.root / "server.log"
        self.uploads = machines.driver / "uploads"
        self.events = machines.driver / "events"
        for folder in (self.folder, self.clients, self.uploads, self.events):
            folder.mkdir()
        # This process keeps the mounts through restarts, until its input is closed.
        disk = f'mount -t tmpfs -o size={disk_size} none "$1"' if disk_size else "true"
        mounting = [
            "unshare",
            "-rm",
            "sh",
            "-c",
            f'mount -t tmpfs none "$0" && {disk} && echo && exec cat',
            self.clients,
            self.folder,
        ]
        self.mounts = subprocess.Popen(mounting, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.mounts.stdout.readline()
        # As when the server's folder is a URI, executors cannot read what clients have sent.
        self.seen(self.folder / ".waggle-uploads").symlink_to(self.uploads)

    def seen(self, path):
        """Returns a path as the server sees it."""
        return Path(f"/proc/{self.mounts.pid}/root{path}")

    def start(self, port=0):
        settings = self.machines.settings() | {
            "spark.waggle.clientTimeout": "15s",
            "spark.ui.port": 0,
            "spark.eventLog.enabled": "true",
            "spark.eventLog.compress": "false",
            "spark.eventLog.dir": self.events,
            **self.settings,
        }
        del settings["spark.ui.enabled"]
        (self.machines.driver / "spark-defaults.conf").write_text("".join(f"{key} {value}\n" for key, value in settings.items()))
        variables = {"SPARK_CONF_DIR": str(self.machines.driver)} | (
            {"SPARK_CONNECT_AUTHENTICATE_TOKEN": self.token} if self.token else {}
        )
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("SPARK_CONNECT")}
        hiding = [
            "nsenter",
            f"--target={self.mounts.pid}",
            "-U",
            "-m",
            "--preserve-credentials",
            "env",
            "-C",
            self.machines.driver,
        ]
        with self.log.open("w") as log:
            self.process = psutil.Popen(
                [*hiding, "waggle", "serve", f"--port={port}", f"--folder={self.folder}", f"--queue={self.queue}"],
                cwd=self.machines.driver,
                env=inherited | self.machines.environment() | variables,
                stdout=log,
                stderr=log,
            )
        self.address = wait_for(self._announced)[1]
        self.url = f"{self.address}/;token={self.token}" if self.token else self.address
        self.ui = re.search(r"(http://\S+)/runs/", self.log.read_text())[1]

    def start_again(self):
        self.start(self.address.rpartition(":")[2])

    def get(self, path, headers=None, method="GET"):
        """Returns the status and the text of a page of the UI. By default the request has the token."""
        token = self.token or Path(re.search("The token is in (.*)", self.log.read_text())[1]).read_text()
        sent = {"Authorization": f"Bearer {token}"} if headers is None else headers
        try:
            with urllib.request.urlopen(urllib.request.Request(self.ui + path, headers=sent, method=method)) as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as refusal:
            return refusal.code, refusal.read().decode()

    def _announced(self):
        assert self.process.poll() is None, self.log.read_text()
        return re.search(r"Serving (sc://\S+),", self.log.read_text())

    def kill(self):
        if self.process.poll() is not None:
            return
        for process in [self.process, *self.process.children(recursive=True)]:
            with suppress(psutil.NoSuchProcess):
                process.kill()
        self.process.wait()

    def connect(self) -> SparkSession:
        # PySpark 4.1 can deadlock if a stopped session is collected during another's request (SPARK-55020).
        self._sessions.append(waggle.session(spark_remote=self.url))
        return self._sessions[-1]

    def usage(self):
        """Returns the driver's live heap in bytes, its threads, and the Python workers of the whole cluster."""
        for _ in range(2):  # Spark's cleaner frees more after the first collection.
            time.sleep(2)
            histogram = subprocess.check_output([jdk_program("jcmd"), str(self.process.pid), "GC.class_histogram"], text=True)
        workers = [child for child in self.process.children(recursive=True) if "python" in child.name()]
        return int(histogram.split()[-1]), self.process.num_threads(), len(workers)
