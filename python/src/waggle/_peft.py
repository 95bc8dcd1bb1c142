"""Converts PEFT's LoraConfig to the keys of a recipe's adapter."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Mapping
from typing import Any

from waggle._params import ArgumentError, plain

# The modules of a classification head, which every adapter trains in full.
HEADS = frozenset({"score", "classifier", "pre_classifier", "pooler"})

_RECIPE_KEYS = {"type", "rank", "alpha", "targets", "init"}
# Keys that are left out while they are off, so that equal adapters have equal settings.
_OPTIONAL_KEYS = {"dropout", "layers", "modules-to-save", "ensure-weight-tying"}
_RENAMED = {
    "r": "rank",
    "lora_alpha": "alpha",
    "lora_dropout": "dropout",
    "layers_to_transform": "layers",
    "modules_to_save": "modules-to-save",
    "ensure_weight_tying": "ensure-weight-tying",
}
_WITHOUT_EFFECT = {
    *("task_type", "base_model_name_or_path", "revision", "inference_mode", "peft_version", "auto_mapping", "runtime_config"),
    # PEFT corrects this to what the model's layers need.
    "fan_in_fan_out",
    # These only qualify options that are refused.
    *("megatron_core", "qalora_group_size"),
    # The engine knows where a module's name has its layer.
    "layers_pattern",
}
_REMEDIES = {
    "bias": 'use "none"',
    "exclude_modules": "list the others in target_modules",
    "init_lora_weights": 'use True or "gaussian"',
    "peft_type": "use a LoraConfig",
    "use_rslora": "give r and lora_alpha with it",
}


def adapter(value: Any) -> Any:
    """Converts a peft.LoraConfig, or a dict with its names or a recipe's, to an adapter's keys. A bool or a rank stays.

    Raises:
        ArgumentError: It names every option that Waggle lacks.
    """
    if type(value).__name__ == "LoraConfig":
        value = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if not isinstance(value, Mapping):
        if isinstance(plain(value), int):
            return plain(value)
        raise ArgumentError(f"Invalid lora: a {type(value).__name__} (must be True, a rank, a dict or a peft.LoraConfig)")
    options = {_RENAMED.get(key, str(key)): plain(item) for key, item in value.items() if key not in _WITHOUT_EFFECT}
    if unsupported := [name for name in sorted(options) if not _is_supported(name, options)]:
        remedies = (f"{name} ({_REMEDIES.get(name, 'remove it to train a plain LoRA')})" for name in unsupported)
        raise ArgumentError(f"Unsupported LoRA options: {', '.join(remedies)}")
    return _keys(options)


def _is_supported(name: str, options: Mapping[str, Any]) -> bool:
    value = options[name]
    if name == "init_lora_weights":
        return value is True or str(value).lower() == "gaussian"
    if name in {*_RECIPE_KEYS, *_OPTIONAL_KEYS, "target_modules"} or value is None or value is False or value in ([], {}):
        return True
    if name == "use_rslora":
        return all(isinstance(options.get(key), int | float) and options[key] > 0 for key in ("rank", "alpha"))
    return (name, value) in [("bias", "none"), ("peft_type", "LORA")]


def _keys(options: Mapping[str, Any]) -> dict[str, Any]:
    keys = {name: value for name, value in options.items() if name in _RECIPE_KEYS}
    if "target_modules" in options:
        keys["targets"] = _targets(options["target_modules"])
    if keys.get("targets") == "all-linear":
        del keys["targets"]
    if options.get("use_rslora"):
        # Rank-stabilized LoRA scales by alpha / √rank, and the engine by alpha / rank.
        keys["alpha"] *= math.sqrt(keys["rank"])
    if isinstance(options.get("init_lora_weights"), str):
        keys["init"] = "gaussian"
    return keys | _optional_keys(options)


def _optional_keys(options: Mapping[str, Any]) -> dict[str, Any]:
    keys = {name: value for name, value in options.items() if name in _OPTIONAL_KEYS}
    if type(keys.get("layers")) is int:
        keys["layers"] = [keys["layers"]]
    if isinstance(saved := keys.get("modules-to-save"), list):
        keys["modules-to-save"] = sorted({str(name) for name in saved} - HEADS)
    if not keys.get("modules-to-save"):
        keys.pop("ensure-weight-tying", None)
    return {name: value for name, value in keys.items() if value}


def _targets(modules: Any) -> str:
    if not modules:
        return "query-value"
    if isinstance(modules, list):
        return " ".join(["any-of", *sorted(map(str, modules))])
    rule = str(modules).lower()
    return rule if rule in ("all-linear", "query-value", "auto") else f"matching {modules}"
