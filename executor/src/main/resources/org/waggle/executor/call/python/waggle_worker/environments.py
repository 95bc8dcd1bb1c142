"""Adapts one instance of the user's environment to the requests of an episode."""

from __future__ import annotations

import inspect
import math
import sys
from typing import Any

from waggle_worker.columns import accepted
from waggle_worker.errors import UsageError, masked
from waggle_worker.schemas import tool_schema
from waggle_worker.threads import EpisodeThread
from waggle_worker.tools import MAX_CHARACTERS, Tools, bounded, text_of, without_secrets


class Trl:
    """Tools, and optionally an instance whose public methods are further tools, as in GRPOTrainer."""

    def __init__(self, instance: Any, tools: list[Any], settings: dict[str, Any], thread: EpisodeThread) -> None:
        self.instance, self.settings, self.invoke = instance, settings, thread.invoke
        methods = [name for name, _ in inspect.getmembers(type(instance), inspect.isfunction) if not name.startswith("_")]
        if settings["factory"] and "reset" not in methods:
            raise UsageError(f"{type(instance).__name__} has no method reset")
        self.has_reward = "get_reward" in methods
        tools = tools + [getattr(instance, name) for name in methods if name not in ("reset", "get_reward")]
        self.schemas = [tool_schema(tool) for tool in tools]
        self.tools = Tools(tools, settings, thread)
        self.blocking = self.tools.functions.keys() - self.tools.coroutines

    def open(self, row: dict[str, Any], seed: int) -> dict[str, Any]:
        observation = self.invoke(lambda: self.instance.reset(**row)) if self.settings["factory"] else None
        text = "" if observation is None else text_of(observation)
        if text is None:
            raise UsageError(f"reset returned {observation!r:.80}, but must return a string or None")
        return opening(self.schemas, "", text)

    def step(self, request: dict[str, Any]) -> dict[str, Any]:
        calls = request["calls"]
        if not calls:
            return outcome([], terminated=True)
        if 0 < self.settings["max_tool_calling_iterations"] < request["turn"]:
            return outcome([], truncated=True)
        as_trl = self.settings["async_calls"] == "LAST"
        return outcome(self.tools.run_as_trl(calls) if as_trl else self.tools.run_in_order(calls))

    def finish(self) -> dict[str, Any]:
        reward = self.invoke(self.instance.get_reward) if self.has_reward else None
        return {} if reward is None else {type(self.instance).__name__: finite(reward, "get_reward")}


class Gym:
    """An environment with Gymnasium's or Gym's reset and step, whose observations and actions are strings."""

    has_reward = True

    def __init__(self, instance: Any, tools: list[Any], settings: dict[str, Any], thread: EpisodeThread) -> None:
        self.instance, self.settings, self.invoke = instance, settings, thread.invoke
        for name in ("reset", "step"):
            if not callable(getattr(instance, name, None)):
                raise UsageError(f"{type(instance).__name__} has no method {name}")
        self.blocking = set() if inspect.iscoroutinefunction(instance.step) else {"step"}
        self.score, self.is_cumulative, self.game_scores = 0.0, False, GameScores()

    def open(self, row: dict[str, Any], seed: int) -> dict[str, Any]:
        self.score, self.is_cumulative = 0.0, self.settings["cumulative_rewards"] != "FALSE"
        seed %= 2**31
        keywords = accepted(inspect.signature(self.instance.reset), {"seed": seed, "options": row})
        if "seed" not in keywords and callable(getattr(self.instance, "seed", None)):
            self.invoke(lambda: self.instance.seed(seed))
        result = self.invoke(lambda: self.instance.reset(**keywords))
        if self.settings["cumulative_rewards"] == "AUTO":
            self.game_scores.watch(self.instance)
        observation = result[0] if isinstance(result, tuple) and len(result) == 2 else result
        return opening([], "\n\n", observed(observation, "reset"))

    def step(self, request: dict[str, Any]) -> dict[str, Any]:
        result = self.invoke(lambda: self.instance.step(request["text"]))
        if not isinstance(result, (tuple, list)) or len(result) not in (4, 5):
            raise UsageError(f"step returned {result!r:.80}, but must return observation, reward, terminated, [truncated,] info")
        reward = self.earned(finite(result[1], "step"))
        terminated, truncated = bool(result[2]), len(result) == 5 and bool(result[3])
        if result[0] is None and (terminated or truncated):
            return outcome([], {"reward": reward}, terminated, truncated)
        message = {"role": "user", "name": "", "content": bounded(without_secrets(observed(result[0], "step"))), "failed": False}
        return outcome([message], {"reward": reward}, terminated, truncated)

    def earned(self, returned: float) -> float:
        if self.settings["cumulative_rewards"] == "AUTO":
            # A wrapper may answer a turn without the game, and may turn the game's score into rewards of its own.
            score = self.game_scores.take()
            if score is None and returned != self.score:
                return returned
            self.is_cumulative = self.is_cumulative and score in (None, returned)
        previous, self.score = self.score, returned
        return returned - previous if self.is_cumulative else returned

    def finish(self) -> dict[str, Any]:
        return {}


class GameScores:
    """Records what the TextWorld games within an environment return in place of a reward: the score so far."""

    DEPTH = 6

    def __init__(self) -> None:
        self.last: float | None = None

    def watch(self, instance: Any) -> None:
        """Starts an episode, whose reset may have created the games."""
        self.last = None
        level = [instance] if "textworld" in sys.modules else []
        for _ in range(self.DEPTH):
            inner = {}
            for each in level:
                if str(getattr(getattr(type(each), "step", None), "__module__", "")).partition(".")[0] == "textworld":
                    each.step = self.recording(each)
                else:
                    inner.update(
                        {id(part): part for part in getattr(each, "__dict__", {}).values() if hasattr(type(part), "reset")}
                    )
            level = list(inner.values())

    def recording(self, game: Any) -> Any:
        def step(*arguments: Any, **keywords: Any) -> Any:
            result = type(game).step(game, *arguments, **keywords)
            self.last = result[1][0] if isinstance(result[1], (list, tuple)) else result[1]
            return result

        return step

    def take(self) -> float | None:
        """Returns the latest score, or None if no game has made a step since the last call."""
        score, self.last = self.last, None
        return score


def opening(schemas: list[Any], separator: str, text: str) -> dict[str, Any]:
    if len(text) > MAX_CHARACTERS:
        raise UsageError(f"reset returned {len(text):,} characters (must be at most {MAX_CHARACTERS:,}, to fit into a prompt)")
    return {"tools": schemas, "separator": separator, "text": masked(text, is_error=False)}


def outcome(
    observations: list[dict[str, Any]], rewards: dict[str, Any] | None = None, terminated: bool = False, truncated: bool = False
) -> dict[str, Any]:
    return {"observations": observations, "rewards": rewards or {}, "terminated": terminated, "truncated": truncated}


def observed(value: Any, method: str) -> str:
    if not isinstance(value, str):
        raise UsageError(f"{method} returned the observation {value!r:.80}, which must be a string")
    return value


def finite(value: Any, method: str) -> float:
    if not hasattr(value, "__float__") or not math.isfinite(value):
        raise UsageError(f"{method} returned the reward {value!r:.80}, which must be a finite number")
    return float(value)
