"""Exports in each dtype agree with PEFT's merge_and_unload and with PyTorch's rounding."""

import shutil
from pathlib import Path

import pytest
import torch
from peft import PeftModel
from safetensors.torch import load_file, save_file
from transformers import AutoConfig

from architectures.generate import load
from architectures.test_adapters import save_adapter
from architectures.test_folders import Tensors, sharded_copy
from architectures.test_quantization import save_4bit
from support.cli import SharedJvm
from support.slices import sliced

pytestmark = pytest.mark.filterwarnings("ignore:fan_in_fan_out")

WEIGHTS, ADAPTER = "model.safetensors", "adapter_model.safetensors"


def export(waggle: SharedJvm, source: Path, out: Path, *options: str, code: int = 0) -> str:
    """Returns the hints, or the error."""
    actual, _, err = waggle.execute(["export", str(source), "--out", str(out), *options], b"")
    assert (actual, out.exists()) == (code, code == 0), err
    return err


def converted(tensors: Tensors, dtype: torch.dtype) -> Tensors:
    return {key: tensor.to(dtype) for key, tensor in tensors.items()}


def assert_identical(actual: Tensors, expected: Tensors) -> None:
    torch.testing.assert_close(actual, expected, rtol=0, atol=0)


@pytest.mark.parametrize(
    "name", sliced(["llama", "granite", "gpt2", "qwen3-moe", "gemma3-classifier", "bert", "roberta"], "llama")
)
def test_a_merged_adapter_is_pefts_rounded_once(waggle, name, folder, tmp_path):
    merged = save_adapter(name, folder, tmp_path / "adapter", target_modules="all-linear").merge_and_unload()

    export(waggle, tmp_path / "adapter", tmp_path / "default")

    torch.testing.assert_close(load(name, tmp_path / "default").state_dict(), merged.state_dict(), rtol=0, atol=1e-6)
    exact = load_file(tmp_path / "default" / WEIGHTS)
    for option, dtype in (("bfloat16", torch.bfloat16), ("float16", torch.float16)):
        assert export(waggle, tmp_path / "adapter", tmp_path / option, "--dtype", option) == ""
        assert_identical(load_file(tmp_path / option / WEIGHTS), converted(exact, dtype))
        assert load(name, tmp_path / option, "auto").dtype == dtype


@pytest.mark.parametrize("name", ["gpt2", "qwen3-moe", "qwen3.5-moe", "lfm2", "gpt-neox", "gemma3-classifier", "bert"])
def test_the_adapter_alone_opens_in_peft_and_in_waggle(waggle, name, folder, tmp_path):
    expected = save_adapter(name, folder, tmp_path / "adapter", target_modules="all-linear").merge_and_unload().state_dict()

    export(waggle, tmp_path / "adapter", tmp_path / "alone", "--adapter-only")
    export(waggle, tmp_path / "adapter", tmp_path / "half", "--adapter-only", "--dtype", "bfloat16")
    export(waggle, tmp_path / "alone", tmp_path / "merged")

    assert [file.name for file in (tmp_path / "alone").glob("*.safetensors")] == [ADAPTER]
    assert_identical(load_file(tmp_path / "half" / ADAPTER), converted(load_file(tmp_path / "alone" / ADAPTER), torch.bfloat16))
    in_peft = PeftModel.from_pretrained(load(name, folder), tmp_path / "alone").merge_and_unload()
    for model in (load(name, tmp_path / "merged"), in_peft):
        torch.testing.assert_close(model.state_dict(), expected, rtol=0, atol=1e-6)


@pytest.mark.parametrize("name", ["qwen3.5-multimodal"])
def test_base_keeps_the_dtype_of_each_tensor(waggle, folder, tmp_path):
    tensors = {key: tensor if "A_log" in key else tensor.bfloat16() for key, tensor in load_file(folder / WEIGHTS).items()}

    export(waggle, sharded_copy(folder, tmp_path / "model", tensors), tmp_path / "out", "--dtype", "base")

    assert_identical(load_file(tmp_path / "out" / WEIGHTS), tensors)
    config = AutoConfig.from_pretrained(tmp_path / "out")
    assert config.dtype == config.text_config.dtype == torch.bfloat16


@pytest.mark.parametrize("name", ["llama"])
def test_base_is_the_dtype_before_quantization(waggle, name, folder, tmp_path):
    # The packed bytes are declared as float32.
    save_4bit(name, folder, tmp_path / "packed", dtype=torch.bfloat16, bnb_4bit_quant_storage=torch.float32)

    export(waggle, tmp_path / "packed", tmp_path / "out", "--dtype", "base")

    assert {tensor.dtype for tensor in load_file(tmp_path / "out" / WEIGHTS).values()} == {torch.bfloat16}


@pytest.mark.parametrize("name", ["llama"])
def test_matrices_larger_than_the_buffers_are_merged(waggle, name, folder, tmp_path):
    wide = type(load(name, folder))(AutoConfig.from_pretrained(folder, num_hidden_layers=1, intermediate_size=50_001))
    wide.save_pretrained(shutil.copytree(folder, tmp_path / "base"))
    merged = save_adapter(
        name, tmp_path / "base", tmp_path / "adapter", target_modules=["up_proj", "down_proj"]
    ).merge_and_unload()

    export(waggle, tmp_path / "adapter", tmp_path / "out")

    torch.testing.assert_close(load(name, tmp_path / "out").state_dict(), merged.state_dict(), rtol=0, atol=1e-6)


@pytest.mark.parametrize("name", ["llama"])
def test_a_small_update_survives_merging_into_16_bits(waggle, name, folder, tmp_path):
    base, adapter = converted(load_file(folder / WEIGHTS), torch.bfloat16), tmp_path / "adapter"
    save_adapter(name, sharded_copy(folder, tmp_path / "base", base), adapter)
    save_file({key: tensor / 100 for key, tensor in load_file(adapter / ADAPTER).items()}, adapter / ADAPTER)

    assert export(waggle, adapter, tmp_path / "exact") == ""
    assert export(waggle, adapter, tmp_path / "rounded", "--dtype", "base") == ""

    update, kept = (
        torch.cat(
            [(tensor.double() - base[key]).flatten() for key, tensor in sorted(load_file(tmp_path / out / WEIGHTS).items())]
        )
        for out in ("exact", "rounded")
    )
    nearest = converted(load_file(tmp_path / "exact" / WEIGHTS), torch.bfloat16)
    left = torch.cat([(tensor.double() - base[key]).flatten() for key, tensor in sorted(nearest.items())])
    assert left.dot(update) < 0.5 * update.dot(update)
    assert float(kept.dot(update) / update.dot(update)) == pytest.approx(1, abs=0.2)


@pytest.mark.parametrize("name", ["llama"])
def test_a_failed_export_leaves_no_folder(waggle, folder, tmp_path):
    tensors = load_file(folder / WEIGHTS)
    tensors["model.norm.weight"][3] = -70_000
    model = sharded_copy(folder, tmp_path / "model", tensors)

    for option, message in {
        "--dtype=float16": "Cannot write model.norm.weight: its value -70000.0 overflows float16 (use the dtype bfloat16",
        "--dtype=int8": "Invalid dtype: int8 (must be float32, bfloat16, float16 or base)",
        "--adapter-only": "Cannot write only the adapter: the model has none",
    }.items():
        assert message in export(waggle, model, tmp_path / "out", option, code=2)
