"""Tells whether a transformers object still equals the files that it was loaded from.

Objects keep no record of edits, so their contents are compared. Whatever cannot be compared counts as changed.
"""

from __future__ import annotations

import itertools
import json
import re
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from importlib import import_module
from pathlib import Path
from typing import Any

from waggle._trl import skipped_modules

# How a model is loaded and run in PyTorch, which says nothing about what it computes.
_RUNTIME_KEYS = {"architectures", "dtype", "quantization_config", "torch_dtype", "transformers_version", "use_cache"}
_STACKED_EXPERTS = re.compile(r"(.*\.experts)\.(gate_up|down)_proj")
# Where the rules of tokenizers differ: digits, runs of whitespace, line breaks after punctuation, and contractions.
_SAMPLE = "Why?\n\nSteps:\n\n1. Add  12345 and 6.\n\tI'LL say it's done."


def restore_4bit_layout(model: Any) -> None:
    """Undoes the layout that bitsandbytes gives a 4-bit model for inference on a CPU. Call it before reading the state dict.

    The library converts the weights back in state_dict, but leaves their scales transposed, which corrupts the model.
    """
    model.state_dict()
    for parameter in model.parameters():
        state = getattr(parameter, "quant_state", None)
        if state is not None and state.absmax.ndim > 1:
            state.absmax = state.absmax.T.flatten().float()


def base_tensors(model: Any) -> dict[str, Any]:
    """Returns a model's state dict as it would be without PEFT's layers."""
    restore_4bit_layout(model)
    return {
        name.replace(".base_layer.", ".").replace(".original_module.", "."): tensor
        for name, tensor in model.state_dict(keep_vars=True).items()
        if ".lora_" not in name and ".modules_to_save." not in name
    }


def is_state_of(model: Any, tensors: Mapping[str, Any]) -> bool:
    """Returns whether tensors, on any device, equal a model's whole state dict."""
    own = model.state_dict()
    return own.keys() == tensors.keys() and all(tensor.cpu().equal(tensors[name].cpu()) for name, tensor in own.items())


@contextmanager
def stored_tensors(model: Any, folder: Path) -> Iterator[dict[str, tuple[Any, str]]]:
    """Yields the open file and the key of each tensor in a model's folder, by the part of its name that loading keeps."""
    with ExitStack() as stack:
        files = [stack.enter_context(import_module("safetensors").safe_open(path, "pt")) for path in _weight_files(folder)]
        yield {_stable_name(model, key): (file, key) for file in files for key in file.keys()}  # noqa: SIM118 (no dict)


def changed_weights(model: Any, folder: Path) -> list[str]:
    """Returns the names of the tensors that the folder lacks or that differ from its own, reading one at a time."""
    # bitsandbytes lists a weight's scales below its name; they are compared with the weight.
    tensors = {name: tensor for name, tensor in base_tensors(model).items() if ".weight." not in name}
    with stored_tensors(model, folder) as stored:
        # transformers 5 renames GPT-NeoX's LM head on loading.
        if "embed_out.weight" in stored:
            stored.setdefault("lm_head.weight", stored["embed_out.weight"])
        # Tied weights are one object, which is stored under one of its names.
        equal = set()
        for name, tensor in tensors.items():
            values = _read(stored, _stable_name(model, name))
            if values is not None and _equals(tensor, values):
                equal.add(id(tensor))
    return [name for name, tensor in tensors.items() if id(tensor) not in equal]


def _read(stored: dict[str, tuple[Any, str]], name: str) -> Any:
    """Returns a stored tensor as transformers loads it, which unpacks MXFP4 and stacks experts; None if there is none."""
    if name in stored:
        file, key = stored[name]
        return file.get_tensor(key)
    if f"{name}_blocks" in stored:
        mxfp4 = import_module("transformers.integrations.mxfp4")
        return mxfp4.convert_moe_packed_tensors(_read(stored, f"{name}_blocks"), _read(stored, f"{name}_scales"))
    stacked = _STACKED_EXPERTS.fullmatch(name)
    return _stacked(stored, stacked[1], stacked[2].split("_")) if stacked else None


def _stacked(stored: dict[str, tuple[Any, str]], module: str, matrices: list[str]) -> Any:
    """Joins the matrices of each expert, and stacks the experts, [experts, outputs, inputs]; None if none is stored singly."""
    torch, experts = import_module("torch"), []
    for expert in itertools.count():
        parts = [_read(stored, f"{module}.{expert}.{matrix}_proj.weight") for matrix in matrices]
        if any(part is None for part in parts):
            break
        experts.append(torch.cat(parts))
    return torch.stack(experts) if experts else None


def _stable_name(model: Any, name: str) -> str:
    """Returns the part of a tensor's name that loading keeps. transformers nests a multimodal model's parts anew."""
    if hasattr(model.config, "vision_config"):
        return ".".join(part for part in name.split(".") if part not in ("model", "language_model", "vision_model"))
    # A text class drops this level when it reads a multimodal folder.
    return name.removeprefix(model.base_model_prefix + ".").removeprefix("language_model.")


def _weight_files(folder: Path) -> list[Path]:
    single, index = folder / "model.safetensors", folder / "model.safetensors.index.json"
    if single.exists():
        return [single]
    shards = set(json.loads(index.read_bytes())["weight_map"].values()) if index.exists() else set()
    return [folder / shard for shard in sorted(shards) if (folder / shard).exists()]


def _equals(tensor: Any, stored: Any) -> bool:
    state = getattr(tensor, "quant_state", None)
    if state is None or not stored.is_floating_point():
        # prepare_model_for_kbit_training casts to float32 what may have been loaded in 16 bits.
        casts = (stored.clone, stored.bfloat16, stored.half)
        return any(tensor.data.equal(cast().to(tensor.data)) for cast in casts)
    bnb = import_module("bitsandbytes.functional")
    quantized = bnb.quantize_4bit(
        stored.to(tensor.device, state.dtype),
        blocksize=state.blocksize,
        compress_statistics=state.nested,
        quant_type=state.quant_type,
    )
    return bool(bnb.dequantize_4bit(*quantized).equal(bnb.dequantize_4bit(tensor.data, state)))


def changed_settings(model: Any, folder: Path) -> list[str]:
    """Returns the keys of the model's configuration and generation configuration that differ from the folder's."""
    configs = [model.config]
    if model.can_generate() and (folder / "generation_config.json").exists():
        configs.append(model.generation_config)
    changed = set()
    for config in configs:
        changed |= _different(_settings(config.to_dict()), _settings(type(config).from_pretrained(folder).to_dict()))
    # The engine learns which layers to leave unquantized only from a folder that is stored that way.
    stored = json.loads((folder / "config.json").read_bytes())
    if skipped_modules(getattr(model.config, "quantization_config", None)) and "quantization_config" not in stored:
        changed.add("llm_int8_skip_modules")
    # The engine would read the whole of a multimodal folder, and name its tensors otherwise than the text class does.
    if "vision_config" in stored and not hasattr(model.config, "vision_config"):
        changed.add("vision_config")
    return sorted(changed)


def _different(own: dict[str, Any], stored: dict[str, Any]) -> set[str]:
    """The keys of a multimodal model's decoder count as those of any other model."""
    keys = {key for key in own | stored if own.get(key) != stored.get(key)}
    if "text_config" in keys and own.get("text_config") and stored.get("text_config"):
        return keys - {"text_config"} | _different(own["text_config"], stored["text_config"])
    return keys


def is_resized(model: Any, folder: Path | None) -> bool:
    """Returns whether a model's vocabulary has another size than in the folder that it was loaded from."""
    stored = type(model.config).from_pretrained(folder) if folder else model.config
    return bool(stored.get_text_config().vocab_size != model.config.get_text_config().vocab_size)


def _settings(config: dict[Any, Any]) -> dict[Any, Any]:
    return {
        key: _settings(value) if isinstance(value, dict) else value
        for key, value in config.items()
        if key not in _RUNTIME_KEYS and not str(key).startswith("_")
    }


def is_same_tokenizer(one: Any, other: Any, *, but_for_padding: bool) -> bool:
    """Compares the rules, special tokens and chat templates of two tokenizers."""
    left_out = {"pad_token": None} if but_for_padding else {}
    return all(read(one) == read(other) for read in (lambda t: (t.special_tokens_map | left_out, t.chat_template), _rules))


def follows_file(tokenizer: Any, file: Path) -> bool:
    """Returns whether a tokenizer splits a sample as a tokenizer.json does. transformers 5 may use its class's rules instead."""
    stored = import_module("tokenizers").Tokenizer.from_file(str(file))
    stored.no_padding()
    stored.no_truncation()
    return _sample_ids(tokenizer) == _sample_ids(stored)


def _sample_ids(tokenizer: Any) -> list[int] | None:
    """Returns None if the vocabulary lacks a character of the sample, for which tokenizers raises a bare Exception."""
    try:
        encoded = tokenizer.encode(_SAMPLE, add_special_tokens=False)
    except Exception:
        return None
    return list(getattr(encoded, "ids", encoded))


def _rules(tokenizer: Any) -> object:
    if not tokenizer.is_fast:
        return tokenizer.get_vocab()
    # Each call leaves its own padding and truncation behind.
    return json.loads(tokenizer.backend_tokenizer.to_str()) | {"padding": None, "truncation": None}
