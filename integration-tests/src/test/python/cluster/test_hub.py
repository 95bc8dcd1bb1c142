"""Executors fetch Hub models with the real client from a mirror, or from the driver."""

import json
import os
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


@pytest.fixture
def limited(requests, tmp_path, monkeypatch):
    """Gives the driver a cache with room for one model, beside one of the user's. Returns a function that lists the former."""

    def models():
        entries = list(tmp_path.glob("waggle-hub/models--*"))
        for entry in entries:
            os.utime(entry, (0, 0))  # Spares the wait for its lease.
        return [entry.name.removesuffix(f"@{COMMIT}") for entry in entries if any(entry.rglob(WEIGHTS))]

    own = tmp_path / "models--acme--own/snapshots" / COMMIT
    own.mkdir(parents=True)
    for name, content in FILES.items():
        (own / name).write_bytes(content)
    with monkeypatch.context() as patch:
        patch.setenv("HF_HUB_CACHE", str(tmp_path))
        patch.setenv("WAGGLE_MODEL_CACHE_SIZE", str(sum(map(len, FILES.values())) + len(FILES[WEIGHTS]) // 2))
        yield models
    assert {file.name: file.read_bytes() for file in own.iterdir()} == FILES


def test_an_evicted_model_is_fetched_again_at_its_commit(spark, limited, shared, monkeypatch):
    rows = spark.sql("SELECT 'Question' AS prompt, '1' AS completion")
    first = waggle.Model.load("acme/first")
    assert limited() == ["models--acme--first"]
    expected = waggle.Model.load(f"acme/own@{COMMIT}").score(rows, reply="completion").collect()
    waggle.Model.load("acme/second")
    assert limited() == ["models--acme--second"]
    paths, respond = [], Mirror.respond
    monkeypatch.setattr(Mirror, "respond", lambda self: paths.append(self.path) or respond(self))

    first.save(shared / "saved")

    assert limited() == ["models--acme--first"]
    assert first.score(rows, reply="completion").collect() == expected
    assert {COMMIT in path for path in paths if "/acme/" in path} == {True}


def test_a_run_whose_models_do_not_fit_together_is_refused(limited, shared):
    judge = {"type": "judge", "model": "acme/judge", "question": "?", "prompt": "{completion}{question}"}
    trainer = waggle.Grpo(model="acme/policy", reward="random", max_tokens=2, settings={"rewards.judge": judge})

    with pytest.raises(waggle.Error, match=r"of models in use.*raise WAGGLE_MODEL_CACHE_SIZE"):
        trainer.fit([{"prompt": f"Question {n}"} for n in range(4)], run=shared / "run")

    assert len(limited()) == 1


def test_a_queued_run_fetches_its_evicted_model_at_its_turn(limited, shared):
    def submit(model, steps, state):
        trainer = waggle.Grpo(model=model, reward="random", steps=steps, problems=2, num_generations=2, max_tokens=2)
        run = trainer.submit([{"prompt": f"Question {n}"} for n in range(4)], run=shared / state)
        while run.state == "preparing":
            time.sleep(0.1)
        assert run.state == state
        return run

    running = submit(f"acme/own@{COMMIT}", 10_000, "running")
    try:
        queued = submit("acme/queued", 1, "queued")
        assert limited() == ["models--acme--queued"]
        waggle.Model.load("acme/other")
        assert limited() == ["models--acme--other"]
    finally:
        running.cancel()

    queued.wait()

    assert limited() == ["models--acme--queued"]
    assert f"acme/queued@{COMMIT}" in (shared / "queued/recipe.yaml").read_text()
