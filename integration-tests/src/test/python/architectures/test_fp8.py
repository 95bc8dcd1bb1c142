"""Ministral 3's instruction-tuned models are published in FP8, with one scale for each matrix of the text model."""

import json
from pathlib import Path

import pytest
import torch
from peft import PeftModel
from safetensors.torch import load_file
from transformers import AutoModelForImageTextToText, FineGrainedFP8Config

from architectures.assertions import assert_same_outputs, recomputed
from architectures.generate import load
from architectures.quantized import load_4bit
from architectures.test_export import WEIGHTS, export
from architectures.test_folders import Tensors, sharded_copy
from architectures.test_training import write_recipe
from support.cli import SPARK

LARGEST = torch.finfo(torch.float8_e4m3fn).max
SETTINGS = {"quant_method": "fp8", "activation_scheme": "static", "weight_block_size": None}
SETTINGS |= {"modules_to_not_convert": ["model.vision_tower", "model.multi_modal_projector", "lm_head"]}

pytestmark = pytest.mark.parametrize("name", ["ministral3-multimodal"])


def in_fp8(tensors: Tensors, part: str = "language_model") -> Tensors:
    quantized = dict(tensors)
    for key, matrix in tensors.items():
        if part in key and key.endswith("_proj.weight"):
            scale = (matrix.abs().max() / LARGEST).bfloat16()
            quantized[key] = (matrix / scale.float()).clamp(-LARGEST, LARGEST).to(torch.float8_e4m3fn)
            quantized |= {f"{key}_scale_inv": scale, key.replace(".weight", ".activation_scale"): torch.tensor(0.1).bfloat16()}
    return quantized


def published_copy(source: Path, folder: Path, tensors: Tensors) -> Path:
    file = sharded_copy(source, folder, tensors) / "config.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"quantization_config": SETTINGS}))
    return folder


def dequantized(folder: Path) -> torch.nn.Module:
    config = FineGrainedFP8Config(dequantize=True)
    return AutoModelForImageTextToText.from_pretrained(folder, dtype=torch.float32, quantization_config=config)


def test_a_folder_opens_and_exports_dequantized(waggle, name, folder, golden, tmp_path):
    model, exported = published_copy(folder, tmp_path / "model", in_fp8(load_file(folder / WEIGHTS))), tmp_path / "exported"

    assert_same_outputs(waggle, model, recomputed(dequantized(model), golden["cases"][-1:]))
    assert export(waggle, model, exported) == ""
    assert "quantization" not in (exported / "config.json").read_text()
    torch.testing.assert_close(load(name, exported).state_dict(), dequantized(model).state_dict(), rtol=0, atol=0)
    assert_same_outputs(waggle, model, recomputed(load_4bit(name, exported), golden["cases"][-1:]), "nf4")


def test_every_code_has_pytorchs_value_also_in_the_vision_tower(waggle, folder, tmp_path):
    tensors = in_fp8(load_file(folder / WEIGHTS), "vision_tower")
    key = next(key for key in tensors if tensors[key].dtype == torch.float8_e4m3fn)
    tensors[key] = torch.arange(256, dtype=torch.uint8).view(16, 16).view(torch.float8_e4m3fn)

    export(waggle, published_copy(folder, tmp_path / "model", tensors), tmp_path / "exported")

    expected = tensors[key].float() * tensors[f"{key}_scale_inv"].float()
    torch.testing.assert_close(load_file(tmp_path / "exported" / WEIGHTS)[key], expected, rtol=0, atol=0, equal_nan=True)


@pytest.mark.usefixtures("shared_spark")
def test_an_adapter_trains_on_it_and_opens_in_peft(waggle, folder, golden, tmp_path):
    model, run = published_copy(folder, tmp_path / "model", in_fp8(load_file(folder / WEIGHTS))), tmp_path / "run"

    waggle("train", write_recipe(tmp_path, model, "lora", "bfloat16"), "--run", run, *SPARK)

    adapter = run / "checkpoints" / "step-000002" / "policy"
    assert_same_outputs(waggle, adapter, recomputed(PeftModel.from_pretrained(dequantized(model), adapter), golden["cases"][-1:]))


def test_a_scale_for_each_block_is_refused(waggle, folder, tmp_path):
    tensors = in_fp8(load_file(folder / WEIGHTS))
    tensors |= {key: torch.ones(2, 2) for key in tensors if key.endswith("_scale_inv")}

    message = export(waggle, published_copy(folder, tmp_path / "model", tensors), tmp_path / "exported", code=2)

    assert "has shape [2, 2] (must be one number; FP8 in blocks is unsupported)" in message
