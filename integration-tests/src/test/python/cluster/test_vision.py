"""A vision-language model on executors that share only one folder."""

import json
import runpy
import time

import pytest
import waggle

from cluster.cases import final_state
from cluster.machines import EXECUTORS
from support.cli import ROOT
from support.vision_models import COLORS, QUESTION, png, save_vision_model


@pytest.fixture(scope="module")
def folder(machines):
    return save_vision_model(machines.shared / "vision")


def executors(spark):
    return set(spark._jsc.sc().getExecutorIds().mkString(",").split(",")) - {""}


def replace_an_executor(spark):
    before = executors(spark)
    assert spark._jsc.sc().killAndReplaceExecutor(min(before))
    deadline = time.monotonic() + 600
    while (now := executors(spark)) == before or len(now) != EXECUTORS:
        assert time.monotonic() < deadline
        time.sleep(0.1)


def test_a_run_with_images_survives_a_killed_executor(spark, folder, locally, shared, tmp_path):
    rows = [(png(index), QUESTION, color) for index, color in enumerate(COLORS)]
    photos = spark.createDataFrame(rows, "image binary, prompt string, answer string")
    kills = []

    def reward(completions, image, trainer_state, **_):
        if kills and trainer_state.global_step == 1:
            kills.pop()()
        return [float(sum(map(ord, text)) % one.width) for text, one in zip(completions, image, strict=True)]

    def fit(name):
        keys = {"steps": 3, "problems": 2, "num_generations": 4, "max_tokens": 4, "learning_rate": 1e-2}
        settings = {"task.held-out": 0, "name": "photos"}
        return waggle.Grpo(folder, reward, settings, lora=16, reward_process="script", **keys).fit(photos, run=shared / name)

    fit("calm")
    kills.append(lambda: replace_an_executor(spark))
    model = fit("killed")

    assert not kills
    assert all(json.loads(line)["grad_norm"] > 0 for line in (shared / "killed/metrics.jsonl").read_text().splitlines())
    assert final_state(shared / "killed") == final_state(shared / "calm")
    (tmp_path / "red.png").write_bytes(png(0))
    options = ["--image", tmp_path / "red.png", "--max-tokens=4", "--temperature=0", "--precision=float32"]
    answer = model.transform(photos, max_tokens=4, precision="float32").first().prediction
    assert answer.strip() == locally("generate", shared / "killed", QUESTION, *options).strip()


@pytest.mark.usefixtures("spark")
def test_an_image_that_only_the_driver_has_is_named(folder, shared, tmp_path):
    (tmp_path / "red.png").write_bytes(png(0))
    rows = [{"prompt": QUESTION, "image": str(tmp_path / "red.png"), "answer": "red"}]

    with pytest.raises(waggle.Error, match=r"red.png is no file \(on a cluster, every executor must see it;"):
        waggle.Sft(folder).fit(rows, run=shared / "run")


@pytest.mark.usefixtures("spark")
def test_the_example_labels_images_by_their_folders(folder, shared, monkeypatch, capsys):
    for index in range(6):
        file = shared / f"photos/{COLORS[index % 2]}/{index}.png"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(png(index))
    monkeypatch.chdir(shared)
    monkeypatch.setattr("sys.argv", ["label_images.py", str(shared / "photos"), f"--model={folder}", "--steps=1"])

    runpy.run_path(str(ROOT / "examples/label_images.py"), run_name="__main__")

    shown = capsys.readouterr().out.partition("prediction|")[2]
    assert all(f"{color}|" in shown for color in COLORS[:2])
    assert any((shared / "models/label-images").glob("*.safetensors"))
