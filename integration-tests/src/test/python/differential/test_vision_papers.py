"""The recipes of GUI-G1, SPARK and UnifiedReward-Think run on tiny models, and each of their phases sees the right image."""

import base64
import hashlib
import json
import re

import numpy as np
import pyarrow.parquet as pq
import pytest
import transformers
import yaml
from PIL import Image

from support.chat_server import chat_server
from support.cli import ROOT, SharedJvm, to_jsonl
from support.vision_models import png, save_qwen_model, save_vision_model

PALETTE = {
    "black": 0x181818,
    "red": 0xD82020,
    "green": 0x189838,
    "blue": 0x2058E0,
    "purple": 0x8828B0,
    "yellow": 0xF8E020,
    "orange": 0xF88818,
    "pink": 0xF8A0C8,
}
# Completions of few tokens are learned in few steps.
CORPUS = [text for color in PALETTE for text in (color, f" {color}")] + [" yes, no", " no, yes", " <think>The button is"]
CORPUS += [".</think><answer>1, 0</answer>", ".</think><answer>0, 1</answer>"]
WIDTH, HEIGHT = 256, 160


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return save_vision_model(tmp_path_factory.mktemp("vision"), CORPUS)


@pytest.fixture(scope="module")
def command(spark):
    return SharedJvm(spark.sparkContext._gateway)


def shipped(name, model):
    """Returns a shipped recipe with a tiny model, which is trained in full, and a short evaluation."""
    recipe = yaml.safe_load((ROOT / f"recipes/testbeds/screenshots-{name}.yaml").read_text(encoding="utf-8"))
    recipe["models"] = dict.fromkeys(recipe["models"], str(model))
    recipe["evaluators"]["held-out"]["problems"] = 2
    return recipe


def shorten(phase, steps):
    """Lets an SFT phase teach a random model its format."""
    phase |= {"steps": steps, "batch-size": 8, "optimizer": {"learning-rate": 2e-2, "schedule": {"warm-up": 0}}}


def train(command, recipe, run):
    """Returns the output of a run, and its rollouts by phase."""
    file = run.with_suffix(".yaml")
    file.write_text(yaml.safe_dump(recipe, sort_keys=False), encoding="utf-8")
    output = command("train", file, "--run", run)
    phases = {}
    for row in pq.read_table(run / "rollouts").to_pylist():
        phases.setdefault(row["phase"], []).append(row)
    return output, phases


def image_of(row):
    """Returns the path of a rollout's only image, and the ids that the model got for it."""
    (part,) = (part for part in json.loads(row["chat"])["messages"][0]["content"] if part["type"] == "image")
    ids = tuple(token for token in row["prompt_tokens"] if token < 0)
    assert ids
    return part["image"], ids


def mask(run, row, color):
    pixels = np.asarray(Image.open(run / image_of(row)[0]).convert("RGB"), dtype=int)
    return pixels @ [1 << 16, 1 << 8, 1] == PALETTE[color]


def example(output, phase):
    return re.search(rf"example of phase {phase}\b(.*?)\n\S", output, re.DOTALL)[1]


def reward(answer, completion, scale):
    """Returns GUI-G1's reward for a completion that is only a box, in units of which `scale` make a pixel."""
    true, box = (np.array(text.split(","), dtype=float) for text in (answer, completion))
    box /= scale
    if any(box[:2] > box[2:]):
        return 0
    center = (box[:2] + box[2:]) / 2
    common = np.prod(np.maximum(0, np.minimum(true[2:], box[2:]) - np.maximum(true[:2], box[:2])))
    union = np.prod(true[2:] - true[:2]) + np.prod(box[2:] - box[:2]) - common
    edges = 4 / np.sum(1 / np.maximum(1e-6, 1 - np.abs(true - box) / ([WIDTH, HEIGHT] * 2)))
    return all((true[:2] <= center) & (center <= true[2:])) + 0.25 * common / union + 0.125 * edges


def units(model_type, model):
    """Returns the model's units across and down a screenshot. transformers gives the size of the resized one."""
    if model_type == "qwen2_5_vl":
        processor = transformers.Qwen2VLImageProcessorPil.from_pretrained(model)
        _, rows, columns = processor(Image.new("RGB", (WIDTH, HEIGHT))).image_grid_thw[0]
        return int(columns) * processor.patch_size, int(rows) * processor.patch_size
    return (1000, 1000) if model_type == "qwen3_vl" else (WIDTH, HEIGHT)


@pytest.mark.parametrize("model_type", ["idefics3", "qwen2_5_vl", "qwen3_vl"])
def test_gui_g1_teaches_and_scores_boxes_in_the_coordinates_of_the_family(model_type, folder, command, tmp_path):
    model = folder if model_type == "idefics3" else save_qwen_model(tmp_path, model_type, CORPUS)
    recipe, run = shipped("gui-g1", model), tmp_path / "run"
    recipe["task"] |= {"width": WIDTH, "height": HEIGHT}
    shorten(recipe["phases"][0], 30)
    recipe["phases"][1] |= {"steps": 1, "problems": 16}
    recipe["phases"].insert(0, {"type": "score", "name": "given", "problems": 8})
    scale = np.array(units(model_type, model) * 2) / ([WIDTH, HEIGHT] * 2)

    output, phases = train(command, recipe, run)

    for row in phases["given"]:
        left, top, right, bottom = edges = [int(edge) for edge in row["answer"].split(",")]
        assert row["completion"] == ",".join(str(int(edge + 0.5)) for edge in edges * scale)
        (button,) = (pixels for color in PALETTE if (pixels := mask(run, row, color))[top, left])
        frame = button[top - 1 : bottom + 1, left - 1 : right + 1]
        assert frame[1:-1, 1:-1][[0, -1]].all()
        assert frame.sum() == frame[1:-1, 1:-1].sum()
    assert "image tokens]" in example(output, "warm-up")
    assert any(row["completion"] in example(output, "warm-up") for row in phases["given"])
    boxes = [row for row in phases["rl"] if re.fullmatch(r" ?\d{1,6}(,\d{1,6}){3}", row["completion"])]
    rewards = [dict(row["rewards"])["box"] for row in boxes]
    assert rewards == pytest.approx([reward(row["answer"], row["completion"], scale) for row in boxes])
    assert any(row["updates"] and row["reward"] > 0 for row in boxes)
    assert len({image_of(row)[1] for row in phases["rl"]}) == 16


def test_spark_judges_compares_and_corrects_each_answer_with_its_image(folder, command, tmp_path):
    recipe, run = shipped("spark", folder), tmp_path / "run"
    *warm_up, rounds = recipe["phases"]
    for phase in warm_up[1:]:
        phase |= {"steps": 1, "batch-size": 2}
    shorten(warm_up[0], 20)
    rounds["times"] = 1

    output, phases = train(command, recipe, run)

    assert all("image tokens]" in example(output, phase["name"]) for phase in warm_up)
    solved = {image_of(row): row for row in phases["solve-1"]}
    for name in ("judge-1", "compare-1", "reflect-1"):
        assert all(solved[image_of(row)]["prompt"] in row["prompt"] for row in phases[name])
    for row in phases["judge-1"]:
        if (reply := re.search(r"Reply:\n(.*)\n\nSay why", row["prompt"], re.DOTALL)[1].strip()) in PALETTE:
            assert (row["answer"] == "yes") == (reply == solved[image_of(row)]["answer"])
    assert all(row["answer"] == solved[image_of(row)]["answer"] for row in phases["reflect-1"])


def test_unified_reward_think_learns_from_its_judgements_with_their_images(folder, command, tmp_path):
    recipe, run = shipped("reward-think", folder), tmp_path / "run"
    pairs, cold_start, sample, rejection, rl = recipe["phases"]
    pairs["problems"] = sample["problems"] = 24
    shorten(cold_start, 40)
    rejection |= {"steps": 1, "batch-size": 2}
    rl["steps"] = 1

    output, phases = train(command, recipe, run)

    assert all("image tokens]" in example(output, phase) for phase in ("cold-start", "rejection"))
    for row in phases["sample"]:
        assert all(mask(run, row, color).any() for color in re.findall(r"Reply \d:\n(\w+)", row["prompt"]))
    judged = {image_of(row): (row["prompt"], row["answer"]) for row in phases["sample"]}
    assert all(judged[image_of(row)] == (row["prompt"], row["answer"]) for row in phases["rl"])


def digest(files):
    return hashlib.sha256(b"".join(files)).hexdigest()[:12]


@pytest.fixture
def teacher():
    """An LLM judge that prefers the reply "good", and says which images it has seen."""

    def reply(text, files):
        return f"I saw {digest(files)}.\n" + ("yes, no" if "Reply 1:\ngood" in text else "no, yes")

    with chat_server(reply) as url:
        yield url


@pytest.mark.parametrize("shows_images", [True, False])
def test_a_student_gets_exactly_the_images_that_its_teacher_saw(shows_images, folder, teacher, command, tmp_path):
    def row(question, *images):
        said = [{"role": "user", "content": [{"type": "image", "base64": base64.b64encode(png(one)).decode()}]} for one in images]
        turns = [message for user in said for message in (user, {"role": "assistant", "content": "Noted."})]
        sides = {side: [{"role": "assistant", "content": text}] for side, text in (("chosen", "good"), ("rejected", "bad"))}
        return {"prompt": [*turns, {"role": "user", "content": question}], **sides}

    shown = [(0, 1), (1, 0), (2,), ()]
    (tmp_path / "pairs.jsonl").write_text(to_jsonl(row('Which "one"?', *images) for images in shown))
    judge = {"type": "judge", "model": "m", "server": teacher, "question": "Good?", "compares": True}
    critiques = {"type": "critiques", "samples": 1, "judge": judge | {"shows-images": shows_images}}
    recipe = {
        "models": {"judge": str(folder)},
        "task": {"path": str(tmp_path / "pairs.jsonl"), "held-out": 0},
        "phases": [
            {"type": "score", "problems": len(shown), "rewards": {"teacher": critiques}},
            {"type": "judge-sft", "name": "student", "steps": 1, "batch-size": 2},
        ],
    }

    train(command, recipe, tmp_path / "run")

    seen = set()
    for file in (tmp_path / "run").glob("data-phases/student/**/*.parquet"):
        for stored in pq.read_table(file).to_pylist():
            extra = json.loads(stored["extra"])
            files = [base64.b64decode(image) for image in json.loads(extra.get("prompt-images", "[]"))]
            assert extra["completion"].startswith(f"I saw {digest(files)}.")
            assert stored["prompt"].startswith("Good?")
            assert "Noted." not in stored["chat"].replace("Assistant: Noted.", "")
            seen.add(digest(files))
    assert seen == {digest(map(png, images if shows_images else ())) for images in shown}
