"""A value is planted in a column and in a secret. Each interface trains with its defaults, while another user looks on."""

import ipaddress
import json
import os
import re
import shutil
import signal
import sys
import tempfile
import threading
import time
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psutil
import pyspark
import pytest

from support import other_user
from support.cli import LAUNCHER, QUICK_START, ROOT, TIMEOUT_SECONDS, to_jsonl
from support.slices import sliced

VALUE, SECRET = (f"planted{os.urandom(6).hex()}" for _ in range(2))
MODEL = ROOT / "driver/src/test/resources/reward-models/base"
WAGGLE = Path(sys.executable).with_name("waggle")
MLFLOW_RUN = {"run_id": "r", "experiment_id": "1", "lifecycle_stage": "active", "artifact_uri": "mlflow-artifacts:/1/r/artifacts"}

REWARD = """
def scored(completions, **columns):
    import json, urllib.request
    request = urllib.request.Request("{url}/score", json.dumps(dict(completions=completions)).encode(), dict(Key="{secret}"))
    return json.load(urllib.request.urlopen(request))["scores"]
"""
FIT = """
import waggle
spark = waggle.session(**{{"spark.hadoop.fs.s3a.secret.key": "{secret}", "spark.executorEnv.SCORER": "{secret}"}}, {master})
table = spark.read.json("rows.jsonl").where("note like '{value}%'")
trainer = waggle.Grpo("{model}", scored, steps=1, problems=2, max_tokens=4, report_to="mlflow")
trainer.fit(table).save("saved")
"""
TRL = """
import json
from waggle.trl import GRPOConfig, GRPOTrainer
arguments = GRPOConfig(output_dir="out", max_steps=1, max_completion_length=4, report_to="mlflow")
rows = [json.loads(line) for line in open("rows.jsonl")]
trainer = GRPOTrainer(model="{model}", reward_funcs=scored, args=arguments, train_dataset=rows)
trainer.train()
trainer.save_model("saved")
"""
# The server gets free ports, since other suites may be serving too. Its own umask would let everyone read.
SERVE = f"""
(umask 022 && exec {WAGGLE} serve --folder served --port 0 --conf spark.ui.port=0) >server.log 2>&1 &
until url=$(grep -om1 'sc://[^ ,]*' server.log); do kill -0 $! || exit; sleep 1; done
{WAGGLE} train recipe.yaml --remote "$url" --follow && {WAGGLE} export served/runs/private --out saved
code=$?; kill $!; wait; exit $code
"""
TRAIN = f"train recipe.yaml --run run && {WAGGLE} export run --out saved"
INTERFACES = {
    "command": f"{WAGGLE} {TRAIN}",
    "launcher": f"{LAUNCHER} {TRAIN}",
    "spark-submit": f"SPARK_HOME={pyspark.__path__[0]} {ROOT}/deploy/spark-submit.sh {TRAIN}",
    "python": f"{sys.executable} fit.py",
    "submitted-python": f"{Path(sys.executable).with_name('spark-submit')} fit.py",
    "local-cluster": f"{sys.executable} fit_on_executors.py",
    "trl": f"{sys.executable} script.py",
    "service": SERVE,
}


class Remote(BaseHTTPRequestHandler):
    """A scorer, which holds the run up until the other user has looked, and an MLflow server that keeps its requests."""

    def do_GET(self):
        body = self.body()
        if self.path == "/score":
            self.server.keys.append(self.headers["Key"])
            self.server.has_looked.wait()
            answer = {"scores": list(range(len(json.loads(body)["completions"])))}
        else:
            self.server.tracked.append(self.path.encode() + body)
            answer = {"experiment": MLFLOW_RUN, "experiment_id": "1", "run": {"info": MLFLOW_RUN, "data": {}}}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def do_POST(self):
        self.do_GET()

    def do_PUT(self):
        self.do_GET()

    def body(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while self.headers.get("Transfer-Encoding") == "chunked" and (size := int(self.rfile.readline(), 16)):
            body += self.rfile.read(size + 2)
        return body

    def log_message(self, *arguments):
        pass


@pytest.fixture
def remote():
    with ThreadingHTTPServer(("127.0.0.1", 0), Remote) as server:
        server.url, server.keys, server.tracked = f"http://127.0.0.1:{server.server_port}", [], []
        server.has_looked = threading.Event()
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.has_looked.set()
        server.shutdown()


@pytest.fixture
def folder(remote):
    """A working folder that every user may enter, unlike pytest's. Only its file `public` is theirs to read."""
    root = Path(tempfile.mkdtemp())
    (root / "tmp").mkdir()
    recipe = {
        "name": "private",
        "models": {"policy": str(MODEL)},
        "task": {"type": "dataset", "path": "rows.jsonl"},
        "rewards": {"remote": {"type": "http", "url": f"{remote.url}/score", "headers": {"Key": SECRET}}},
        "trackers": "mlflow",
        "phases": [{"type": "grpo", "steps": 1, "problems": 2, "sampler": {"settings": {"max-tokens": 4}}}],
    }
    values = {"url": remote.url, "secret": SECRET, "value": VALUE, "model": MODEL}
    files = {
        "rows.jsonl": to_jsonl({"prompt": f"{VALUE} {n}", "note": f"{VALUE}-note-{n}"} for n in range(40)),
        "recipe.yaml": json.dumps(recipe),
        "fit.py": (REWARD + FIT).format(**values, master=""),
        "fit_on_executors.py": (REWARD + FIT)
        .format(**values, master="spark_master='local-cluster[2,1,1024]'")
        .replace("fit(table)", "fit(table, run='run')"),
        "script.py": (REWARD + TRL).format(**values),
        "public": "",
    }
    for name, text in files.items():
        (root / name).write_text(text)
        (root / name).chmod(0o644 if name == "public" else 0o600)
    root.chmod(0o755)
    (root / "tmp").chmod(0o1777)
    yield root
    shutil.rmtree(root)


@contextmanager
def running(script, folder, remote):
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("SPARK_", "MLFLOW_"))}
    options = f"{QUICK_START} -Djava.io.tmpdir={folder}/tmp"
    variables |= {"TMPDIR": f"{folder}/tmp", "SPARK_SUBMIT_OPTS": options, "WAGGLE_JAVA_OPTS": options}
    variables |= {"MLFLOW_TRACKING_URI": remote.url, "SPARK_SCALA_VERSION": "2.13"}
    process = psutil.Popen(["bash", "-c", script], cwd=folder, env=variables, umask=0o077, start_new_session=True)
    try:
        yield process
    finally:
        # PySpark's JVM outlives its script, and would be deleting the same files as the test.
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)


def listening(process):
    """Returns the TCP addresses that a process and its descendants listen on."""
    addresses = []
    for each in [process, *process.children(recursive=True)]:
        with suppress(psutil.NoSuchProcess):
            addresses += [socket.laddr for socket in each.net_connections("tcp") if socket.status == psutil.CONN_LISTEN]
    return addresses


def exposed(folder):
    """Returns the files that another user can read, but for a server's own, which follow its umask: its ids and Spark's LZ4."""

    def is_servers(file):
        return (file.parent.name == ".ids" or file.name.startswith("liblz4-java-")) and not is_planted(file.read_bytes())

    return [file for file in other_user.readable_files(folder) if not is_servers(file)]


def is_planted(content):
    return VALUE.encode() in content or SECRET.encode() in content


@pytest.mark.parametrize("interface", sliced(INTERFACES, "python"))
def test_another_user_a_tracker_and_the_saved_model_get_nothing(interface, folder, remote):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    with running(INTERFACES[interface], folder, remote) as process:
        while not remote.keys:
            assert process.poll() is None and time.monotonic() < deadline
            assert not is_planted(other_user.command_lines())
            time.sleep(0.2)

        assert b"java" in other_user.command_lines()
        assert exposed(folder) == [folder / "public"]
        addresses = listening(process)
        assert [one for one in addresses if not ipaddress.ip_address(one.ip.removeprefix("::ffff:")).is_loopback] == []
        pages = [other_user.page(one.port, path) for one in addresses for path in ("/environment/", "/metrics/json/", "/runs/")]
        assert {status[1] for page in pages if (status := re.match(rb"HTTP/1.\d (\d+)", page))} in ({b"401"}, {b"403"})
        failures = [reply for one in addresses if b"Exception" in (reply := other_user.rpc_reply(one.port))]
        assert failures and all(b"Expected SaslMessage" in reply for reply in failures)

        remote.has_looked.set()
        assert process.wait(TIMEOUT_SECONDS) == 0

    assert set(remote.keys) == {SECRET}
    assert exposed(folder) == [folder / "public"]
    assert any(b"reward" in request for request in remote.tracked)
    assert [request[:80] for request in remote.tracked if is_planted(request) or b"artifacts/" in request] == []
    saved = [file for file in (folder / "saved").rglob("*") if file.is_file()]
    assert any(file.suffix == ".safetensors" for file in saved)
    assert [file for file in saved if is_planted(file.read_bytes())] == []
