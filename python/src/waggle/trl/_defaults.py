"""Tells a script which defaults it had under Unsloth or under an earlier TRL. The configs have those of current TRL."""

from __future__ import annotations

import dataclasses
import sys
from importlib import import_module
from typing import Any

from waggle._warnings import RunWarning, warn
from waggle.trl import _libraries
from waggle.trl._arguments import RENAMED
from waggle.trl._configs import CONFIGS
from waggle.trl._plan import Plan

# The release of TRL whose defaults and rules this package has.
FOLLOWED_TRL = "1.21"
# What Unsloth 2026.10 gives every config, as far as that changes the trained model.
_UNSLOTH: dict[str, Any] = {
    "learning_rate": 5e-5,
    "per_device_train_batch_size": 4,
    "gradient_accumulation_steps": 2,
    "warmup_steps": 0.1,
    "weight_decay": 0.001,
    "seed": 3407,
    "num_generations": 8,
}
# The fields whose defaults TRL has changed, and that change the trained model.
_CHANGED_IN_TRL = """
    learning_rate max_length max_prompt_length max_completion_length truncation_mode loss_type beta temperature top_k
    num_generations
"""


def warn_of_unsloth(plan: Plan) -> None:
    """Warns if the script has imported Unsloth, which replaces TRL's defaults, and relies on any of them."""
    if "unsloth" not in sys.modules:
        return
    left = _left(plan, _of_unsloth(plan))
    if different := _keywords(left | _raised_batch(plan, vars(plan.args) | left)):
        warn(
            RunWarning(
                "unsloth-defaults-differ",
                f"Unsloth's defaults do not apply to waggle.trl. To train as under Unsloth, set {different}"
                " (see docs/guides/trl.md#porting-from-unsloth)",
            )
        )


def note_earlier_trl(plan: Plan) -> None:
    """Names an earlier installed TRL, since no list of its differences is complete. The script may not be for that release."""
    if not _libraries.is_older("trl", FOLLOWED_TRL):
        return
    installed, different = _libraries.version("trl"), _keywords(_of_earlier_trl(plan))
    remedy = f"; for the defaults of TRL {installed}, set {different}" if different else ""
    print(
        f"note: TRL {installed} is installed, but waggle.trl follows TRL {FOLLOWED_TRL}, whose defaults, tokens and losses may"
        f" differ{remedy}"
    )


def _of_earlier_trl(plan: Plan) -> dict[str, Any]:
    # Importing TRL would otherwise import transformers and PyTorch.
    if "transformers" not in sys.modules:
        return {}
    try:
        theirs = dataclasses.fields(getattr(import_module("trl"), CONFIGS[plan.kind].__name__))
    except (AttributeError, ImportError, RuntimeError):
        return {}
    defaults = {field.name: field.default for field in theirs if field.name in _CHANGED_IN_TRL.split()}
    return _left(plan, {name: value for name, value in defaults.items() if isinstance(value, str | int | float)})


def _of_unsloth(plan: Plan) -> dict[str, Any]:
    args, defaults = plan.args, dict(_UNSLOTH)
    if plan.kind == "sft":
        defaults["max_length"] = getattr(plan.given.get("model"), "max_seq_length", args.max_length)
    if plan.kind == "grpo" and args.loss_type == "dr_grpo":
        defaults["scale_rewards"] = "none"
    elif plan.kind == "grpo" and args.loss_type != "dapo":
        defaults["beta"] = 0.001
    elif plan.kind == "grpo" and "loss_type" in args._named:
        defaults |= {"mask_truncated_completions": True, "epsilon_high": 0.28}
    return defaults


def _raised_batch(plan: Plan, fields: dict[str, Any]) -> dict[str, Any]:
    """Where groups do not divide the batch of these fields, Unsloth gives a device one group, and Waggle infers devices."""
    if not plan.is_online or plan.refusals or fields["steps_per_generation"] or fields["generation_batch_size"]:
        return {}
    sampled = fields["per_device_train_batch_size"] * fields["gradient_accumulation_steps"]
    return {"per_device_train_batch_size": fields["num_generations"]} if sampled % fields["num_generations"] else {}


def _left(plan: Plan, defaults: dict[str, Any]) -> dict[str, Any]:
    """Returns the other defaults of the fields that the script left alone."""
    args, synonyms = plan.args, RENAMED | {"warmup_ratio": "warmup_steps"}
    chosen = {synonyms.get(name, name) for name in [*defaults, *synonyms] if name in args._named or plan.is_set(name)}
    # DPO's loss_type is a list.
    return {
        name: value
        for name, value in defaults.items()
        if name not in chosen and getattr(args, name, value) not in (value, [value])
    }


def _keywords(fields: dict[str, Any]) -> str:
    return ", ".join(f"{name}={value!r}" for name, value in fields.items())
