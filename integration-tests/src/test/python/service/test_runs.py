"""Runs belong to the server: they wait in its queue, stay apart, and survive their clients and the server itself."""

import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import waggle
from waggle._transport import Connection

from cluster.machines import EXECUTORS
from service.server import PATIENCE_SECONDS, QUEUE, listed, script, wait_for
from service.training import ROWS, gated, rewards, trainer, weights

REATTACHING = """
assert waggle.attach("NAME").wait().rollouts.count() == 20
"""


def test_the_queue_is_bounded_and_a_cancelled_run_resumes(spark, gate):
    held = trainer(gated(str(gate), step=1), steps=2)
    first = held.submit(ROWS)
    waiting = [held.submit(ROWS) for _ in range(QUEUE)]
    with pytest.raises(waggle.Error, match="the queue is full"):
        held.submit(ROWS)
    wait_for(lambda: first.step == 1)
    with pytest.raises(TimeoutError):
        first.wait(timeout=0)

    waiting[-1].cancel()
    first.cancel()
    gate.touch()
    undisturbed = waiting[0].wait()

    runs = listed()
    assert [runs[run.id][1:3] for run in (first, *waiting)] == [("cancelled", 1), ("finished", 2), ("cancelled", 0)]
    assert runs[waiting[0].id].reward == undisturbed.metrics.collect()[-1]["reward/mean"]
    with pytest.raises(waggle.Error, match=r"waggle\.resume"):
        first.wait()
    assert weights(waggle.resume(first.folder).path) == weights(undisturbed.path)
    with pytest.raises(waggle.Error, match="already contains a run"):
        held.fit(ROWS, first.folder)
    with pytest.raises(waggle.Error, match="Cannot change the length"):
        waggle.resume(first.folder, max_steps=1)
    assert first.state == "finished"


def test_a_repeated_request_starts_nothing_twice(spark, monkeypatch):
    before, analyze = len(listed()), spark.client._analyze
    spark.conf.set("spark.connect.session.planCache.enabled", "false")

    def thrice(*arguments, **keys):
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(lambda _: analyze(*arguments, **keys), range(2)))
        return analyze(*arguments, **keys)

    monkeypatch.setattr(spark.client, "_analyze", thrice)
    calls = []
    trainer(lambda completions, **_: calls.append(1) or [0] * len(completions), reward_process="script", steps=2).fit(ROWS)

    assert (len(listed()), len(calls)) == (before + 1, 2)


def test_rewards_that_pass_results_are_fitted_in_the_script_and_cannot_be_submitted(spark):
    verdicts = {}

    def writes(completions, **_):
        verdicts.update(dict.fromkeys(completions, 2.0))
        return [0.0] * len(completions)

    def reads(completions, **_):
        return [verdicts.get(completion, 0.0) for completion in completions]

    with pytest.raises(waggle.Error, match="Cannot submit the rewards writes, reads: some pass results"):
        trainer([writes, reads]).submit(ROWS)
    assert rewards(trainer([writes, reads]).fit(ROWS)) == {2}


def test_a_fit_goes_on_when_its_connection_is_lost(spark, gate, monkeypatch):
    call = Connection.call

    def unreliable(connection, name, *arguments):
        if name == "jobs.poll" and not gate.exists():
            raise waggle.Error("No connection")
        return call(connection, name, *arguments)

    monkeypatch.setattr(Connection, "call", unreliable)
    with pytest.raises(waggle.Error, match="No connection"):
        trainer(gated(str(gate))).fit(ROWS, "runs/unattended")
    gate.touch()

    assert waggle.attach("unattended").wait().metrics.count() == 1


def test_each_run_has_its_own_variables_files_and_tables(spark, server):
    def own(completions, **columns):
        return [int(os.environ.get("BONUS", 0)) + int(Path("value.txt").read_text())] * len(completions)

    runs = []
    for number in (1, 2):
        spark.conf.set("spark.waggle.env.BONUS", f"98765{number}0")
        Path("value.txt").write_text(str(number))
        runs.append(trainer(own, steps=2).submit(ROWS, f"apart/{number}"))
    spark.stop()
    other = server.connect()

    assert other.sql("SHOW VIEWS IN global_temp").collect() == []
    runs.append(trainer(own).submit(ROWS))
    assert [rewards(waggle.attach(run.id).wait()) for run in runs] == [{9876511}, {9876522}, {2}]
    assert {"./apart/1", "./apart/2"} < listed().keys()
    assert "9876510" not in Path(runs[0].folder, ".submission.json").read_text()


def test_a_run_that_needs_its_client_saves_and_stops_when_that_is_killed(spark, client, gate):
    owner = client(script(f"trainer(gated('{gate}', step=2), steps=3, reward_process='script').fit(ROWS, 'runs/attended')"))
    wait_for(lambda: "attended" in listed() and listed()["attended"].step == 2)
    owner.kill()

    run = waggle.attach("attended")
    with pytest.raises(waggle.Error, match="client has gone away"):
        run.wait()
    assert run.state == "stopped"
    assert Path(run.folder, "checkpoints/step-000002").is_dir()


def test_two_runs_end_with_undisturbed_weights_after_a_client_and_then_the_server_are_killed(spark, server, client, gate):
    keywords, names = {"steps": 5, "save_steps": 2}, ["left", "right"]
    code = f"trainer(gated('{gate}', step=3), **{keywords}).submit(ROWS, 'runs/NAME'){REATTACHING}"
    clients = [client(script(code.replace("NAME", name))) for name in names]
    wait_for(lambda: {row[1:3] for row in listed().values() if row.id in names} == {("running", 3), ("queued", 0)})
    spark.conf.set("fs.s3a.secret.key", "only-for-this-test")
    with_secret = trainer().submit(ROWS)
    wait_for(lambda: with_secret.state == "queued")

    clients[0].kill()
    server.kill()
    shutil.rmtree(server.uploads)
    server.uploads.mkdir()
    gate.touch()
    server.start_again()
    server.connect()

    resumed = [weights(waggle.attach(name).wait().path) for name in names]
    assert resumed == [weights(trainer(gated(str(gate)), **keywords).fit(ROWS).path)] * 2
    assert clients[1].wait(PATIENCE_SECONDS) == 0
    with pytest.raises(waggle.Error, match=r"needs the setting fs\.s3a\.secret\.key"):
        with_secret.wait()


def test_a_tuned_run_needs_no_client_and_survives_the_server(spark, server, gate):
    rows = [{"prompt": f"Question {n}"} for n in range(40)]
    keywords = {"steps": 4, "problems": 1, "num_generations": 4, "max_tokens": 3, "tune": {"learning_rate": [1e-4, 1e-3]}}
    tuned = waggle.Grpo("tiny", gated(str(gate), step=1), **keywords)
    run = tuned.submit(rows, "runs/tuned")
    wait_for(lambda: Path(run.folder, "trials/trial-1/metrics.jsonl").exists())
    assert (run.state, "trial-1 of 2" in run.message) == ("running", True)

    server.kill()
    gate.touch()
    server.start_again()
    server.connect()

    assert weights(waggle.attach("tuned").wait().path) == weights(tuned.fit(rows).path)
    assert "chosen" in Path(run.folder, "report.html").read_text()


def test_fifty_runs_leave_no_memory_threads_or_workers(server, project, gate):
    def usage_after(sessions):
        for _ in range(sessions):
            spark = server.connect()
            for _ in range(5):
                trainer(gated(str(gate))).submit(ROWS).wait()
            spark.stop()
        return server.usage()

    gate.touch()
    # The first runs fill Spark's bounded history of jobs and queries.
    before, after = usage_after(3), usage_after(10)
    print("heap, threads and workers:", before, after)

    heap, threads, workers = (later - earlier for earlier, later in zip(before, after, strict=True))
    assert heap < 10 << 20
    assert threads < 25  # Spark's idle pool threads come and go.
    assert workers <= 0 or after[2] <= EXECUTORS  # An executor keeps the worker of the last run that it scored.
