"""Executors fetch Hub models with the real client from a mirror, or from the driver."""

import json
import shutil
import threading
import time
from http.server import ThreadingHTTPServer

import pytest
import waggle
from waggle._jvm import java

from cluster.machines import EXECUTORS, on_every_executor
from support.cli import ROOT
from support.hub import HubHandler

COMMIT = "c" * 40
TOKEN = "hf_only_for_this_test"
WEIGHTS = "model.safetensors"
FILES = {file.name: file.read_bytes() for file in (ROOT / "driver/src/test/resources/reward-models/base").iterdir()}


class Mirror(HubHandler):
    """Has the same model under every name. Only the name `gated` needs a token."""

    commit = COMMIT

    def respond(self):
        if "/acme/gated/" in self.path and self.headers["Authorization"] != f"Bearer {TOKEN}":
            status, body = 401, b""
        elif self.path.startswith("/api/models/") and "/revision/" in self.path:
            info = {"id": "acme/any", "sha": COMMIT, "siblings": [{"rfilename": name} for name in FILES]}
            status, body = 200, json.dumps(info).encode()
        else:
            body = FILES.get(self.path.rpartition("/")[2], b"")
            status = 200 if body else 404
        if self.path.endswith(WEIGHTS):
            self.server.requests.append((self.command, status))
        self.send_response(status)
        return body


@pytest.fixture
def requests(spark):
    """The mirror's requests for weights. Only the driver has the mirror's address and a token."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Mirror) as server, pytest.MonkeyPatch.context() as patch:
        server.requests = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        patch.setenv("HF_ENDPOINT", f"http://127.0.0.1:{server.server_port}")
        patch.setenv("HF_HUB_OFFLINE", "0")
        patch.setenv("HF_TOKEN", TOKEN)
        yield server.requests
        server.shutdown()
    # Commands do not pass the environment to the JVM themselves.
    java(spark)


def scores(spark, name):
    """Returns an RDD that scores the same row on every executor. The driver has downloaded the model."""
    rows = spark.range(EXECUTORS, numPartitions=EXECUTORS).selectExpr("'Question' AS prompt", "'1' AS completion")
    scored = waggle.Model.load(f"acme/{name}").score(rows, reply="completion")
    # A barrier stage runs all of its tasks at once, and without speculative copies.
    return scored.rdd.barrier().mapPartitions(lambda part: [row.score for row in part])


def snapshots(machines, name):
    """Returns the executors' folders for a model, after checking that each has the driver's weights."""
    folders = sorted(machines.root.glob(f"executors/*/work/*/waggle-hub/*/models--acme--{name}/snapshots/{COMMIT}"))
    for folder in folders:
        file, disk = folder / WEIGHTS, folder.parents[6]
        stored = disk / file.readlink().relative_to(machines.root) if file.is_symlink() else file
        assert stored.read_bytes() == FILES[WEIGHTS]
    return folders


def copies_from_driver(machines, name):
    return sum(not (folder / WEIGHTS).is_symlink() for folder in snapshots(machines, name))


def test_executors_download_a_model_once_and_only_when_they_need_it(spark, machines, requests):
    scored = scores(spark, "public")
    requests.clear()
    on_every_executor(spark, lambda: None)
    assert (requests, snapshots(machines, "public")) == ([], [])

    assert len({*scored.collect(), *scored.collect()}) == 1

    assert requests.count(("GET", 200)) == len(snapshots(machines, "public")) == EXECUTORS
    assert copies_from_driver(machines, "public") == 0


def test_a_gated_model_comes_from_the_driver_which_keeps_its_token(spark, machines, requests):
    scored = scores(spark, "gated")
    requests.clear()

    assert len(set(scored.collect())) == 1

    assert requests == [("HEAD", 401)] * EXECUTORS
    assert copies_from_driver(machines, "gated") == EXECUTORS


def test_executors_of_an_offline_driver_make_no_request(spark, machines, requests):
    scores(spark, "offline")
    requests.clear()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("HF_HUB_OFFLINE", "1")

        assert len(set(scores(spark, "offline").collect())) == 1

    assert requests == []
    assert copies_from_driver(machines, "offline") == EXECUTORS


@pytest.mark.usefixtures("requests")
def test_a_resumed_full_fine_tune_does_not_fetch_the_model(on_cluster, machines, shared):
    keys = {"steps": 2, "problems": 2, "num_generations": 2, "max_tokens": 2}
    trainer = waggle.Grpo(
        model="acme/tuned", reward="random", settings={"checkpoints.every": 1, "checkpoints.keep-last": 2}, **keys
    )
    trainer.fit([{"prompt": f"Question {n}"} for n in range(4)], run=shared / "run")
    fetched = snapshots(machines, "tuned")
    for folder in [*fetched, shared / "run/checkpoints/step-000002"]:
        shutil.rmtree(folder)

    on_cluster("train", "--resume", shared / "run")

    assert fetched
    assert (shared / "run/checkpoints/step-000002").is_dir()
    assert snapshots(machines, "tuned") == []
    assert not any(TOKEN.encode() in file.read_bytes() for file in shared.rglob("*") if file.is_file())


@pytest.mark.usefixtures("requests")
def test_an_executor_that_joins_later_gets_the_model(spark, machines):
    def executors():
        return set(spark._jsc.sc().getExecutorIds().mkString(",").split(",")) - {""}

    scored = scores(spark, "late")
    expected, before = set(scored.collect()), executors()
    assert spark._jsc.sc().killAndReplaceExecutor(min(before))
    deadline = time.monotonic() + 600
    while (now := executors()) == before or len(now) != EXECUTORS:
        assert time.monotonic() < deadline
        time.sleep(0.1)

    assert set(scored.collect()) == expected

    assert now - before <= {folder.parents[4].name for folder in snapshots(machines, "late")}
