"""Converts the arguments tools, environment_factory and environment to a recipe's keys."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pyspark.sql import DataFrame, SparkSession, functions

from waggle._functions import Bundle, is_stored, restored
from waggle._keys import Spelling, as_json
from waggle._params import ArgumentError, plain

Tools = Sequence[Callable[..., Any]]
Factory = Callable[[], Any] | Mapping[str, Callable[[], Any]]

KEYWORDS = ("tools", "environment_factory", "environment", "max_tool_calling_iterations")

# The types of environment that always return rewards.
_REWARDING = ("gym", "openenv", "maze")

# The names under which the JVM finds prompts.
_CHAT_COLUMNS = {"messages", "conversations", "conversation", "context_messages"}
_PROMPT_COLUMNS = {"prompt", "question", "problem", "instruction", "text", "query", *_CHAT_COLUMNS}


def checked_tools(tools: Any) -> Any:
    """Returns a list of functions, or its stored pickle."""
    if is_stored(tools):
        return tools
    if not isinstance(tools, list | tuple) or not all(map(callable, tools)):
        raise ArgumentError(f"Invalid tools: {tools!r:.80} (must be a list of functions)")
    return list(tools)


def checked_factory(factory: Any) -> Any:
    """Returns a callable, a dict of them, or a stored pickle."""
    if not callable(factory) and not (isinstance(factory, dict) and factory):
        raise ArgumentError(
            f"Invalid environment_factory: a {type(factory).__name__} (must be a class, a function that returns an instance, "
            "or a dict of these)"
        )
    return factory


def checked_keys(environment: Any) -> Any:
    """Returns an environment's type or keys."""
    if not isinstance(plain(environment), str | dict):
        raise ArgumentError(
            f"Invalid environment: {environment!r:.80} (must be a name or a dict of keys; pass a class as environment_factory)"
        )
    return plain(environment)


@dataclass(frozen=True)
class Environment:
    """The values of KEYWORDS."""

    tools: Any = None
    environment_factory: Any = None
    environment: Any = None
    max_tool_calling_iterations: int | None = None

    def __post_init__(self) -> None:
        limit = self.max_tool_calling_iterations
        if limit is not None and (not isinstance(limit, int) or limit < 1):
            raise ArgumentError(f"Invalid max_tool_calling_iterations: {limit!r} (must be an integer >= 1)")
        if self.has_code and self._keys.get("type", "trl") not in (("trl",) if self.tools else ("trl", "gym")):
            raise ArgumentError(f"Cannot use {'tools' if self.tools else 'environment_factory'} with the environment {self.type}")
        if limit is not None and not self:
            raise ArgumentError("Cannot use max_tool_calling_iterations without tools or an environment")

    @classmethod
    def checked(cls, tools: Any, factory: Any, environment: Any, max_tool_calling_iterations: int | None = None) -> Environment:
        """Takes arguments that no Param has checked."""
        return cls(
            None if tools is None else checked_tools(tools),
            None if factory is None else checked_factory(factory),
            None if environment is None else checked_keys(environment),
            max_tool_calling_iterations,
        )

    @classmethod
    def taken_from(cls, values: dict[str, Any]) -> Environment:
        """Removes the keywords from a trainer's values, and loads those that a saved trainer has pickled."""
        return cls(*(restored(values.pop(keyword, None)) for keyword in KEYWORDS))

    def __bool__(self) -> bool:
        return self.has_code or self.environment is not None

    @property
    def has_code(self) -> bool:
        return bool(self.tools) or self.environment_factory is not None

    @property
    def members(self) -> list[Any]:
        """The tools and factories."""
        return [*(self.tools or ()), *([] if self.environment_factory is None else [self.environment_factory])]

    @property
    def has_problems(self) -> bool:
        """Whether it may generate its own problems, which tools alone cannot."""
        return self.environment_factory is not None or (self.environment is not None and not self.tools)

    @property
    def type(self) -> str:
        return str(self._keys.get("type", "trl"))

    @property
    def _keys(self) -> dict[str, Any]:
        return {"type": self.environment} if isinstance(self.environment, str) else dict(self.environment or {})

    def has_reward(self) -> bool:
        """Returns whether the environment has rewards of its own. As in TRL, a function is called to find out."""
        factory = self.environment_factory
        factories = [] if factory is None else factory.values() if isinstance(factory, dict) else [factory]
        return self.type in _REWARDING or any(hasattr(_created_class(each), "get_reward") for each in factories)

    def entry(self, code: Bundle) -> Any:
        """Returns the recipe's value, except for the file. Functions and classes are added to the bundle."""
        if not self.has_code:
            return self.environment
        keys: dict[str, Any] = {"type": self.type}
        if self.tools:
            keys["tools"] = [code.add(tool) for tool in self.tools]
        if self.environment_factory is not None:
            keys["factory"] = code.add(self.environment_factory)
        if self.max_tool_calling_iterations is not None and self.type == "trl":
            keys["max-tool-calling-iterations"] = self.max_tool_calling_iterations
        return keys | self._keys

    def episodes(self) -> dict[str, int]:
        """Returns the recipe's limits. The policy has one more turn after its last tool results."""
        return {} if self.max_tool_calling_iterations is None else {"max-turns": self.max_tool_calling_iterations + 1}

    def spec(self, spark: SparkSession, episodes: Mapping[str, Any], folder: Path) -> str:
        """Returns the environment and its limits as the JVM's PolicyModel takes them. Code is written to the folder."""
        if not self:
            raise ArgumentError("Cannot use episodes without tools or an environment")
        if not self.has_code and isinstance(self.environment, str) and not episodes and not self.episodes():
            return self.environment  # It may be "none", a run folder or a file.
        code = Bundle()
        entry = self.entry(code)
        keys = {
            "environment": entry | {"file": code.write(folder)} if self.has_code else entry,
            "episodes": self.episodes() | dict(episodes),
        }
        return as_json("environment", Spelling.of(spark).for_recipe(keys))


def with_prompts(table: DataFrame) -> DataFrame:
    """Adds empty prompts to a table without any, for an environment whose reset supplies them."""
    return with_empty_prompts(table) if _PROMPT_COLUMNS.isdisjoint(name.lower() for name in table.columns) else table


def with_empty_prompts(table: DataFrame) -> DataFrame:
    """Adds the column prompt, with one empty user message."""
    return table.withColumn("prompt", functions.expr("array(named_struct('role', 'user', 'content', ''))"))


def _created_class(factory: Any) -> Any:
    function = factory
    while isinstance(function, functools.partial):
        function = function.func
    if not callable(function):
        raise ArgumentError(f"Invalid environment_factory: it has a {type(function).__name__} (must be a class or a function)")
    return function if inspect.isclass(function) else type(factory())
