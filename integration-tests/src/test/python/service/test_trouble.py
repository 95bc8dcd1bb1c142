"""A small server that makes its own token, and meets idle clients, large tables, a restart and an exhausted heap."""

import datetime
import os
import shutil
import time
import zipfile
from contextlib import suppress
from pathlib import Path

import psutil
import pytest
import waggle
from waggle._tables import data_frame

from service.server import PATIENCE_SECONDS, serving, wait_for
from service.training import ROWS, gated, rewards, trainer

IDLE_SECONDS = 30


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    settings = {
        "spark.driver.memory": "700m",
        "spark.waggle.uploadLimit": "200m",
        "spark.connect.session.manager.defaultSessionTimeout": f"{IDLE_SECONDS}s",
        "spark.connect.session.manager.maintenanceInterval": "1s",
    }
    with serving(tmp_path_factory.mktemp("small"), settings, token=None) as started, pytest.MonkeyPatch.context() as patch:
        # The client is the server's user, and so finds the token.
        patch.setenv("HOME", started.machines.environment()["HOME"])
        yield started


def test_the_page_is_only_for_this_machine_and_spark_has_the_settings_of_training(spark, server):
    port = int(server.ui.rpartition(":")[2])
    listening = [one.laddr for one in server.process.net_connections() if one.status == psutil.CONN_LISTEN]

    assert [address.ip.removeprefix("::ffff:") for address in listening if address.port == port] == ["127.0.0.1"]
    assert [server.get("/runs/", headers)[0] for headers in (None, {})] == [200, 401]
    assert [spark.conf.get(f"spark.{key}") for key in ("shuffle.compress", "locality.wait")] == ["false", "0s"]


def test_handles_models_and_tables_work_after_their_session_has_expired(spark, capsys):
    table = spark.createDataFrame(ROWS)
    run = trainer().submit(table)
    model, before = run.wait(), spark.session_id

    time.sleep(IDLE_SECONDS + 10)

    assert run.state == "finished"
    assert spark.session_id != before
    assert "it has reconnected" in capsys.readouterr().err
    assert model.transform(table.limit(1), max_tokens=1).count() == 1
    assert waggle.session() is spark


def test_a_table_that_goes_up_as_a_file_has_the_same_rows_order_and_types(spark, monkeypatch):
    chat = [{"role": "user", "content": "größer"}]
    rows = [
        {
            "a b.c": -n,
            "chat": chat,
            "mixed": [n, "x"],
            "image": b"\0",
            "none": None,
            "time": datetime.datetime(2026, 1, 1 + n % 9),
        }
        for n in range(1000)
    ]
    inline = data_frame(rows)
    monkeypatch.setattr("waggle._remote_tables._GROUP_BYTES", 1)
    spark.conf.set("spark.sql.files.maxPartitionBytes", "4k")

    uploaded = data_frame(rows)

    assert uploaded.inputFiles()
    assert (uploaded.schema, uploaded.collect()) == (inline.schema, inline.collect())


def test_a_table_of_300_megabytes_trains_and_one_more_than_fits_is_refused(spark):
    rows = [{"prompt": f"Question {n}", "payload": os.urandom(2500).hex()} for n in range(60_000)]

    runs = [trainer().submit(rows), trainer().submit(ROWS)]
    with pytest.raises(waggle.Error, match=r"Cannot upload .* limit of 200 MiB"):
        trainer().submit(rows[:30_000])

    assert [run.wait().metrics.count() for run in runs] == [1, 1]


def test_a_reward_imports_an_archive_that_its_script_has_added(spark):
    def scored(completions, **columns):
        import added

        return [added.VALUE] * len(completions)

    with zipfile.ZipFile("added.zip", "w") as library:
        library.writestr("added.py", "VALUE = 7")
    spark.addArtifact("added.zip", pyfile=True)

    assert rewards(trainer(scored).fit(ROWS)) == {7}


def test_runs_keep_their_own_artifacts_when_a_server_without_heap_exits_and_is_restarted(server, gate):
    wait = gated(str(gate), step=1)

    def scored(completions, trainer_state, **columns):
        import teamlib
        from pyspark import SparkFiles

        wait(completions, trainer_state)
        return [teamlib.VALUE + sum(int(Path(SparkFiles.get(name)).read_text()) for name in ("tens", "big/hundreds"))] * 4

    runs = []
    for version in (1, 2):
        with zipfile.ZipFile("library.zip", "w") as library, zipfile.ZipFile("data.zip", "w") as data:
            library.writestr("teamlib/__init__.py", f"VALUE = {version}")
            data.writestr("hundreds", f"{version}00")
        Path("tens").write_text(f"{version}0")
        spark = server.connect()
        for name, kind in {"library.zip": "pyfile", "tens": "file", "data.zip#big": "archive"}.items():
            spark.addArtifact(name, **{kind: True})
        # Otherwise they would be uploaded with the code.
        Path("tens").unlink(), Path("library.zip").unlink()
        runs.append(trainer(scored, steps=2).submit(ROWS))
        wait_for(lambda: runs[0].step == 1 and runs[-1].state != "preparing")
        spark.stop()

    spark, executors = server.connect(), server.process.children(recursive=True)
    spark.client.set_retry_policies([])
    with pytest.raises(Exception, match="UNAVAILABLE"):
        spark.sql("SELECT repeat('x', 1000000000)").collect()
    assert server.process.wait(PATIENCE_SECONDS) != 0
    assert "OutOfMemoryError" in server.log.read_text()
    for process in executors:
        with suppress(psutil.NoSuchProcess):
            process.kill()
    shutil.rmtree(server.uploads)
    server.uploads.mkdir()
    gate.touch()
    server.start_again()
    server.connect()

    assert [rewards(run.wait()) for run in runs] == [{111}, {222}]
