"""Adapts one instance of the user's environment to the requests of an episode."""

from __future__ import annotations

import inspect
import json
import math
from collections.abc import Callable
from typing import Any

from waggle_worker.columns import accepted
from waggle_worker.errors import UsageError
from waggle_worker.schemas import tool_schema

# The errors of code that works in TRL, which calls tools on the main thread. The policy must not learn from them.
WRONG_THREAD = ("signal only works in main thread", "SQLite objects created in a thread")


class Trl:
    """Tools, and optionally an instance whose public methods are further tools, as in GRPOTrainer."""

    def __init__(self, instance: Any, tools: list[Any], settings: dict[str, Any], wait: Callable[[Any], Any]) -> None:
        self.instance, self.settings, self.wait = instance, settings, wait
        methods = [name for name, _ in inspect.getmembers(type(instance), inspect.isfunction) if not name.startswith("_")]
        if settings["factory"] and "reset" not in methods:
            raise UsageError(f"{type(instance).__name__} has no method reset")
        self.has_reward = "get_reward" in methods
        tools = tools + [getattr(instance, name) for name in methods if name not in ("reset", "get_reward")]
        self.schemas = [tool_schema(tool) for tool in tools]
        self.tools = {tool.__name__: tool for tool in tools}
        if len(self.tools) < len(tools):
            raise UsageError(f"its tools must have different names: {', '.join(tool.__name__ for tool in tools)}")
        self.iterations = 0

    def open(self, row: dict[str, Any], seed: int) -> dict[str, Any]:
        self.iterations = 0
        observation = self.wait(self.instance.reset(**row)) if self.settings["factory"] else None
        text = "" if observation is None else text_of(observation)
        if text is None:
            raise UsageError(f"reset returned {observation!r:.80}, but must return a string or None")
        return {"tools": self.schemas, "separator": "", "text": text}

    def step(self, request: dict[str, Any]) -> dict[str, Any]:
        self.iterations += 1
        if not request["calls"]:
            return outcome([], terminated=True)
        if 0 < self.settings["max_tool_calling_iterations"] < self.iterations:
            return outcome([], truncated=True)
        return outcome([self.observe(call) for call in request["calls"]])

    def observe(self, call: dict[str, Any]) -> dict[str, Any]:
        failed = False
        try:
            if call["error"] or call["name"] not in self.tools:
                raise ValueError(call["error"] or f"Tool {call['name']} not found.")
            result = self.wait(self.tools[call["name"]](**json.loads(call["arguments"])))
        except Exception as failure:
            if self.settings["threads"] and str(failure).startswith(WRONG_THREAD):
                raise UsageError(f"{failure} (set the environment's key threads to false)") from None
            result, failed = {"error": str(failure)}, True
        text = text_of(result)
        return {"role": "tool", "name": call["name"], "content": str(result) if text is None else text, "failed": failed}

    def finish(self) -> dict[str, Any]:
        reward = self.wait(self.instance.get_reward()) if self.has_reward else None
        return {} if reward is None else {type(self.instance).__name__: finite(reward, "get_reward")}


class Gym:
    """An environment with Gymnasium's or Gym's reset and step, whose observations and actions are strings."""

    has_reward = True

    def __init__(self, instance: Any, tools: list[Any], settings: dict[str, Any], wait: Callable[[Any], Any]) -> None:
        self.instance, self.settings, self.wait = instance, settings, wait
        for name in ("reset", "step"):
            if not callable(getattr(instance, name, None)):
                raise UsageError(f"{type(instance).__name__} has no method {name}")
        self.score = 0.0

    def open(self, row: dict[str, Any], seed: int) -> dict[str, Any]:
        self.score = 0.0
        seed %= 2**31
        keywords = accepted(inspect.signature(self.instance.reset), {"seed": seed, "options": row})
        if "seed" not in keywords and callable(getattr(self.instance, "seed", None)):
            self.instance.seed(seed)
        result = self.wait(self.instance.reset(**keywords))
        observation = result[0] if isinstance(result, tuple) and len(result) == 2 else result
        return {"tools": [], "separator": "\n\n", "text": observed(observation, "reset")}

    def step(self, request: dict[str, Any]) -> dict[str, Any]:
        result = self.wait(self.instance.step(request["text"]))
        if not isinstance(result, (tuple, list)) or len(result) not in (4, 5):
            raise UsageError(f"step returned {result!r:.80}, but must return observation, reward, terminated, [truncated,] info")
        previous, self.score = self.score, finite(result[1], "step")
        reward = self.score - previous if self.settings["cumulative_rewards"] else self.score
        terminated, truncated = bool(result[2]), len(result) == 5 and bool(result[3])
        is_silent_end = result[0] is None and (terminated or truncated)
        messages = (
            [] if is_silent_end else [{"role": "user", "name": "", "content": observed(result[0], "step"), "failed": False}]
        )
        return outcome(messages, {"reward": reward}, terminated, truncated)

    def finish(self) -> dict[str, Any]:
        return {}


def outcome(
    observations: list[dict[str, Any]], rewards: dict[str, Any] | None = None, terminated: bool = False, truncated: bool = False
) -> dict[str, Any]:
    return {"observations": observations, "rewards": rewards or {}, "terminated": terminated, "truncated": truncated}


def text_of(value: Any) -> str | None:
    """Returns a string, or the text of a list of content blocks; None for anything else."""
    if isinstance(value, str):
        return value
    if not isinstance(value, list) or not value or not all(isinstance(part, dict) for part in value):
        return None
    if any(part.get("type") == "image" and "image" in part for part in value):
        raise UsageError("it returned an image, but only text is supported")
    is_text = all(part.get("type") == "text" and isinstance(part.get("text"), str) for part in value)
    return "".join(part["text"] for part in value) if is_text else None


def observed(value: Any, method: str) -> str:
    if not isinstance(value, str):
        raise UsageError(f"{method} returned the observation {value!r:.80}, which must be a string")
    return value


def finite(value: Any, method: str) -> float:
    if not hasattr(value, "__float__") or not math.isfinite(value):
        raise UsageError(f"{method} returned the reward {value!r:.80}, which must be a finite number")
    return float(value)
