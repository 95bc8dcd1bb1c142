"""What the session brings to executors: broadcast variables, added files, and files that only the driver has."""

import gzip
import json
import shutil
import zipfile
from pathlib import Path

import pandas as pd
import pytest
import waggle
from py4j.protocol import Py4JJavaError
from pyspark import SparkFiles
from pyspark.ml import Pipeline, PipelineModel

from support.cli import to_jsonl

ROWS = [{"prompt": f"Question {n}"} for n in range(4)]
ONE_STEP = {"steps": 1, "problems": 2, "num_generations": 2, "max_tokens": 2}
SEARCH = {"sampler": {"type": "best-of-n", "n": 2}, "max_tokens": 2}


def zipped(archive, name, text):
    with zipfile.ZipFile(archive, "w") as opened:
        opened.writestr(name, text)
    return str(archive)


def test_a_saved_reward_uses_broadcasts_and_added_files(spark, models, shared, tmp_path):
    context = spark.sparkContext
    (tmp_path / "tens.txt").write_text("20")
    (tmp_path / "thousands.py").write_text("VALUE = 4000")
    (tmp_path / "rows.jsonl").write_text(to_jsonl(ROWS))
    ones = context.broadcast({"value": 1})
    context.addFile(str(tmp_path / "tens.txt"))
    context.addArchive(zipped(tmp_path / "hundreds.zip", "value.txt", "300"))
    context.addPyFile(str(tmp_path / "thousands.py"))
    context.addPyFile(zipped(tmp_path / "library.zip", "ten_thousands.py", "VALUE = 50000"))

    def total(completions, **columns):
        files = [int(Path(SparkFiles.get(name)).read_text()) for name in ("tens.txt", "hundreds.zip/value.txt")]
        modules = [__import__(name).VALUE for name in ("thousands", "ten_thousands")]
        return [ones.value["value"] + sum(files) + sum(modules)] * len(completions)

    trainer = waggle.Grpo(model=models / "base", reward=total, **ONE_STEP)
    trainer.save(tmp_path / "trainer")
    ones.destroy()
    waggle.Grpo.load(tmp_path / "trainer").fit(tmp_path / "rows.jsonl", run=shared / "run")

    on_driver = waggle.Model.load(shutil.move(shared / "run", tmp_path))
    assert [row.reward for row in on_driver.rollouts.select("reward").collect()] == [54321] * 4
    with pytest.raises(TypeError, match="broadcast variable that was destroyed"):
        trainer.setParams(reward_process="executors").fit(ROWS, run=shared / "again")


def test_an_action_reports_a_file_that_was_not_added(spark, models, tmp_path):
    def listed(completions, **columns):
        return [int(Path(SparkFiles.get("late.txt")).read_text())] * len(completions)

    answers = waggle.Model.load(models / "base").transform(ROWS, reward=listed, **SEARCH)

    with pytest.raises(waggle.Error, match=r"late\.txt.*addFile") as raised:
        answers.select("answer").collect()
    assert len(str(raised.value).splitlines()) < 20
    assert isinstance(raised.value, Py4JJavaError)

    (tmp_path / "late.txt").write_text("1")
    spark.sparkContext.addFile(str(tmp_path / "late.txt"))
    assert [row.answer is not None for row in answers.collect()] == [True] * len(ROWS)


def test_tables_that_only_the_driver_has_keep_all_rows(on_cluster, tmp_path):
    (tmp_path / "small").mkdir()
    for part in range(2):
        (tmp_path / f"small/{part}.csv.gz").write_bytes(gzip.compress(b"n\n" + b"1\n" * 50))
    # Larger than one message between an executor and the driver.
    pd.DataFrame({"n": range(200_000)}).to_parquet(tmp_path / "large.parquet")
    environment = json.dumps({"type": "sql", "tables": [f"{tmp_path}/small", f"{tmp_path}/large.parquet"]})
    query = "query SELECT (SELECT sum(n) FROM small) + (SELECT sum(n) FROM large)"

    output = on_cluster("play", environment, "--prompt", "Sum?", "--action", query, "--action", "done")

    assert str(100 + sum(range(200_000))) in output.split()


def test_a_model_is_saved_where_only_the_driver_can_write(spark, models, tmp_path):
    waggle.Model.load(models / "base").setParams(maxTokens=7).save(tmp_path / "saved")

    assert waggle.Model.load(tmp_path / "saved").getOrDefault("maxTokens") == 7


def test_a_pipeline_is_saved_only_on_shared_storage(spark, models, shared, tmp_path):
    fitted = PipelineModel([waggle.Model.load(models / "base")])

    for pipeline in (fitted, Pipeline(stages=[waggle.Sft(model=models / "base")])):
        with pytest.raises(Exception, match="Spark wrote its metadata to an executor's own disk"):
            pipeline.save(str(tmp_path / pipeline.uid))
    fitted.save(str(shared / "pipeline"))

    assert len(PipelineModel.load(str(shared / "pipeline")).stages) == 1


def test_a_reward_in_a_package_has_its_relative_imports_and_globbed_files(spark, models, shared, tmp_path):
    files = {
        "__init__.py": "",
        "base.py": "from pathlib import Path\nCOUNT = len(list(Path(__file__).parent.glob('*.lexicon')))",
        "a.lexicon": "",
        "b.lexicon": "",
        "rewards/__init__.py": "from .stored import reward",
        "rewards/stored.py": "from ..base import COUNT\ndef reward(completions, **_): return [COUNT] * len(completions)",
        "rewards/plain.py": "from .. import base\ndef reward(completions, **_): return [base.COUNT] * len(completions)",
    }
    (tmp_path / "company/rewards").mkdir(parents=True)
    for name, text in files.items():
        (tmp_path / "company" / name).write_text(text)
    folder = tmp_path / "company/rewards"
    rewards = [{"type": "trl", "file": str(folder / "stored.py"), "function": "reward"}, str(folder / "plain.py")]

    model = waggle.Grpo(model=models / "base", reward=rewards, **ONE_STEP).fit(ROWS, run=shared / "run")

    inference = "spark.sql.sources.partitionColumnTypeInference.enabled"
    spark.conf.set(inference, "false")
    try:
        assert [(row.step, *row.rewards.values()) for row in model.rollouts.collect()] == [(1, 2, 2)] * 4
    finally:
        spark.conf.unset(inference)


def test_executors_open_models_with_the_sessions_hadoop_settings(spark, models, shared):
    key = "fs.viewfs.mounttable.notebook.link./models"
    spark.conf.set(key, models.as_uri())
    try:
        reward = {"type": "model", "model": "viewfs://notebook/models/one-label"}
        model = waggle.Grpo(model=models / "base", reward=reward, **ONE_STEP).fit(ROWS, run=shared / "run")

        assert model.rollouts.where("reward is not null").count() == 4
        assert len(waggle.Model.load("viewfs://notebook/models/base").transform(ROWS, max_tokens=2).collect()) == 4
    finally:
        spark.conf.unset(key)


def test_each_session_of_a_context_has_its_own_hadoop_settings(spark, models, shared):
    sessions = {name: spark.newSession() for name in ("first", "second")}
    rewards = {name: {"type": "model", "model": f"viewfs://{name}/models/one-label"} for name in sessions}
    for name, session in sessions.items():
        session.conf.set(f"fs.viewfs.mounttable.{name}.link./models", models.as_uri())
        # Hadoop would otherwise reuse the file system that it has opened with the right settings.
        session.conf.set("fs.viewfs.impl.disable.cache", "true")
    rows = {name: session.sql("SELECT concat('Question ', id) AS prompt FROM range(4)") for name, session in sessions.items()}

    answers = waggle.Model.load(models / "base").transform(rows["first"], reward=rewards["first"], **SEARCH)
    model = waggle.Grpo(model=models / "base", reward=rewards["second"], **ONE_STEP).fit(rows["second"], run=shared / "run")

    assert model.rollouts.where("reward is not null").count() == 4
    assert [row.answer is not None for row in answers.collect()] == [True] * 4


def test_a_data_frame_of_the_drivers_files_gets_one_message(spark, models, shared, tmp_path):
    (tmp_path / "rows.jsonl").write_text(to_jsonl(ROWS))
    table = spark.read.json(str(tmp_path / "rows.jsonl"), "prompt STRING")

    with pytest.raises(waggle.Error, match=r"^Cannot read \S+rows.jsonl: it exists only on the driver \(use shared.*\)$"):
        waggle.Grpo(model=models / "base", reward="random", **ONE_STEP).fit(table, run=shared / "run")


def test_the_default_run_folder_is_refused(spark, models):
    with pytest.raises(waggle.Error, match=r"^Cannot use the run folder \(output_dir\): .*runs/grpo.*shared storage.*$"):
        waggle.Grpo(model=models / "base", reward="random", **ONE_STEP).fit(ROWS)


def test_rows_that_executors_write_to_their_own_disks_are_missed(spark, tmp_path):
    org = spark._jvm.org
    storage = org.waggle.common.storage.Storage(spark._jsc.hadoopConfiguration())
    folder = org.waggle.driver.spark.files.CountedParquet(storage, storage.qualified(str(tmp_path / "table")))

    with pytest.raises(Py4JJavaError, match="executors wrote 100 rows, but the driver finds 0"):
        folder.write(spark.range(100).toDF("n")._jdf)
    assert not (tmp_path / "table").exists()
