"""Calls an objective function for PythonBlackBox.java."""

from __future__ import annotations

import zlib
from collections.abc import Callable
from typing import Any

from waggle_worker.errors import UsageError
from waggle_worker.randomness import seeded


def call(function: Callable[[list[float], int], Any], request: dict[str, Any]) -> dict[str, Any]:
    if not request:  # It only checks that the function loads.
        return {}
    x, task = request["x"], request["task"]
    with seeded(zlib.crc32(repr((x, task)).encode())):
        value = function(x, task)
    if not hasattr(value, "__float__"):
        raise UsageError(f"it returned {value!r:.80}, but must return a number")
    return {"value": float(value)}
