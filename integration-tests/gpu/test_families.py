"""Every model family computes on a GPU as it does on the CPU. A family joins through its reference model."""

import json
import re
import shutil

import pytest

from architectures.catalog import DECODERS, MODELS
from gpu import image_models
from gpu.comparison import (
    BFLOAT16,
    BFLOAT16_ERROR,
    GPU,
    assert_consistent_in_bfloat16,
    assert_near_in_bfloat16,
    assert_same_training,
    numbers,
    on_cpu,
)
from gpu.models import reference
from gpu.recipes import LORA, QLORA, images, rl, supervised
from support.cli import from_jsonl

pytestmark = pytest.mark.real_gpu

# The first reference model of each type, and one with Mistral's sliding window.
FAMILIES = [*dict.fromkeys(next(n for n in MODELS if MODELS[n].model_type == v.model_type) for v in MODELS.values())]
FAMILIES += ["mistral-window"]
WRITERS = [name for name in FAMILIES if name in DECODERS]
JUDGES = ["llama", *(name for name in FAMILIES if name not in DECODERS)]
ONE_STEP = {"steps": 1}
SLICE = {"qwen3-yarn", "gemma2", "qwen3.5", "bert", "sd1"}


def cases(names):
    return [pytest.param(name, marks=[pytest.mark.slice] * (name in SLICE)) for name in names]


@pytest.mark.slice
def test_every_architecture_has_a_reference_model(computing):
    registered = computing.jvm.org.waggle.executor.engine.config.Architectures.all()

    assert set(registered) == {MODELS[name].model_type for name in FAMILIES}


def test_every_diffusion_pipeline_has_a_case(computing, tmp_path):
    indexes = [json.loads((image_models.pipeline(name) / "model_index.json").read_text()) for name in image_models.PIPELINES]
    unknown = shutil.copytree(image_models.pipeline("ddpm"), tmp_path / "unknown")
    (unknown / "model_index.json").write_text(json.dumps(indexes[0] | {"_class_name": "UnknownPipeline"}))

    refusal = computing.execute("generate", unknown, "--out", tmp_path / "images").err

    assert set(re.search(r"\(supported: (.*)\)", refusal)[1].split(", ")) == {index["_class_name"] for index in indexes}


@pytest.mark.parametrize("name", cases(WRITERS))
def test_log_probabilities_are_those_of_transformers(computing, name):
    golden = json.loads((reference(name) / "golden.json").read_text())
    rows = [{"ids": case["ids"]} for case in golden["cases"]]

    def errors(precision):
        outcome = computing.execute("logprobs", "--model", reference(name), "--gpu", GPU, "--precision", precision, rows=rows)
        pairs = zip(from_jsonl(outcome.on_gpu().out), golden["cases"], strict=True)
        return sorted(abs(a - b) for row, case in pairs for a, b in zip(row["logp"], case["logp"], strict=True))

    assert errors("float32")[-1] < golden["tolerance"]
    rounded = errors("bfloat16")
    # Not the largest error, because rounding may route a few tokens to other experts.
    assert golden["tolerance"] < rounded[len(rounded) * 9 // 10] < BFLOAT16_ERROR


@pytest.mark.parametrize("name", cases(WRITERS))
def test_a_language_model_trains_as_on_the_cpu(computing, name):
    assert_same_training(computing, rl(model=name, phase=ONE_STEP))


def with_all_experts(name, folder):
    """Copies a multimodal Gemma 4, and routes every token to every expert."""
    file = shutil.copytree(reference(name), folder) / "config.json"
    config = json.loads(file.read_text())
    config["text_config"]["top_k_experts"] = config["text_config"]["num_experts"]
    file.write_text(json.dumps(config))
    return folder


@pytest.mark.parametrize("name", cases(WRITERS))
def test_a_language_model_trains_with_qlora_in_bfloat16(computing, name, tmp_path):
    # In this model's seven layers, rounding picks other experts. Even transformers' gradient norm then moves by a third.
    model = with_all_experts(name, tmp_path / "model") if name == "gemma4-multimodal" else name
    first = supervised("sft", model=model, policy=QLORA, phase=ONE_STEP)
    both = first | {"phases": first["phases"] + rl(phase=ONE_STEP)["phases"]}

    run = assert_consistent_in_bfloat16(computing, both)

    expected = numbers(on_cpu(computing, first))
    assert {key: numbers(run)[key] for key in expected} == pytest.approx(expected, **BFLOAT16)


@pytest.mark.parametrize("name", cases(JUDGES))
def test_a_reward_model_trains_as_on_the_cpu(computing, name):
    assert_same_training(computing, supervised("reward-model", model=name, phase=ONE_STEP))


@pytest.mark.parametrize("name", JUDGES)
def test_a_reward_model_trains_with_lora_in_bfloat16(computing, name):
    assert_near_in_bfloat16(computing, supervised("reward-model", model=name, policy=LORA, phase=ONE_STEP))


@pytest.mark.parametrize("name", cases(image_models.PIPELINES))
def test_a_diffusion_model_trains_as_on_the_cpu(computing, name):
    assert_same_training(computing, images(name, phase=ONE_STEP))


@pytest.mark.parametrize(("name", "policy"), [("sd1", LORA), ("sd3.5", {})], ids=["sd1 with LoRA", "sd3.5"])
def test_a_diffusion_model_trains_in_bfloat16(computing, name, policy):
    # Both devices draw the same noise, so their images differ only by rounding.
    assert_near_in_bfloat16(computing, images(name, policy=policy, phase=ONE_STEP))
