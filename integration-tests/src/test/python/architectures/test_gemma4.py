"""Gemma 4 beyond what all families are tested for: its published folders and sizes, and what its stages share."""

import json
from contextlib import closing

import numpy as np
import pytest
import torch
from safetensors.torch import load_file
from transformers import AutoConfig, AutoModelForCausalLM

from architectures.assertions import assert_same_outputs, recomputed
from architectures.catalog import FULL, SLIDING
from architectures.engine import Engine
from architectures.generate import TOLERANCE, load
from architectures.test_adapters import save_adapter
from architectures.test_export import assert_identical, export
from architectures.test_folders import sharded_copy

E2B = dict(hidden_size=1536, intermediate_size=6144, num_key_value_heads=1, num_kv_shared_layers=20, use_double_wide_mlp=True)
E2B |= dict(num_hidden_layers=35, layer_types=[*[SLIDING] * 4, FULL] * 7, num_global_key_value_heads=None)
A4B = dict(hidden_size=2816, intermediate_size=2112, num_attention_heads=16, num_key_value_heads=8, hidden_size_per_layer_input=0)
A4B |= dict(attention_k_eq_v=True, num_global_key_value_heads=2, use_bidirectional_attention="vision")
A4B |= dict(enable_moe_block=True, num_experts=128, top_k_experts=8, moe_intermediate_size=704)


@pytest.mark.parametrize(
    "settings",
    [dict(model_type="gemma4_text", **E2B), dict(model_type="gemma4_text", **A4B), dict(model_type="gemma4_unified_text")],
    ids=["E2B", "26B-A4B", "unified defaults"],
)
def test_the_written_tensors_are_those_of_transformers_at_full_size(waggle, settings):
    config = AutoConfig.for_model(**settings)
    with torch.device("meta"):
        expected = {name: list(tensor.shape) for name, tensor in AutoModelForCausalLM.from_config(config).state_dict().items()}
    del expected["lm_head.weight"]
    root = waggle.jvm.org.waggle

    for text in (json.dumps(settings), config.to_json_string()):
        shape = root.executor.engine.config.ModelConfig.read(text, "config.json")
        tensors = root.executor.model.storage.StoredWeights.tensors(shape.layout().parameters())

        assert {tensor["name"]: tensor["shape"] for tensor in json.loads(root.common.storage.Json.line(tensors))} == expected
        assert shape.maxPositions() == config.max_position_embeddings


@pytest.mark.parametrize("name", ["gemma4-multimodal"])
def test_a_published_folder_is_exported_unchanged(waggle, name, folder, golden, tmp_path):
    """It has stacked experts, the scalar bounds of its encoder, and keys and values for the layers that share another's."""
    tensors = load_file(folder / "model.safetensors")
    for module in ("k_proj", "v_proj", "k_norm"):
        key = "model.language_model.layers.{}.self_attn." + module + ".weight"
        tensors[key.format(5)] = torch.randn_like(tensors[key.format(1)])
    model = sharded_copy(folder, tmp_path / "model", tensors)

    assert export(waggle, model, tmp_path / "exported") == ""

    assert_identical(load_file(tmp_path / "exported" / "model.safetensors"), tensors)
    assert_same_outputs(waggle, model, recomputed(load(name, tmp_path / "exported"), golden["cases"][-1:]))


@pytest.mark.parametrize("name", ["gemma4", "gemma4-experts"])
def test_all_linear_adapts_what_it_does_in_peft_and_merges_alike(waggle, name, folder, golden, tmp_path):
    model = save_adapter(name, folder, tmp_path / "adapter", target_modules="all-linear")
    executor = waggle.jvm.org.waggle.executor
    shape = executor.engine.config.ModelConfig.read((folder / "config.json").read_text(), "config.json")

    assert export(waggle, tmp_path / "adapter", tmp_path / "alone", "--adapter-only") == ""
    assert export(waggle, tmp_path / "alone", tmp_path / "merged") == ""

    targets = json.loads((tmp_path / "alone" / "adapter_config.json").read_text())["target_modules"]
    assert targets == list(executor.model.lora.LoraTargets.of(shape).allLinear())
    assert_identical(*(load_file(tmp_path / each / "adapter_model.safetensors") for each in ("alone", "adapter")))
    [merged], [expected] = (recomputed(each, golden["cases"][-1:]) for each in (load(name, tmp_path / "merged"), model))
    assert merged["logp"] == pytest.approx(expected["logp"], abs=TOLERANCE)


@pytest.mark.parametrize("name", ["gemma4-multimodal"])
def test_gradient_checkpointing_changes_no_bit(waggle, folder, golden):
    gradients = []
    for checkpointing in (False, True):
        with closing(Engine(waggle, folder, checkpointing=checkpointing)) as engine:
            gradients.append(engine.gradients(golden["cases"][-1]))

    kept, recomputed_gradients = gradients
    assert kept["model.language_model.embed_tokens_per_layer.weight"].any()
    assert [name for name in kept if not np.array_equal(kept[name], recomputed_gradients[name])] == []
