"""Qwen3.5-MoE is published with the matrices of all experts in two tensors a layer, which PEFT adapts only on request."""

import json
from pathlib import Path

import pytest
import torch
from peft import LoraConfig, get_peft_model
from safetensors.torch import load_file
from transformers import AutoModelForCausalLM

from architectures.assertions import assert_same_outputs, recomputed
from architectures.catalog import SEED
from architectures.generate import load
from architectures.quantized import load_4bit
from architectures.test_export import export
from architectures.test_folders import sharded_copy

TEXT, MULTIMODAL = "qwen3.5-moe", "qwen3.5-moe-multimodal"


def published_copy(name: str, source: Path, folder: Path) -> Path:
    """Shards a model under its names in memory, which are the published ones."""
    tensors = dict(load(name, source).state_dict())
    assert any(key.endswith(".experts.gate_up_proj") for key in tensors)
    return sharded_copy(source, folder, tensors)


@pytest.mark.parametrize("name", [TEXT, MULTIMODAL])
def test_a_folder_with_stacked_experts_opens_and_exports(waggle, name, folder, golden, tmp_path):
    model = published_copy(name, folder, tmp_path / "model")

    assert_same_outputs(waggle, model, golden["cases"][-1:])
    assert export(waggle, model, tmp_path / "exported") == ""
    exported, original = (load(name, each).state_dict() for each in (tmp_path / "exported", folder))
    torch.testing.assert_close(exported, original, rtol=0, atol=0)


@pytest.mark.parametrize("name", [MULTIMODAL])
def test_stacked_experts_are_quantized(waggle, name, folder, golden, tmp_path):
    model = published_copy(name, folder, tmp_path / "model")

    assert_same_outputs(waggle, model, recomputed(load_4bit(name, model), golden["cases"][-1:]), "nf4")


@pytest.mark.parametrize("name", [MULTIMODAL])
def test_the_text_classes_adapter_of_stacked_experts_opens_and_merges(waggle, name, folder, golden, tmp_path):
    torch.manual_seed(SEED)
    stacks = ["experts.gate_up_proj", "experts.down_proj"]
    config = LoraConfig(r=2, target_modules=["q_proj"], target_parameters=stacks, init_lora_weights=False)
    model = get_peft_model(AutoModelForCausalLM.from_pretrained(published_copy(name, folder, tmp_path / "model")), config)
    model.save_pretrained(tmp_path / "adapter")
    cases = recomputed(model, golden["cases"][-1:])

    assert_same_outputs(waggle, tmp_path / "adapter", cases)
    assert export(waggle, tmp_path / "adapter", tmp_path / "merged") == ""
    assert_same_outputs(waggle, tmp_path / "merged", cases)
    assert "which PEFT would skip" in export(waggle, tmp_path / "adapter", tmp_path / "alone", "--adapter-only", code=2)


@pytest.mark.parametrize("name", [TEXT])
def test_all_linear_selects_the_modules_that_it_does_in_peft(waggle, name, folder, tmp_path):
    get_peft_model(load(name, folder), LoraConfig(target_modules="all-linear")).save_pretrained(tmp_path)
    executor = waggle.jvm.org.waggle.executor
    shape = executor.engine.config.ModelConfig.read((folder / "config.json").read_text(), "config.json")
    targets = list(executor.model.lora.LoraTargets.of(shape).allLinear())

    assert export(waggle, tmp_path, tmp_path / "alone", "--adapter-only") == ""

    assert json.loads((tmp_path / "alone" / "adapter_config.json").read_text())["target_modules"] == targets
    theirs, ours = (load_file(each / "adapter_model.safetensors") for each in (tmp_path, tmp_path / "alone"))
    assert ours.keys() == theirs.keys()
