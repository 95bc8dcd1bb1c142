"""Lets a release save what test_released_models.py opens. Run it with a Python that has that release's wheel and MLflow:

python python/tests/make_released_models.py COMMIT [pipeline] [adapter] [mlflow] [runs]

The default is all four; name those that the release has. A trainer and a fitted pipeline are always saved.
"""

import json
import os
import shutil
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

import waggle
from pyspark.ml import Pipeline, PipelineModel

RELEASED = Path(__file__).resolve().parents[2] / "integration-tests/src/test/resources/released"
# Saved files record absolute paths. The test replaces this one in its copies.
WORK = Path("/tmp/waggle-saved")
ROWS = [{"prompt": f"{a}+{b}=", "answer": str(a + b)} for a in range(4) for b in range(5)]
SAMPLING = {"temperature": 1.0, "seed": 7, "max_tokens": 4}


def answers(model: waggle.Model) -> list[str]:
    prompts = [{"prompt": row["prompt"]} for row in ROWS]
    return [row[-1] for row in model.transform(prompts, **SAMPLING).select("prediction").collect()]


def trainer(run: str, **keywords: object) -> waggle.Sft:
    settings = {"lora": 2, "learning_rate": 0.1, "max_steps": 2, "batch_size": 4, "bf16": False, "outputCol": "prediction"}
    return waggle.Sft(str(WORK / "chat-model"), output_dir=str(WORK / run), **settings | keywords)


@contextmanager
def tracked() -> Iterator[dict[str, object]]:
    """Runs an MLflow server, and yields the keywords of a trainer that uploads its model there."""
    # That module imports what the first releases lack.
    from test_mlflow import serving

    os.environ |= {"MLFLOW_DISABLE_TELEMETRY": "true", "MLFLOW_MODEL_CATALOG_URI": ""}
    os.environ |= {"MLFLOW_SERVER_ENABLE_JOB_EXECUTION": "false"}
    with serving("server", "--backend-store-uri", "sqlite:///mlflow.db", folder=WORK) as url:
        os.environ["MLFLOW_TRACKING_URI"] = url
        yield {"report_to": [{"type": "mlflow", "model": True}]}


def save_models(saved: Path, kinds: list[str]) -> None:
    with tracked() if "mlflow" in kinds else nullcontext({}) as keywords:
        waggle.session(spark_master="local[2]", spark_ui_enabled="false")
        Pipeline(stages=[trainer("refitted")]).save(str(saved / "trainer"))
        model = trainer("run", **keywords).fit(ROWS)
    PipelineModel([model]).save(str(saved / "pipeline"))
    if "adapter" in kinds:
        model.save(saved / "adapter", adapter_only=True)
    if "mlflow" in kinds:
        shutil.copytree(next(WORK.glob("mlartifacts/*/*/artifacts/policy")), saved / "mlflow")
    (saved / "answers.json").write_text(json.dumps(answers(model)))


def save_queued_run(saved: Path) -> None:
    (WORK / "rows.jsonl").write_text("".join(json.dumps(row) + "\n" for row in ROWS))
    ahead = trainer("runs/ahead", max_steps=100_000).submit(ROWS)
    while ahead.state != "running":
        time.sleep(0.2)
    queued = trainer("runs/queued").submit(str(WORK / "rows.jsonl"))
    while not (queued.state == "queued" and (WORK / "runs/queued/recipe.yaml").exists()):
        time.sleep(0.2)
    shutil.copytree(WORK / "runs/queued", saved / "runs/queued")
    shutil.copy(WORK / "rows.jsonl", saved)
    queued.cancel()
    ahead.cancel()


def main(commit: str, kinds: list[str]) -> None:
    WORK.mkdir()
    os.chdir(WORK)
    try:
        shutil.copytree(RELEASED / "chat-model", WORK / "chat-model")
        save_models(WORK / "saved", kinds)
        if "runs" in kinds:
            save_queued_run(WORK / "saved")
        shutil.copytree(WORK / "saved", RELEASED / f"{commit}-saved", ignore=shutil.ignore_patterns("*.crc", "lease"))
    finally:
        shutil.rmtree(WORK)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:] or ["adapter", "mlflow", "runs"])
