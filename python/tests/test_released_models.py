"""What a release has saved with make_released_models.py opens, and answers as it did there."""

import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import waggle
from make_released_models import RELEASED, ROWS, SAMPLING, WORK, answers
from pyspark.ml import Pipeline, PipelineModel


def of_each_release_with(folder):
    releases = sorted(found.parent.name for found in RELEASED.glob(f"*-saved/{folder}"))
    assert releases
    return pytest.mark.parametrize("saved", releases, indirect=True)


@pytest.fixture
def saved(request, tmp_path):
    """A copy, as if the release had saved it here."""
    shutil.copytree(RELEASED / "chat-model", tmp_path / "chat-model")
    shutil.copytree(RELEASED / request.param, tmp_path, dirs_exist_ok=True)
    for file in tmp_path.rglob("*"):
        if file.suffix in (".json", ".yaml", ".txt"):
            file.write_text(file.read_text().replace(str(WORK), str(tmp_path)))
    return tmp_path


def expected(saved):
    return json.loads((saved / "answers.json").read_text())


@of_each_release_with("pipeline")
def test_a_fitted_pipeline_answers_as_in_its_release(spark, saved):
    (model,) = PipelineModel.load(str(saved / "pipeline")).stages
    assert answers(model) == expected(saved)


@of_each_release_with("adapter")
def test_an_adapter_answers_as_in_its_release(spark, saved):
    assert answers(waggle.Model.load(saved / "adapter").setOutputCol("prediction")) == expected(saved)
    assert answers(waggle.Model.load(saved / "chat-model").setOutputCol("prediction")) != expected(saved)


@of_each_release_with("trainer")
def test_a_trainer_fits_with_its_keywords(spark, saved):
    (model,) = Pipeline.load(str(saved / "trainer")).fit(spark.createDataFrame(ROWS)).stages
    assert [row.step for row in model.metrics.collect()] == [1, 2]
    assert json.loads(next((saved / "refitted").rglob("adapter_config.json")).read_text())["r"] == 2
    assert "learning-rate: 0.1\n" in (saved / "refitted/recipe.yaml").read_text()


@of_each_release_with("mlflow")
def test_an_mlflow_model_answers_as_in_its_release(saved, monkeypatch):
    monkeypatch.setenv("MLFLOW_DISABLE_TELEMETRY", "true")
    monkeypatch.setenv("MLFLOW_MODEL_CATALOG_URI", "")
    import mlflow

    shutil.rmtree(saved / "chat-model")
    prompts = [{"prompt": row["prompt"]} for row in ROWS]
    predicted = mlflow.pyfunc.load_model(str(saved / "mlflow")).predict(prompts, params=SAMPLING)
    assert predicted.answer.tolist() == expected(saved)


@of_each_release_with("runs")
def test_a_new_server_trains_the_queued_runs(saved):
    if (saved / "runs/queued/.waggle-order").exists():
        # Without its recipe, a run is as it was before the server had prepared its order.
        (shutil.copytree(saved / "runs/queued", saved / "runs/unprepared") / "recipe.yaml").unlink()
    runs = sorted((saved / "runs").iterdir())
    command = [Path(sys.executable).with_name("waggle"), "serve", "--master=local[2]", "--port=0", "--conf=spark.ui.port=0"]
    variables = os.environ | {"SPARK_CONNECT_AUTHENTICATE_TOKEN": os.urandom(16).hex()}
    with subprocess.Popen(command, cwd=saved, env=variables, start_new_session=True) as server:
        try:
            states = [ended(run, server) for run in runs]
        finally:
            os.killpg(server.pid, signal.SIGKILL)

    assert [state["state"] for state in states] == ["finished"] * len(runs), states
    assert len(list(saved.glob("runs/*/checkpoints/step-000002/policy/adapter_model.safetensors"))) == len(runs)


def ended(run, server):
    for _ in range(1200):
        submission = json.loads((run / ".submission.json").read_text())
        if submission["state"] not in ("preparing", "queued", "running"):
            break
        with pytest.raises(subprocess.TimeoutExpired):
            server.wait(0.5)
    return submission
