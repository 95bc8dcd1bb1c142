"""Which of a model's parameters are trained, and whether its adapter has dropout."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from waggle.errors import Error
from waggle.trl import _adapters
from waggle.trl._plan import Plan

# The parts of a multimodal model that Waggle never trains.
_TOWERS = {"visual", "vision_tower", "vision_model", "multi_modal_projector", "connector"}
_TOWERS |= {"audio_tower", "embed_vision", "embed_audio"}
# transformers 5 stacks the experts' matrices, which the engine holds one by one.
_STACKED = re.compile(r"(.*\.experts)\.(gate_up|down)_proj(_bias)?")


def configured_dropout(plan: Plan) -> float:
    """Returns the lora_dropout of the trainer's peft_config or of its model's adapter; 0 without either."""
    model, config = plan.given.get("model"), plan.given.get("peft_config")
    if _adapters.has_adapter(model):
        config = _adapters.active_config(model)
    keys = config if isinstance(config, dict) else getattr(config, "__dict__", {})
    return float(keys.get("lora_dropout") or keys.get("dropout") or 0)


def translate(plan: Plan) -> None:
    """Applies disable_dropout to the adapter of a peft_config, and refuses LoRA on the LM head or the embeddings."""
    if _is_disabled(plan) and isinstance(plan.keywords.get("lora"), dict):
        plan.keywords["lora"].pop("dropout", None)
    if names := _adapted_vocabulary_layers(plan):
        plan.refuse(
            "peft_config" if "peft_config" in plan.given else "model",
            f"LoRA cannot adapt {' or '.join(names)}; remove that from target_modules, and to train it in full, set"
            f" modules_to_save={names}",
        )


def _adapted_vocabulary_layers(plan: Plan) -> list[str]:
    """Returns the short names of the embeddings and the LM head, as far as they are LoRA's targets."""
    model, config = _adapters.uncompiled(plan.given.get("model")), plan.given.get("peft_config")
    if hasattr(model, "get_input_embeddings"):
        layers = _adapters.vocabulary_layers(model)
    else:
        # A name is not loaded for this. Nearly all families use these names, and the run reports any other target.
        layers = dict.fromkeys(["model.embed_tokens", *["lm_head"] * (plan.kind != "reward")])
    keys = config if isinstance(config, dict) else getattr(config, "__dict__", {})
    targets = keys.get("target_modules") or ()
    return [
        name.rpartition(".")[2] for name, layer in layers.items() if hasattr(layer, "lora_A") or _adapters.selects(targets, name)
    ]


def kept_adapter(plan: Plan) -> dict[str, Any]:
    """Returns the recipe's adapter for a model that has one already."""
    return {"type": "kept", "dropout": 0 if _is_disabled(plan) else configured_dropout(plan)}


def _is_disabled(plan: Plan) -> bool:
    return bool(getattr(plan.args, "disable_dropout", False))


def frozen(parameters: Mapping[str, Any]) -> tuple[str, ...]:
    """Returns the value of a model's key `frozen`: the largest modules or parameters in which nothing requires a gradient."""
    mixed = {prefix for name, tensor in parameters.items() if tensor.requires_grad for prefix in _prefixes(name)}
    largest = {next((prefix for prefix in _prefixes(name) if prefix not in mixed), "") for name in parameters} - {""}
    return tuple(sorted(own for name in largest if not is_in_tower(name) for own in _unstacked(name, parameters)))


def is_in_tower(name: str) -> bool:
    """Returns whether a module or parameter belongs to a vision tower or its connector."""
    return not _TOWERS.isdisjoint(name.split("."))


def require_any(model: Any) -> None:
    """Raises Error if a model object has no parameter to train."""
    if hasattr(model, "parameters") and not any(tensor.requires_grad for tensor in model.parameters()):
        raise Error(
            "Invalid model: all its parameters are frozen (unfreeze some, pass peft_config, or load an adapter with"
            " is_trainable=True)"
        )


def _prefixes(name: str) -> list[str]:
    parts = name.split(".")
    return [".".join(parts[:end]) for end in range(1, len(parts) + 1)]


def _unstacked(name: str, parameters: Mapping[str, Any]) -> list[str]:
    stacked = _STACKED.fullmatch(name)
    if stacked and (stacked[3] or f"{name}_bias" in parameters):
        # Only the experts of gpt-oss have biases, and their gate and up projections stay one matrix.
        return [f"{stacked[1]}.*.{stacked[2]}_proj.{'bias' if stacked[3] else 'weight'}"]
    return [f"{stacked[1]}.*.{matrix}_proj" for matrix in stacked[2].split("_")] if stacked else [name]
