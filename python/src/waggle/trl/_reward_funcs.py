"""Reward functions, reward models, tools and environments."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from waggle._corrections import Corrections
from waggle._environments import Environment
from waggle._reward_process import CHOICES
from waggle._rewards import NamedModel
from waggle._script import Script
from waggle._tables import any_session
from waggle.trl import _models
from waggle.trl._fields import honored
from waggle.trl._loading import is_name
from waggle.trl._plan import Plan
from waggle.trl._state import TrainerState

FIELDS = (
    honored(
        "reward_process", "[where reward functions run](../guides/rewards.md#in-the-script): `auto`, `script` or `executors`"
    ),
    honored("reward_weights", "`composer.weights`"),
    honored("max_tool_calling_iterations", "`environment.max-tool-calling-iterations`"),
)


def translate(plan: Plan) -> None:
    """Sets the weights, tools and environment."""
    if agent := {name: plan.given[name] for name in ("tools", "environment_factory") if plan.given.get(name)}:
        plan.keywords.update(agent, max_tool_calling_iterations=plan.args.max_tool_calling_iterations)
    if not plan.is_online:
        return
    count = len(plan.listed("reward_funcs"))
    if plan.args.reward_weights is not None and len(plan.args.reward_weights) != count:
        plan.refuse("reward_weights", f"must have one weight for each of {count} reward functions")
    if len(plan.listed("reward_processing_classes")) not in (0, count):
        plan.refuse("reward_processing_classes", f"must have one entry for each of {count} reward functions")
    if plan.args.reward_process not in CHOICES:
        plan.refuse("reward_process", 'use "auto", "script" or "executors"')
    elif plan.is_set("reward_process"):
        plan.keywords["reward_process"] = plan.args.reward_process
    plan.keywords["reward_weights"] = plan.args.reward_weights


def episode_settings(plan: Plan) -> dict[str, Any]:
    """Returns the recipe values with which episodes go as in TRL."""
    if "max_tool_calling_iterations" not in plan.keywords:
        return {}
    settings: dict[str, Any] = {"environment.async-calls": "last", "episodes.malformed-calls": "end"}
    if plan.args.max_tool_calling_iterations is None:
        # Each turn has a token, so this is no limit.
        settings["episodes.max-turns"] = plan.args.max_completion_length
    return settings


def script(plan: Plan, state: Callable[[], TrainerState]) -> Script:
    """Returns the Script of a training or an evaluation. Its functions are added later."""
    if not plan.is_online:
        return Script()
    args = plan.args
    return Script(
        is_preferred=True,
        # Before the first training has begun, the trainer does not know its length.
        state=lambda: state() if state().max_steps else None,
        eval_batch_size=args.per_device_eval_batch_size * args.num_devices,
    )


def corrections(plan: Plan, run: str, scratch: str) -> Corrections:
    """Returns what a resumed run takes of the script's current code."""
    found = Corrections(any_session(), run, scratch)
    agent = Environment(plan.given.get("tools"), plan.given.get("environment_factory"))
    found.follow(plan.listed("reward_funcs"), agent, calls_script=getattr(plan.args, "reward_process", "") != "executors")
    return found


def rewards(plan: Plan, scratch: str) -> list[Any]:
    """Returns the estimator's rewards. A reward model that was changed in memory is saved in the scratch folder."""
    given = plan.listed("reward_funcs")
    tokenizers = plan.listed("reward_processing_classes") or [None] * len(given)
    return [
        _named(reward, tokenizer, scratch) if is_name(reward) or hasattr(reward, "save_pretrained") else reward
        for reward, tokenizer in zip(given, tokenizers, strict=True)
    ]


def _named(model: Any, tokenizer: Any, scratch: str) -> NamedModel:
    source = _models.source(model, tokenizer, scratch)
    path = NamedModel(source.path)
    path.name = source.name or source.path
    return path
