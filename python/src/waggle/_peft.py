"""Converts PEFT's LoraConfig to the keys of a recipe's adapter."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Mapping
from typing import Any

from waggle._params import ArgumentError, plain
from waggle._warnings import Kind, warn

# The modules of a classification head, which every adapter trains in full.
HEADS = frozenset({"score", "classifier", "pre_classifier", "pooler"})

_RECIPE_KEYS = {"type", "rank", "alpha", "targets", "init"}
_RENAMED = {"r": "rank", "lora_alpha": "alpha"}
_WITHOUT_EFFECT = {
    *("task_type", "base_model_name_or_path", "revision", "inference_mode", "peft_version", "auto_mapping", "runtime_config"),
    # PEFT corrects this to what the model's layers need.
    "fan_in_fan_out",
    # These only qualify options that are refused.
    *("megatron_core", "qalora_group_size", "layers_pattern", "ensure_weight_tying"),
}
_REMEDIES = {
    "bias": 'use "none"',
    "exclude_modules": "list the others in target_modules",
    "init_lora_weights": 'use True or "gaussian"',
    "layers_to_transform": "remove it to adapt every layer",
    "modules_to_save": "only a score head can be trained beside an adapter; remove the others, or train without LoRA",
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
    if options.get("lora_dropout"):
        warn(Kind.DROPOUT_NOT_APPLIED.of("lora_dropout has no effect: Waggle trains without dropout"))
    return _keys(options)


def _is_supported(name: str, options: Mapping[str, Any]) -> bool:
    value = options[name]
    if name == "init_lora_weights":
        return value is True or str(value).lower() == "gaussian"
    if name in {*_RECIPE_KEYS, "target_modules", "lora_dropout"} or value is None or value is False or value in ([], {}):
        return True
    if name == "modules_to_save":
        return isinstance(value, list) and HEADS.issuperset(value)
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
    return keys


def _targets(modules: Any) -> str:
    if not modules:
        return "query-value"
    if isinstance(modules, list):
        return " ".join(["any-of", *sorted(map(str, modules))])
    rule = str(modules).lower()
    return rule if rule in ("all-linear", "query-value", "auto") else f"matching {modules}"
