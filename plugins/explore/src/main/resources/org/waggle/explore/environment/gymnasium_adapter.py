"""Steps instances of a Gymnasium-style environment for PythonSimulator.java. Only rendering needs NumPy."""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from waggle_worker.errors import UsageError
from waggle_worker.randomness import seeded

IMAGE_SIDE = 32
# An environment that declares no limit may never end an episode.
UNDECLARED_LIMIT = 1000


def flat(value: Any) -> list[float]:
    value = value.tolist() if hasattr(value, "tolist") else value
    if isinstance(value, (int, float)):
        return [float(value)]
    if isinstance(value, Mapping):
        value = [value[key] for key in sorted(value)]
    if isinstance(value, (str, bytes)) or not isinstance(value, Iterable):
        raise UsageError(f"it returned {value!r:.80}, but observations and behaviors must consist of numbers")
    return [number for part in value for number in flat(part)]


def is_discrete(space: Any) -> bool:
    return hasattr(space, "n") and not getattr(space, "shape", ())


def step_limit(env: Any) -> int:
    """Returns the limit of the outermost wrapper that has one. A TimeLimit around an unregistered environment has no spec."""
    if env is None:
        return UNDECLARED_LIMIT
    own = getattr(env, "__dict__", {})
    limit = own.get("_max_episode_steps") or getattr(getattr(env, "spec", None), "max_episode_steps", None)
    return int(limit) if limit else step_limit(own.get("env"))


def small_gray(frame: Any) -> list[float]:
    """Returns the block means of an image [height, width] or [height, width, channels], in [0, 1] if it has bytes."""
    import numpy as np

    pixels = np.asarray(frame)
    if pixels.ndim not in (2, 3):
        raise UsageError(f"render() returned {frame!r:.80}, but must return an image (pass render_mode='rgb_array')")
    gray = np.atleast_3d(pixels).mean(axis=2) / (255 if pixels.dtype == np.uint8 else 1)
    rows = np.array_split(gray, min(IMAGE_SIDE, gray.shape[0]))
    return [float(block.mean()) for row in rows for block in np.array_split(row, min(IMAGE_SIDE, gray.shape[1]), axis=1)]


class Instance:
    """One environment, which is reused for many episodes."""

    def __init__(self, factory: Callable[[], Any]) -> None:
        self.env = factory()
        self.space: Any = getattr(self.env, "action_space", None)
        self.states: Any = getattr(self.env, "observation_space", None)
        self.bounds = [] if is_discrete(self.space) else self.box()
        self.seed = 0
        self.observation: list[float] = []
        self.info: Mapping[str, Any] = {}

    def box(self) -> list[tuple[float, float]]:
        if not (hasattr(self.space, "low") and hasattr(self.space, "high")):
            raise UsageError(f"its action_space is {self.space!r:.80}, but must be Discrete (n) or a Box (low, high)")
        low, high = flat(self.space.low), flat(self.space.high)
        if not all(map(math.isfinite, low + high)):
            raise UsageError("its action_space is unbounded, but must have finite low and high")
        return [(low[i], high[i]) for i in range(len(low))]

    def observe(self, observation: Any, info: Any) -> None:
        self.info = info or {}
        if is_discrete(self.states):
            index = int(observation) - int(getattr(self.states, "start", 0))
            self.observation = [float(i == index) for i in range(int(self.states.n))]
        else:
            self.observation = flat(observation)

    def reset(self, seed: int) -> list[float]:
        self.seed = seed
        with seeded(seed):
            result = self.env.reset(seed=seed)
        if not (isinstance(result, tuple) and len(result) == 2 and isinstance(result[1], Mapping)):
            raise UsageError(f"reset returned {result!r:.80}, but must return (observation, info)")
        self.observe(*result)
        return self.observation

    def action(self, values: list[float]) -> Any:
        if is_discrete(self.space):
            return int(values[0]) + int(getattr(self.space, "start", 0))
        scaled = [low + (values[i] + 1) / 2 * (high - low) for i, (low, high) in enumerate(self.bounds)]
        if not hasattr(self.space.low, "dtype"):
            return scaled
        array = self.space.low.copy()
        array.flat[:] = scaled
        return array

    def step(self, values: list[float]) -> dict[str, Any]:
        # Instances take turns, so the global generators are seeded for each call.
        self.seed = (self.seed * 6364136223846793005 + 1442695040888963407) % 2**64
        with seeded(self.seed >> 32):
            result = self.env.step(self.action(values))
        if not (isinstance(result, tuple) and len(result) == 5):
            raise UsageError(f"step returned {result!r:.80}, but must return (observation, reward, terminated, truncated, info)")
        observation, reward, terminated, truncated, info = result
        self.observe(observation, info)
        rewards = {"reward": float(reward), "aux_reward": float(self.info.get("aux_reward", 0))}
        return {"observation": self.observation, "done": bool(terminated or truncated), **rewards}

    def finish(self, render: bool) -> dict[str, Any]:
        image = small_gray(self.env.render()) if render else self.observation
        return {"behavior": flat(self.info.get("behavior", self.observation)), "image": image}


@functools.cache
def pool(factory: Callable[[], Any]) -> list[Instance]:
    return [Instance(factory)]


def call(factory: Callable[[], Any], request: dict[str, Any]) -> dict[str, Any]:
    instances = pool(factory)
    if request["call"] == "spaces":
        first = instances[0]
        actions = len(first.bounds) or int(first.space.n)
        return {"observations": len(first.reset(0)), "actions": actions, "discrete": not first.bounds}
    if request["call"] == "reset":
        instances.extend(Instance(factory) for _ in range(len(request["seeds"]) - len(instances)))
        observations = [instances[i].reset(seed) for i, seed in enumerate(request["seeds"])]
        return {"observations": observations, "limit": step_limit(instances[0].env)}
    if request["call"] == "step":
        return {"steps": [instances[i].step(request["actions"][place]) for place, i in enumerate(request["instances"])]}
    return {"ends": [instance.finish(request["render"]) for instance in instances[: request["count"]]]}
