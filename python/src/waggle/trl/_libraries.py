"""The installed releases of transformers, PEFT and TRL, which are found without importing them."""

from __future__ import annotations

import functools
import re
from importlib import metadata


@functools.cache
def version(package: str) -> str | None:
    """Returns the installed release of a package, such as "4.55.4"; None if there is none."""
    try:
        return metadata.version(package)
    except metadata.PackageNotFoundError:
        return None


def is_older(package: str, release: str) -> bool:
    """Returns whether a package is installed in a release before one such as "4.45" or "5.5.4"."""
    installed = version(package)
    return installed is not None and _numbers(installed) < _numbers(release)


def _numbers(release: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", release)[:3]]
