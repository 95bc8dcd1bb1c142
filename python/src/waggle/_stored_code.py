"""Compares the reward functions, tools and environments that a run stored with those of the script."""

from __future__ import annotations

import io
import json
import zipfile
from collections.abc import Callable, Container, Iterable
from typing import Any, cast

from pyspark.sql import SparkSession

from waggle import _rewards
from waggle._fingerprints import OWN, Fingerprint, fingerprint, look_up
from waggle._functions import fingerprints, is_stored
from waggle._migration import code_manifest
from waggle._transfer import read
from waggle._transport import call
from waggle._warnings import RunWarning, warn

# For a function's part and a hash that a training in this process left it with, the hashes that it had before.
_EARLIER: dict[tuple[str, str, str], set[str]] = {}


class Stored(Fingerprint):
    """A function of a run.

    Attributes:
        channel: Its reward channel if it runs in the script; otherwise empty.
        needs_trainer: Whether it uses a trainer of waggle.trl, or its model.
    """

    channel: str
    needs_trainer: bool


def stored(spark: SparkSession, run: str) -> list[Stored]:
    """Returns the fingerprints of a run's pickled code. Nothing is unpickled."""
    return [one for path in call(spark, "runs.code", run) for one in recorded(spark, path)]


def recorded(spark: SparkSession, archive: str) -> list[Stored]:
    """Returns the fingerprints in one of a run's archives."""
    try:
        manifest = json.loads(zipfile.ZipFile(io.BytesIO(read(spark, archive))).read("manifest.json"))
    except (zipfile.BadZipFile, KeyError):
        return []  # The run reports the damage when it reads the archive.
    placement = {"channel": manifest.get("channel", ""), "needs_trainer": manifest.get("needs_trainer", False)}
    return [cast(Stored, one | placement) for one in code_manifest(manifest)["fingerprints"]]


def given(rewards: Any, tools: Any, environment_factory: Any) -> list[Fingerprint]:
    """Returns the fingerprints of the functions and classes among a trainer's arguments."""
    functions = [*_rewards.functions(rewards).values(), *_rewards.functions(tools).values()]
    has_factory = environment_factory is not None and not is_stored(environment_factory)
    return fingerprints([*functions, environment_factory] if has_factory else functions)


def redefined(earlier: Iterable[Fingerprint]) -> list[Fingerprint]:
    """Returns the fingerprints of what the script has now defined under the same names."""
    return [fingerprint(one["name"], found) for one in earlier if (found := look_up(one["place"])) is not None]


def in_script(earlier: Iterable[Stored]) -> dict[str, Callable[..., Any]]:
    """Returns, by channel, what the script has now defined for the functions that ran in it and need no trainer."""
    found = {one["channel"]: look_up(one["place"]) for one in earlier if one["channel"] and not one["needs_trainer"]}
    return {channel: function for channel, function in found.items() if callable(function)}


def accept_state(before: Iterable[Fingerprint], after: Iterable[Fingerprint]) -> None:
    """Records what a training did to the variables of the script's functions, such as filling a list. That is no edit."""
    for earlier, now in zip(before, after, strict=True):
        for part, digest in now["parts"].items():
            if (first := earlier["parts"].get(part, digest)) != digest:
                _EARLIER.setdefault((now["name"], part, digest), set()).update(_versions(now["name"], part, first))


def _versions(function: str, part: str, digest: str) -> set[str]:
    return {digest, *_EARLIER.get((function, part, digest), ())}


def warn_of_changes(
    run: str, earlier: list[Stored], now: Iterable[Fingerprint], remedy: str, *, adopted: Container[str] | None = None
) -> None:
    """Warns of each function that differs from all stored ones of its name.

    Args:
        remedy: How to train with new code that resuming ignores.
        adopted: The names of the functions whose new code is used; by default those that ran in the script.
    """
    for function in now:
        namesakes = [one for one in earlier if one["name"] == function["name"]]
        changes = [_changed_parts(one, function) for one in namesakes]
        if changes and all(changes):
            used = [name for name in min(changes, key=len) if name != OWN]
            where = f" (it uses {', '.join(used)}, which changed)" if used else ""
            changed = f"{function['name']} has changed since {run} started{where}"
            is_in_script = any(one["channel"] for one in namesakes)
            is_used = is_in_script if adopted is None else function["name"] in adopted
            if is_used:
                resuming = "It runs in the script, so resuming" if is_in_script else "Resuming"
                warn(RunWarning("changed-code-used", f"{changed}. {resuming} continues with the new code"))
            else:
                ignored = f"{changed}. Resuming continues with the stored code (to use the new code, {remedy})"
                warn(RunWarning("changed-code-ignored", ignored))


def differ(earlier: list[Stored], members: Iterable[Any]) -> bool:
    """Returns whether any function or class differs from all stored ones of its name."""
    return any(all(_changed_parts(one, now) for one in earlier if one["name"] == now["name"]) for now in fingerprints(members))


def _changed_parts(earlier: Fingerprint, now: Fingerprint) -> list[str]:
    """A variable that the script has not assigned yet is no change."""
    parts = now["parts"].items()
    return sorted(
        part for part, digest in parts if earlier["parts"].get(part, digest) not in _versions(now["name"], part, digest)
    )
