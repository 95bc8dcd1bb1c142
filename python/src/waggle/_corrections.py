"""Turns corrected reward functions, tools and environments into the overrides of a resume."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pyspark.sql import SparkSession

from waggle import _rewards, _stored_code
from waggle._environments import Environment
from waggle._functions import Bundle, Pickle, member_name, reward_entry, reward_name
from waggle._keys import Spelling
from waggle._overrides import override
from waggle._params import ArgumentError, PathLike, absolute, plain
from waggle._transport import call
from waggle._warnings import RunWarning, warn

Function = Callable[..., Any]

# A dict with none of these has channels as its keys.
_ENTRY_KEYS = {"type", "file", "function", "executable", "timeout-seconds", "timeout_seconds"}


@dataclass(eq=False)
class _Use:
    """A Python reward or environment of a run, as the JVM's CodeUse, with the fingerprints of its pickle."""

    key: str
    channel: str
    file: str
    functions: list[str]
    stored: list[_stored_code.Stored]

    @property
    def is_in_script(self) -> bool:
        return any(one["channel"] for one in self.stored)


class Corrections:
    """Collects what one resume replaces. A function keeps the channel and the process of the one that it replaces.

    Attributes:
        folder: The run's folder.
        overrides: Those for the resume. They name files in the scratch folder.
        in_script: The functions that the script must serve, by channel.
        adopted: The names of the functions whose current code is used.
    """

    def __init__(self, spark: SparkSession, run: PathLike, scratch: str) -> None:
        """Finds a run by its folder or its id."""
        found = call(spark, "recipes.resumable", absolute(spark, run), os.fspath(run))
        self.folder: str = found["folder"]
        self.overrides: list[str] = []
        self.in_script: dict[str, Function] = {}
        self.adopted: set[str] = set()
        self._spark, self._scratch = spark, Path(scratch)
        # The JVM also corrects the copies that nodes and phases have.
        distinct: dict[tuple[str, ...], Any] = {}
        for one in found["code"]:
            distinct.setdefault((one["channel"], one["file"], *one["functions"]), one)
        stored = {path: _stored_code.recorded(spark, path) for path in {one["archive"] for one in found["code"]} if path}
        self._uses = [
            _Use(one["key"], one["channel"], one["file"], one["functions"], stored.get(one["archive"], []))
            for one in distinct.values()
        ]
        self._rewards = [use for use in self._uses if use.channel]
        self._environment = next((use for use in self._uses if not use.channel), None)
        self._bundled = [use for use in self._rewards if self._environment and use.file == self._environment.file]

    def give(self, reward: Any, environment: Environment) -> None:
        """Takes the arguments of waggle.resume. Other functions that ran in the script are looked up there."""
        is_by_channel = isinstance(reward, Mapping) and _ENTRY_KEYS.isdisjoint(reward)
        given = {self._named(name): one for name, one in reward.items()} if is_by_channel else self._listed(reward)
        functions = {use: one for use, one in given.items() if callable(one)}
        if environment.has_code or any(use in functions for use in self._bundled):
            self._bundle(environment, functions)
        elif environment:
            self._set("environment", "environment", environment.environment)
        for use, one in given.items():
            if not callable(one):
                self._set("reward", use.key, one)
            elif use not in self._bundled:
                self._replace(use, one, in_script=use.is_in_script)
        replaced = {use.file for use in functions} | {use.file for use, one in given.items() if _file(one)}
        if self._environment and environment.has_code:
            replaced.add(self._environment.file)
        self._look_up([use for use in self._uses if use.file not in replaced])

    def follow(self, rewards: Sequence[Any], environment: Environment, *, calls_script: bool) -> None:
        """Takes the arguments of a waggle.trl trainer. As in TRL, the run continues with the script's current code."""
        functions = {use: one for use, one in self._matched(_rewards.functions(rewards)).items() if use.stored}
        if self._environment and self._environment.stored and self._is_whole(environment, functions):
            members = [*environment.members, *(functions[use] for use in self._bundled)]
            if _stored_code.differ(self._environment.stored, members):
                self._bundle(environment, functions)
            for before, member in zip(self._environment.functions, environment.members, strict=True):
                self._adopt(member, before)
        else:
            functions = {use: one for use, one in functions.items() if use not in self._bundled}
        for use, function in functions.items():
            self._adopt(function, use.functions[0])
            if use not in self._bundled:
                self._update(use, function, in_script=use.is_in_script and calls_script)

    def _adopt(self, member: Any, before: str) -> None:
        name = member_name(member)
        self.adopted.add(name)
        # A bundle appends underscores to a name that is taken.
        if name.rstrip("_") != before.rstrip("_"):
            warn(
                RunWarning(
                    "changed-code-used", f"{name} replaces {before} in {self.folder}. Resuming continues with the new code"
                )
            )

    def _look_up(self, uses: list[_Use]) -> None:
        stored = [one for recorded in {use.file: use.stored for use in uses}.values() for one in recorded]
        _stored_code.warn_of_changes(self.folder, stored, _stored_code.redefined(stored), "pass it to waggle.resume")
        for use in uses:
            for function in _stored_code.in_script(use.stored).values():
                self._update(use, function, in_script=True)

    def _named(self, name: str) -> _Use:
        found = [use for use in self._rewards if name in (use.channel, use.key)]
        if len(found) != 1:
            raise self._unmatched(name)
        return found[0]

    def _listed(self, reward: Any) -> dict[_Use, Any]:
        """Returns the functions' places. The JVM finds those of files."""
        listed = [] if reward is None else reward if isinstance(reward, list | tuple) else [reward]
        functions = _rewards.functions(listed)
        files = [one for one in listed if _file(one) or (isinstance(one, Mapping) and "type" not in one)]
        if len(functions) + len(files) < len(listed):
            if not functions and not files:
                raise ArgumentError(f"Invalid reward: {reward!r:.80} (only a function or a .py file can be corrected)")
            print("note: only Python code is corrected; the run keeps its other rewards as it stored them")
        # A file that replaces the only function also ends the search for that function in the script.
        if len(listed) == len(files) == len(self._rewards) == 1 and self._rewards[0].stored:
            return {self._rewards[0]: files[0]}
        for one in files:
            self.overrides.append(override("reward", "rewards", {"reward": self._sent(one)}))
        matched = self._matched(functions)
        if unmatched := [name for name, function in functions.items() if function not in matched.values()]:
            raise self._unmatched(", ".join(unmatched))
        return matched

    def _matched(self, functions: Mapping[str, Function]) -> dict[_Use, Function]:
        """Matches by name, in the given order. If one function and one of the run's are then left, they match too."""
        places: dict[str, _Use] = {}
        names = [reward_name(function) for function in functions.values()]
        for (channel, function), name in zip(functions.items(), names, strict=True):
            namesakes = [use for use in self._rewards if name in use.functions]
            if len(namesakes) > names.count(name):
                # Its place in the list says nothing, as for one of two lambdas.
                found = [use for use in namesakes if not _stored_code.differ(use.stored, [function])]
            else:
                found = [use for use in self._rewards if use.channel == channel] or namesakes
            if len(found) == 1 and found[0] not in places.values():
                places[channel] = found[0]
        rest = [use for use in self._rewards if use not in places.values()]
        if len(rest) == len(functions) - len(places) == 1:
            places = {channel: places.get(channel, rest[0]) for channel in functions}
        return {use: functions[channel] for channel, use in places.items()}

    def _unmatched(self, name: str) -> ArgumentError:
        known = [use.channel if use.key == f"rewards.{use.channel}" else use.key for use in self._rewards]
        if not known:
            return ArgumentError(f"Invalid reward: {name} ({self.folder} has no Python reward to correct)")
        return ArgumentError(
            f'Invalid reward: {name} (say which of {", ".join(known)} it replaces, as in reward={{"{known[0]}": …}})'
        )

    def _update(self, use: _Use, function: Function, *, in_script: bool) -> None:
        if _stored_code.differ(use.stored, [function]):
            self._replace(use, function, in_script=in_script)
        elif in_script:
            self.in_script[use.channel] = function

    def _replace(self, use: _Use, function: Function, *, in_script: bool) -> None:
        if in_script:
            self.in_script[use.channel] = function
            pickle = Pickle.of(function, needs_symbols=True)
            self._set("reward", use.key, pickle.script_entry(self._scratch, reward_name(function), use.channel))
        else:
            self._set("reward", use.key, reward_entry(function, self._scratch) | {"process": "executors"})

    def _is_whole(self, environment: Environment, functions: Mapping[_Use, Function]) -> bool:
        stored = self._environment.functions if self._environment else []
        return len(environment.members) == len(stored) and all(use in functions for use in self._bundled)

    def _bundle(self, environment: Environment, functions: Mapping[_Use, Function]) -> None:
        if self._environment is None:
            raise ArgumentError(f"Cannot correct tools or an environment: {self.folder} has none in Python")
        if not self._is_whole(environment, functions):
            names = ", ".join(name for use in (self._environment, *self._bundled) for name in use.functions)
            raise ArgumentError(
                f"Cannot correct only some of {names}: they share their variables (pass them all, as tools,"
                " environment_factory and reward)"
            )
        code = Bundle()
        entry = {key: value for key, value in environment.entry(code).items() if key != "type"}
        members = {use: code.add(functions[use]) for use in self._bundled}
        file = code.write(self._scratch)
        self._set("environment", self._environment.key, entry | {"file": file})
        for use, name in members.items():
            self._set("reward", use.key, {"type": "trl", "file": file, "function": name})

    def _set(self, keyword: str, key: str, value: Any) -> None:
        self.overrides.append(override(keyword, key, self._sent(value)))

    def _sent(self, value: Any) -> Any:
        # The JVM's working directory does not follow os.chdir.
        if os.path.isfile(file := _file(value)):
            value = {**value, "file": os.path.abspath(file)} if isinstance(value, Mapping) else os.path.abspath(file)
        return Spelling.of(self._spark).for_recipe(plain(value), "file")


def _file(value: Any) -> str:
    """Returns the file of code that a path or a dict of keys names; empty for anything else."""
    file = value.get("file") if isinstance(value, Mapping) else value
    return str(plain(file)) if isinstance(file, str | os.PathLike) and plain(file).endswith((".py", ".zip")) else ""
