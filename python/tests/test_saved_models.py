"""However a model is saved, it holds neither text of the table nor a secret of the recipe."""

import json
import shutil
import zipfile
from pathlib import Path

import pytest
import waggle
from pyspark.ml import PipelineModel
from waggle.trl import SFTConfig, SFTTrainer

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
ROWS = [{"prompt": f"Q {n}", "completion": "a", "internal_note": f"Patient {n} has a made-up diagnosis"} for n in range(40)]
SECRET = "0123456789" * 4

pytestmark = pytest.mark.usefixtures("spark")


def holders(folder, text):
    """Returns the names of the files that hold a text."""

    def content(file):
        if not zipfile.is_zipfile(file):
            return file.read_bytes()
        with zipfile.ZipFile(file) as archive:
            return b"".join(map(archive.read, archive.namelist()))

    files = [file for file in folder.rglob("*") if file.is_file()]
    assert files
    return [file.name for file in files if text.encode() in content(file)]


@pytest.fixture(scope="module")
def model(spark, tmp_path_factory):
    return waggle.Sft(BASE, steps=1, batch_size=2, bf16=False).fit(ROWS, tmp_path_factory.mktemp("trained") / "run")


def test_a_saved_model_names_its_warnings_without_quoting_the_table(model, tmp_path):
    (quoting,) = (warning for warning in model.warnings if "diagnosis" in warning.message)

    model.save(tmp_path / "saved")
    PipelineModel([model]).save(str(tmp_path / "pipeline"))

    assert holders(tmp_path, "diagnosis") == []
    (kept,) = (warning for warning in waggle.Model.load(tmp_path / "saved").warnings if warning.name == quoting.name)
    assert "column" in kept.message


@pytest.mark.parametrize("dtype", [None, "bfloat16"])
def test_a_model_of_an_earlier_release_opens_whole_and_is_saved_without_its_quotes(model, tmp_path, dtype):
    earlier = tmp_path / "earlier"
    model.save(earlier)
    # Earlier releases copied the run's file.
    (earlier / ".warnings.jsonl.crc").unlink(missing_ok=True)
    shutil.copy(Path(model.path.removeprefix("file:"), "warnings.jsonl"), earlier)
    shutil.copytree(model.path.removeprefix("file:"), earlier / "run")

    loaded = waggle.Model.load(earlier)
    assert loaded.warnings == model.warnings
    loaded.save(tmp_path / "again", dtype=dtype)

    assert holders(tmp_path / "again", "diagnosis") == []
    assert {one.name for one in waggle.Model.load(tmp_path / "again").warnings} == {one.name for one in model.warnings}


def test_a_saved_stage_lacks_the_secrets_of_its_reward_and_environment(model, tmp_path):
    stage = model.copy()._to_java()
    remote = json.dumps({"url": "http://judge.invalid", "headers": {"Authorization": SECRET}})

    stage.setReward(remote).setEnvironment(remote).write().save(str(tmp_path / "stage"))

    assert holders(tmp_path, SECRET) == []
    assert stage.getOrDefault(stage.reward()) == remote
    assert waggle.Model.load(tmp_path / "stage").transform(ROWS[:1], max_tokens=1, environment="none").count() == 1


def test_a_trl_script_saves_neither_rows_nor_secrets(tmp_path):
    args = SFTConfig(str(tmp_path / "out"), max_steps=1, bf16=False, recipe_settings={"engine.lanes": 1})
    trainer = SFTTrainer(BASE, args, train_dataset=ROWS)
    trainer.train()
    # Settings that a run of this size cannot use, but that are saved like any other.
    trainer.args.recipe_settings |= {"rewards.judge": f"{{headers: {{X-Auth: {SECRET}}}}}", "task.sql": "VALUES ('diagnosis')"}
    trainer.args.model_init_kwargs = {"token": SECRET, "proxies": {"https": f"http://me:{SECRET}@proxy.invalid"}}

    trainer.save_model(tmp_path / "saved")

    for folder in (tmp_path / "saved", tmp_path / "out/checkpoint-1"):
        assert holders(folder, "diagnosis") == holders(folder, SECRET) == []
    assert holders(tmp_path / "saved", "proxy.invalid") == ["training_args.bin"]
