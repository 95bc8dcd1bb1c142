"""The installed package on the Spark that PySpark has; CONTRIBUTING.md says how to run it."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import nbformat
import pytest
import waggle
from nbclient import NotebookClient
from pyspark.sql import DataFrame, SparkSession

SMALL: dict[str, Any] = {"type": "random-llama", "alphabet": "0123456789+=", "max-positions": 16, "hidden-size": 32}
SHORT = {
    "phases.grpo.sampler.settings.max-tokens": 3,
    "evaluators.held-out.max-tokens": 3,
    "engine.lanes": 1,
    "engine.rollout-lanes": 1,
}


@pytest.fixture(scope="module")
def sums(spark: SparkSession) -> DataFrame:
    rows = [(f"{a}+{b}=", str(a + b)) for a in range(9) for b in range(9)]
    return spark.createDataFrame(rows, "question string, answer string")


@pytest.fixture(scope="module")
def model(sums: DataFrame, tmp_path_factory: pytest.TempPathFactory) -> waggle.Model:
    trainer = waggle.Sft(model=SMALL, reward="exact-match", steps=2, batch_size=8, settings=short(phase=False))
    return trainer.fit(sums, run=str(tmp_path_factory.mktemp("runs") / "first"))


def short(phase: bool = True) -> dict[str, Any]:
    return {key: value for key, value in SHORT.items() if phase or not key.startswith("phases")}


def test_an_eval_dataset_has_a_validation_loss_at_each_evaluation(sums: DataFrame, tmp_path: Path) -> None:
    training, held_out = sums.where("answer != '3'"), sums.where("answer = '3'")

    model = waggle.Sft(model=SMALL, steps=3, batch_size=8, eval_steps=2).fit(training, tmp_path / "a", eval_dataset=held_out)

    assert sorted(row.step for row in model.metrics.where("`eval/loss` > 0").collect()) == [2, 3]


def test_a_run_goes_on_from_the_model_of_another(sums: DataFrame, model: waggle.Model, tmp_path: Path, capfd: Any) -> None:
    trained = waggle.Grpo(model=model, reward="exact-match", steps=2, problems=4, settings=short()).fit(sums, str(tmp_path / "b"))

    assert len((Path(trained.path) / "metrics.jsonl").read_text().splitlines()) == 2
    assert "first/checkpoints/step-000002/policy" in (Path(trained.path) / "recipe.yaml").read_text()
    shown = capfd.readouterr().out
    assert "step 2/2 grpo" in shown
    assert f"waggle evaluate {trained.path}" in shown


@pytest.mark.slice
def test_answers_and_scores_depend_on_the_row_alone(sums: DataFrame, model: waggle.Model) -> None:
    def answers(table: DataFrame) -> dict[str, str]:
        return {row.question: row.reply for row in model.transform(table, answer="reply", temperature=1, max_tokens=3).collect()}

    whole = answers(sums)
    assert len(whole) == 81
    assert len(set(whole.values())) > 20
    assert answers(sums.repartition(3).limit(7)).items() <= whole.items()
    scores = model.score(sums.limit(5)).collect()
    assert all(row.score < 0 and row.score_reason is None for row in scores)


def test_a_model_transforms_its_own_table_and_never_overwrites_a_folder(sums: DataFrame, tmp_path: Path) -> None:
    table = sums.withColumnRenamed("question", "prompt")
    fitted = waggle.Sft(model=SMALL, steps=1, batch_size=8).fit(table, str(tmp_path / "run"))
    rows = fitted.transform(table, max_tokens=3).collect()
    assert all(row.prediction is not None for row in rows)

    fitted.save(str(tmp_path / "saved"))
    saved = waggle.Model.load(str(tmp_path / "saved"))
    with pytest.raises(waggle.Error, match="it already exists"):
        saved.save(saved.path)
    assert saved.transform(table, max_tokens=3).collect() == rows


@pytest.mark.slice
def test_what_cannot_be_done_is_one_message(sums: DataFrame, model: waggle.Model, tmp_path: Path) -> None:
    with pytest.raises(waggle.Error, match=r"^Unknown column: text \(the table has question, answer\)$"):
        model.transform(sums, "text", "reply")
    with pytest.raises(waggle.Error, match=r"^Unknown phase type: grpoo \(did you mean grpo\?"):
        waggle.method("grpoo")(model=SMALL, reward="exact-match").fit(sums, str(tmp_path / "none"))
    assert not (tmp_path / "none").exists()


def test_a_swarm_trains_with_sparks_default_locality_wait(spark: SparkSession, sums: DataFrame, tmp_path: Path) -> None:
    def varied(completions, **_):
        return [float(sum(map(ord, text))) for text in completions]

    assert not spark.sparkContext.getConf().contains("spark.locality.wait")
    swarm = short() | {"nodes": {"a": {}, "b": {}}, "exchange": "share"}
    model = waggle.Grpo(model=SMALL, reward=varied, steps=1, problems=4, settings=swarm).fit(sums, str(tmp_path / "swarm"))
    assert model.metrics.first()["exchange/filled"] == 1


def test_an_interrupted_run_stops_and_the_session_lives(spark: SparkSession, sums: DataFrame, tmp_path: Path) -> None:
    trainer = waggle.Grpo(model=SMALL, reward="exact-match", steps=100_000, problems=4, settings=short())
    metrics = tmp_path / "long" / "metrics.jsonl"

    def interrupt() -> None:
        while not metrics.exists() or metrics.stat().st_size == 0:
            threading.Event().wait(0.1)
        os.kill(os.getpid(), signal.SIGINT)

    threading.Thread(target=interrupt, daemon=True).start()
    with pytest.raises(KeyboardInterrupt):
        trainer.fit(sums, str(tmp_path / "long"))
    assert spark.range(10).count() == 10


def test_a_notebook_with_a_running_session_shows_lines_curves_and_samples(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
    cells = [
        'import pyspark, waggle\npyspark.sql.SparkSession.builder.master("local[2]").getOrCreate()\nspark = waggle.session()',
        'sums = spark.createDataFrame([(f"{a}+1=", str(a + 1)) for a in range(50)], "question string, answer string")',
        f'model = waggle.Grpo(model={SMALL}, reward="exact-match", steps=2, problems=4, settings={short()}).fit(sums)',
        "model.transform(sums, answer='reply', max_tokens=3).count()",
        'spark.stop()\nwaggle.session(spark_master="local[1]")\n'
        'model.score([{"question": "1+1=", "answer": "2"}]).first().score < 0',
    ]
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(cell) for cell in cells])
    NotebookClient(notebook, timeout=900, resources={"metadata": {"path": str(tmp_path)}}).execute()

    (shown,) = (output.data["text/html"] for output in notebook.cells[2].outputs if output.output_type == "display_data")
    assert "step 2/2 grpo" in shown
    assert "Held-out accuracy" in shown
    assert "One training group" in shown
    assert "Before training" in shown
    assert notebook.cells[3].outputs[-1].data["text/plain"] == "50"
    assert notebook.cells[4].outputs[-1].data["text/plain"] == "True"


def test_a_run_in_the_users_own_session_prints_no_stage_bars_or_lineage_warnings(tmp_path: Path) -> None:
    script = f"""
import pyspark, time, waggle
spark = pyspark.sql.SparkSession.builder.master("local[2]").getOrCreate()
def slow(completions, **columns):
    time.sleep(1)
    return [len(text) for text in completions]
sums = spark.createDataFrame([(f"{{a}}+1=",) for a in range(20)], "prompt string")
waggle.Grpo(model={SMALL}, reward=slow, steps=2, problems=2, settings={short()}).fit(sums)
spark.sparkContext.parallelize([3], 1).foreach(time.sleep)
"""
    environment = os.environ | {"JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1", "PYSPARK_PYTHON": sys.executable}
    command = [sys.executable, "-u", "-c", script]
    output = subprocess.check_output(command, cwd=tmp_path, env=environment, stderr=subprocess.STDOUT, text=True)

    during, after = output[output.index("data: ") :].split("Done: ")
    assert "[Stage" not in during
    assert "[Stage" in after
    assert "locally checkpointed" not in output


def test_the_session_uses_huge_pages(spark: SparkSession) -> None:
    assert spark.sparkContext._jvm.System.getenv("GLIBC_TUNABLES") == os.environ.get("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")


def test_the_command_line_works_from_any_folder(tmp_path: Path) -> None:
    command = Path(sys.executable).parent / "waggle"
    listed = subprocess.run([command, "methods"], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert "dr-grpo" in listed.stdout
    assert {"Grpo", "DrGrpo", "Sft"} <= set(dir(waggle))
