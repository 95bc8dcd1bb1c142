"""Turns an eval_dataset, which may be a dict of datasets, into a recipe's task.held-out."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from waggle._params import ArgumentError


def set_names(datasets: Any) -> dict[str, str]:
    """Returns the names that a dict's datasets have in a recipe, by their keys as text; empty for a single dataset.

    Raises:
        ArgumentError: If the dict is empty, or two keys would get the same name.
    """
    if not isinstance(datasets, Mapping):
        return {}
    names = {
        str(key): re.sub(r"[^A-Za-z0-9_-]+", "_", str(key)).lstrip("_-") or str(place) for place, key in enumerate(datasets, 1)
    }
    if not names or len(set(names.values())) < len(datasets):
        raise ArgumentError(
            f"Invalid eval_dataset: a dict with the keys {list(datasets)} (must have keys that differ in letters or digits)"
        )
    return names


def each(datasets: Any, convert: Callable[[Any], Any]) -> Any:
    """Converts a dataset, or each one of a dict."""
    return {key: convert(one) for key, one in datasets.items()} if isinstance(datasets, Mapping) else convert(datasets)


def held_out_keys(datasets: Any, keys: Callable[[Any], dict[str, Any]]) -> dict[str, Any]:
    """Returns the value of task.held-out, given a function that returns it for one dataset."""
    if names := set_names(datasets):
        return {"type": "named", "sets": {names[str(key)]: keys(one) for key, one in datasets.items()}}
    return keys(datasets)
