"""Converts a trainer's Params to overrides of an empty recipe."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from pyspark.sql import SparkSession

from waggle._environments import Environment
from waggle._functions import Bundle
from waggle._keys import Spelling, as_json, common_override
from waggle._messages import KEYWORD
from waggle._reward_process import Placement, need_script
from waggle._rewards import channels, functions, named_weights
from waggle._transport import call
from waggle.errors import Error


def override(keyword: str, path: str, value: Any) -> str:
    """Returns an override that messages attribute to a keyword."""
    return f"{KEYWORD}{keyword} {path}={as_json(keyword, value)}"


def overrides(
    spark: SparkSession, method: str, params: Mapping[str, Any], environment: Environment, placement: Placement
) -> Iterator[str]:
    """Yields the overrides in order. Python code is written to the placement's folder."""
    converted = Spelling.of(spark).for_recipe
    values = _with_step_size(params, lambda: call(spark, "recipes.defaults", method))
    settings = values.pop("recipe_settings", {})
    weights, keys = values.pop("reward_weights", None), values.pop("phase_keys", {})
    model = values.pop("base_model", None)
    if model is None:
        raise Error('Missing value: model (such as model="HuggingFaceTB/SmolLM2-135M-Instruct")')
    if isinstance(model, str):
        yield override("model", "models.policy.path", model)
    else:
        yield override("model", "models.policy", converted(model))
    rewards, entry = _entries(values.pop("reward", []), environment, placement)
    named = list(rewards)
    if environment.has_reward() and "environment" not in map(_type, rewards.values()):
        rewards.setdefault("environment", "environment")
    if environment:
        yield override("environment", "environment", converted(entry, "environment"))
    if environment.episodes():
        yield override("max_tool_calling_iterations", "episodes", environment.episodes())
    if rewards:
        yield override("reward", "rewards", converted(rewards, "rewards"))
    yield override("method", "phases", method)
    for keyword, given in (values | keys).items():
        key = keyword.replace("_", "-")
        value = converted(given, key)
        yield common_override(spark, keyword, value) or override(keyword, f"phases[0].{key}", value)
    if weights is not None:
        all_weights = dict.fromkeys(rewards, 1) | named_weights(named, weights)
        yield override("reward_weights", "phases[0].composer.weights", all_weights)
    for path, value in settings.items():
        yield f"{path}={as_json(path, converted(value, path))}"


def _with_step_size(params: Mapping[str, Any], method_defaults: Callable[[], dict[str, str]]) -> dict[str, Any]:
    """Replaces TRL's two factors of an update's examples or completions by batch_size or problems."""
    factors = {"per_device_train_batch_size": 8, "gradient_accumulation_steps": 1}
    values = {name: value for name, value in params.items() if name not in factors}
    if len(values) == len(params):
        return values
    defaults, product = method_defaults(), " * ".join(factors)
    batch, accumulated = (params.get(name, default) for name, default in factors.items())
    if not all(isinstance(factor, int) and factor > 0 for factor in (batch, accumulated)):
        raise Error(f"Invalid {product}: {batch!r} * {accumulated!r} (must be positive integers)")
    target, size = "batch_size" if "batch-size" in defaults else "problems", batch * accumulated
    if target in values:
        raise Error(f"Cannot set both {target} and {product}: they are the same setting")
    if target == "batch_size":
        return values | {target: size}
    group = values.get("num_generations", 0 if "allocator" in values else int(defaults.get("num-generations") or 0))
    sampled = size * int(values.get("mini_batches", defaults["mini-batches"]))
    if not isinstance(group, int) or group < 1 or sampled % group:
        raise Error(
            f"Invalid {product}: {size} completions (num_generations must divide that times mini_batches, or set problems)"
        )
    return ({"split_groups": True} if size % group else {}) | values | {target: sampled // group}


def _entries(reward: Any, environment: Environment, placement: Placement) -> tuple[dict[str, Any], Any]:
    """Returns the recipe's rewards and environment. With one file, they run in one process, as they do in TRL."""
    own = list(functions(reward).values())
    is_open = placement.process == "auto" and not placement.prefers_script
    if is_open and need_script(own, placement.environment):
        placement = replace(placement, prefers_script=True)
        print('note: rewards run in this script, because one may keep state (for a mere cache, set reward_process="executors")')
    if not environment.has_code:
        return channels(reward, placement.folder, placement), environment.environment
    code = Bundle()
    entry, rewards = environment.entry(code), channels(reward, code, placement)
    shared = {"file": code.write(placement.folder)} | {key: value for key, value in entry.items() if key == "executable"}
    return {name: shared | keys if _type(keys) == "trl" else keys for name, keys in rewards.items()}, entry | shared


def _type(reward: Any) -> Any:
    return reward.get("type") if isinstance(reward, dict) and "file" not in reward else reward
