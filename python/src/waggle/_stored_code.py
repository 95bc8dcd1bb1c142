"""Compares the reward functions, tools and environments that a run stored with those of the script."""

from __future__ import annotations

import io
import json
import zipfile
from collections.abc import Iterable
from typing import Any

from pyspark.sql import SparkSession

from waggle._fingerprints import OWN, Fingerprint, fingerprint, look_up
from waggle._functions import fingerprints, is_stored
from waggle._jvm import hadoop_settings, java, translated
from waggle._warnings import Kind, warn


def stored(spark: SparkSession, run: str) -> list[Fingerprint]:
    """Returns the fingerprints of a run's pickled code. Earlier releases recorded none. Nothing is unpickled."""
    waggle = java(spark).org.waggle
    storage = waggle.common.storage.Storage(hadoop_settings(spark))
    with translated():
        folder = waggle.common.checkpoint.RunFolder(storage.qualified(run))
        # Only the recipe makes a folder a run.
        paths = [status.getPath() for status in storage.list(folder.code())] if storage.exists(folder.recipe()) else []
        archives = [storage.read(path) for path in paths if path.getName().endswith(".zip")]
    return [one for archive in archives for one in _recorded(archive)]


def _recorded(archive: bytes) -> list[Fingerprint]:
    try:
        return list(json.loads(zipfile.ZipFile(io.BytesIO(archive)).read("manifest.json")).get("fingerprints", []))
    except (zipfile.BadZipFile, KeyError):
        return []  # The run reports the damage when it reads the archive.


def given(rewards: Any, tools: Any, environment_factory: Any) -> list[Fingerprint]:
    """Returns the fingerprints of the functions and classes among a trainer's arguments."""
    listed = [one for value in (rewards, tools) for one in (value if isinstance(value, list | tuple) else [value])]
    functions = [one for one in listed if callable(one) and not hasattr(one, "save_pretrained")]
    has_factory = environment_factory is not None and not is_stored(environment_factory)
    return fingerprints([*functions, environment_factory] if has_factory else functions)


def redefined(earlier: Iterable[Fingerprint]) -> list[Fingerprint]:
    """Returns the fingerprints of what the script has now defined under the same names."""
    return [fingerprint(one["name"], found) for one in earlier if (found := look_up(one["place"])) is not None]


def warn_of_changes(run: str, earlier: list[Fingerprint], now: Iterable[Fingerprint], remedy: str) -> None:
    """Warns of each function that differs from all stored ones of its name."""
    for function in now:
        changes = [_changed_parts(one, function) for one in earlier if one["name"] == function["name"]]
        if changes and all(changes):
            used = [name for name in min(changes, key=len) if name != OWN]
            where = f" (it uses {', '.join(used)}, which changed)" if used else ""
            warn(
                Kind.CHANGED_CODE_IGNORED.of(
                    f"{function['name']} has changed since {run} started{where}. Resuming continues with the stored code"
                    f" (to use the new code, {remedy})"
                )
            )


def _changed_parts(earlier: Fingerprint, now: Fingerprint) -> list[str]:
    """A variable that the script has not assigned yet is no change."""
    return sorted(name for name, digest in now["parts"].items() if earlier["parts"].get(name, digest) != digest)
