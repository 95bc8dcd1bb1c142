"""A policy whose prompts show images trains on a GPU as it does on the CPU, and its tower runs there."""

import base64

import pytest

from gpu.comparison import GPU, assert_same_training
from gpu.emulator.gpus import REAL
from gpu.recipes import KL, LORA, dataset, rl, supervised
from support.vision_models import COLORS, QUESTION, png, save_vision_model

pytestmark = pytest.mark.real_gpu

RECIPES = {
    "sft": lambda **options: supervised("sft", **options),
    "grpo-lora": lambda **options: rl(phase=KL, policy=LORA, **options),
}


@pytest.mark.parametrize("name", RECIPES)
def test_training_with_images_is_that_of_the_cpu(computing, tmp_path, name):
    rows = [
        {"image": base64.b64encode(png(index)).decode(), "prompt": QUESTION, "answer": color}
        for index, color in enumerate(COLORS)
    ]
    task = {"path": dataset(rows), "held-out": 0, "max-tokens": 128}

    run = assert_same_training(computing, RECIPES[name](model=save_vision_model(tmp_path), task=task))

    encodings = run.outcome.counts.of("infer")
    assert REAL or encodings.gpus == {(GPU,)}
    # No step, reference or completion of a group encodes an image again.
    assert REAL or 0 < len(encodings.calls) <= len(rows)
