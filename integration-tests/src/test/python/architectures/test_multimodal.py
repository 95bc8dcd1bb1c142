"""Multimodal folders open as text models, and keep their other tensors and files."""

import json
from pathlib import Path

import pytest
import torch
from peft import LoraConfig, PeftModel, get_peft_model
from safetensors.torch import load_file
from transformers import AutoModelForCausalLM, AutoModelForImageTextToText, AutoTokenizer

from architectures.assertions import assert_same_outputs, recomputed
from architectures.catalog import SEED
from architectures.generate import TOLERANCE, load
from architectures.test_folders import Tensors, sharded_copy
from architectures.test_training import ROWS, write_recipe
from support.cli import SPARK, to_jsonl

QWEN, GEMMA = "qwen3.5-multimodal", "gemma3-multimodal"
PROCESSOR = "preprocessor_config.json"


def frozen(tensors: Tensors) -> Tensors:
    return {name: tensor for name, tensor in tensors.items() if "language_model." not in name}


def published_copy(source: Path, folder: Path) -> Tensors:
    """Shards a model in bfloat16, with a multi-token prediction module that exceeds the copy buffer."""
    tensors = {name: tensor.bfloat16() for name, tensor in load_file(source / "model.safetensors").items()}
    tensors |= {"mtp.fc.weight": torch.randn(601, 1001).bfloat16(), "mtp.steps": torch.arange(3)}
    sharded_copy(source, folder, tensors)
    (folder / "config.json").write_text((source / "config.json").read_text().replace('"float32"', '"bfloat16"'))
    (folder / PROCESSOR).write_text('{"patch_size": 2}')
    return tensors


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.parametrize("name", [QWEN])
def test_checkpoints_and_exports_keep_what_is_not_trained(waggle, folder, golden, tmp_path):
    tensors = published_copy(folder, tmp_path / "model")
    run, exported = tmp_path / "run", tmp_path / "exported"

    waggle("train", write_recipe(tmp_path, tmp_path / "model", "none", "float32"), "--run", run, *SPARK)
    code, _, hints = waggle.execute(["export", str(run), "--out", str(exported)], b"")

    assert (code, hints) == (0, "")
    for copy in (run / "checkpoints" / "step-000002" / "policy", exported):
        saved = load_file(copy / "model.safetensors")
        assert saved.keys() == tensors.keys()
        torch.testing.assert_close(frozen(saved), frozen(tensors), rtol=0, atol=0)
        assert (copy / PROCESSOR).read_text() == '{"patch_size": 2}'
    for auto in (AutoModelForCausalLM, AutoModelForImageTextToText):
        assert_same_outputs(waggle, run, recomputed(auto.from_pretrained(exported), golden["cases"][-1:]))

    # The checkpoint is float32, so the dtypes come from the recipe's model.
    waggle("export", run, "--out", tmp_path / "base", "--dtype", "base")
    rounded = {key: tensor.to(tensors[key].dtype) for key, tensor in load_file(exported / "model.safetensors").items()}
    torch.testing.assert_close(load_file(tmp_path / "base" / "model.safetensors"), rounded, rtol=0, atol=0)


@pytest.mark.parametrize("name", [QWEN])
def test_the_text_model_that_transformers_extracts_opens(waggle, folder, golden, tmp_path):
    """It has the text model's configuration, but the multimodal names."""
    AutoModelForCausalLM.from_pretrained(folder).save_pretrained(tmp_path)
    AutoTokenizer.from_pretrained(folder).save_pretrained(tmp_path)

    assert_same_outputs(waggle, tmp_path, golden["cases"][-1:])


@pytest.mark.parametrize(
    ("name", "auto"), [(QWEN, AutoModelForCausalLM), (QWEN, AutoModelForImageTextToText), (GEMMA, AutoModelForImageTextToText)]
)
def test_an_adapter_of_either_class_is_merged(waggle, name, auto, folder, golden, tmp_path):
    torch.manual_seed(SEED)
    model = get_peft_model(auto.from_pretrained(folder), LoraConfig(target_modules="all-linear", init_lora_weights=False))
    export = ["export", str(tmp_path), "--out", str(tmp_path / "merged")]
    if auto is AutoModelForImageTextToText:
        model.save_pretrained(tmp_path)
        code, _, error = waggle.execute(export, b"")
        assert code != 0
        assert "Cannot write the model: its adapter changes modules outside the text model" in error
        for key, weight in model.named_parameters():
            if "lora_B" in key and "language_model" not in key:
                weight.data.zero_()  # As after training on text.
    model.save_pretrained(tmp_path)

    code, _, hints = waggle.execute(export, b"")

    assert code == 0, hints
    assert "outside the text model" not in hints
    [merged], [expected] = (recomputed(each, golden["cases"][-1:]) for each in (load(name, tmp_path / "merged"), model))
    assert merged["logp"] == pytest.approx(expected["logp"], abs=TOLERANCE)


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.parametrize("name", [f"{QWEN}-classifier"])
def test_a_reward_model_opens_in_transformers_and_peft(waggle, name, folder, golden, tmp_path):
    data, run, exported = tmp_path / "pairs.jsonl", tmp_path / "run", tmp_path / "exported"
    rejected = [{"role": "assistant", "content": "7"}]
    data.write_text(to_jsonl({"prompt": row["prompt"], "chosen": row["completion"], "rejected": rejected} for row in ROWS))
    recipe = {
        "models": {"policy": {"path": str(folder), "adapter": "lora"}},
        "task": {"path": str(data), "held-out": 0},
        "phases": [{"type": "reward-model", "steps": 2, "optimizer": {"learning-rate": 1e-2}}],
    }
    (tmp_path / "recipe.yaml").write_text(json.dumps(recipe))

    waggle("train", tmp_path / "recipe.yaml", "--run", run, *SPARK)
    waggle("export", run, "--out", exported)

    adapted = PeftModel.from_pretrained(load(name, folder), run / "checkpoints" / "step-000002" / "policy")
    for model in (load(name, exported), adapted):
        assert_same_outputs(waggle, run, recomputed(model, golden["cases"]))


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (None, "text_config is missing (must be an object)"),
        ({"model_type": "llama"}, "unsupported model_type: llama (supported: gemma3_text)"),
        ({"final_logit_softcapping": 30}, "unsupported final_logit_softcapping: 30 (supported: null)"),
    ],
)
def test_an_unsupported_text_model_is_refused(waggle, text, message, tmp_path):
    (tmp_path / "config.json").write_text(json.dumps({"model_type": "gemma3", "text_config": text}))

    code, _, error = waggle.execute(["logprobs", "--model", str(tmp_path)], b"")

    assert code == 2
    assert message in error
