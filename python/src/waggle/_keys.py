"""Writes Python values as a recipe's."""

from __future__ import annotations

import json
from collections.abc import Collection
from typing import Any

from waggle._params import ArgumentError


def kebab(value: Any, maps: Collection[str], parent: str = "") -> Any:
    """Spells recipe keys with dashes. The names in maps, such as columns and rewards, are the user's and stay."""
    if isinstance(value, list):
        return [kebab(item, maps) for item in value]
    if not isinstance(value, dict):
        return value
    if parent in maps:
        return {name: kebab(item, maps) for name, item in value.items()}
    keys = {str(key).replace("_", "-"): item for key, item in value.items()}
    return {key: kebab(item, maps, key) for key, item in keys.items()}


def as_json(keyword: str, value: Any) -> str:
    try:
        return json.dumps(value)
    except TypeError:
        raise ArgumentError(f"Invalid {keyword}: {value!r} (must consist of numbers, strings, lists and dicts)") from None
