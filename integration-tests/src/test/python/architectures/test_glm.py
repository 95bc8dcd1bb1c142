"""GLM-4.7-Flash is published with a layer for multi-token prediction, and with routing biases that need float32."""

import pytest
import torch
from safetensors.torch import load_file

from architectures.assertions import assert_same_outputs, recomputed
from architectures.generate import TOLERANCE, load
from architectures.test_adapters import save_adapter
from architectures.test_export import WEIGHTS, assert_identical, export
from architectures.test_folders import sharded_copy

pytestmark = pytest.mark.parametrize("name", ["glm4-moe-lite"])


def test_an_export_keeps_the_prediction_layer(waggle, folder, golden, tmp_path):
    tensors = load_file(folder / WEIGHTS)
    extra = {key.replace("layers.3.", "layers.4."): value.bfloat16() for key, value in tensors.items() if "layers.3." in key}
    extra["model.layers.4.eh_proj.weight"] = torch.randn(8, 16)
    model = sharded_copy(folder, tmp_path / "model", tensors | extra)

    assert export(waggle, model, tmp_path / "exported") == ""

    exported = load_file(tmp_path / "exported" / WEIGHTS)
    assert_identical({key: value for key, value in exported.items() if key not in tensors}, extra)
    assert_same_outputs(waggle, tmp_path / "exported", golden["cases"][-1:])


def test_an_export_in_bfloat16_keeps_the_differences_of_routing_biases(waggle, folder, tmp_path):
    export(waggle, folder, tmp_path / "exported", "--dtype", "bfloat16")

    key = "model.layers.1.mlp.gate.e_score_correction_bias"
    original, exported = (load_file(each / WEIGHTS)[key] for each in (folder, tmp_path / "exported"))
    assert (original.bfloat16().float().diff() - original.diff()).abs().max() > 0.05
    torch.testing.assert_close(exported.float().diff(), original.diff(), rtol=0, atol=0.003)


def test_pefts_adapter_of_all_linear_layers_opens_and_merges(waggle, name, folder, golden, tmp_path):
    [expected] = recomputed(save_adapter(name, folder, tmp_path / "adapter", target_modules="all-linear"), golden["cases"][-1:])

    assert_same_outputs(waggle, tmp_path / "adapter", [expected])
    export(waggle, tmp_path / "adapter", tmp_path / "merged")
    [merged] = recomputed(load(name, tmp_path / "merged"), [expected])
    assert merged["logp"] == pytest.approx(expected["logp"], abs=TOLERANCE)
