"""Carries the lists that tools return to reward functions, as JSON. Unlike a pickle, it is safe to read from a stored run."""

from __future__ import annotations

import base64
import datetime
import decimal
import json
import math
from collections.abc import Callable, Mapping, Sequence
from types import SimpleNamespace
from typing import Any

MAX_DEPTH = 32
# Values and characters of one list.
MAX_SIZE = 1 << 20
# The JVM's parser refuses a string of 20 million characters.
MAX_JSON_CHARACTERS = 1 << 24
# A datetime is also a date, so it comes first.
TEXTS: dict[type, Callable[[str], Any]] = {
    datetime.datetime: datetime.datetime.fromisoformat,
    datetime.date: datetime.date.fromisoformat,
    datetime.time: datetime.time.fromisoformat,
    decimal.Decimal: decimal.Decimal,
}


class Described(SimpleNamespace):
    """Stands for an object of any other class, with its public attributes and its repr."""

    def __repr__(self) -> str:
        return str(self._repr)


DECODERS: dict[str, Callable[[Any], Any]] = {
    **{kind.__name__: parse for kind, parse in TEXTS.items()},
    "fold": lambda time: decoded(time).replace(fold=1),
    "int": int,
    "float": float,
    "bytes": base64.b64decode,
    "tuple": lambda items: tuple(decoded(items)),
    "set": lambda items: set(decoded(items)),
    "dict": lambda items: dict(decoded(items)),
    "object": lambda attributes: Described(**decoded(attributes)),
}


class TooLargeError(Exception):
    """A list exceeds MAX_SIZE."""


def as_json(value: list[Any]) -> str:
    """Returns the encoded list; empty if it is too large, which its repr need not show."""
    try:
        text = json.dumps(Encoder().encoded(value, MAX_DEPTH))
    except TooLargeError:
        return ""
    return text if len(text) <= MAX_JSON_CHARACTERS else ""


class Encoder:
    """Encodes one list, and gives up as soon as it is too large."""

    def __init__(self) -> None:
        self.left = MAX_SIZE

    def encoded(self, value: Any, depth: int) -> Any:
        """Returns a JSON value, in which an object has one key: the name of a type."""
        self.left -= max(1, len(value)) if isinstance(value, (str, bytes, bytearray)) else 1
        if self.left < 0:
            raise TooLargeError
        if value is None or isinstance(value, (bool, str)):
            return value
        if isinstance(value, (int, float)):
            return {"int": str(int(value))} if isinstance(value, int) else {"float": repr(float(value))}
        if isinstance(value, (bytes, bytearray)):
            return {"bytes": base64.b64encode(value).decode()}
        for kind in TEXTS:
            if isinstance(value, kind):
                text = {kind.__name__: str(value)}
                # The text does not say which pass through a repeated hour is meant.
                return {"fold": text} if getattr(value, "fold", 0) else text
        if depth == 0:
            return repr(value)
        if isinstance(value, Mapping):
            return {"dict": [self.encoded([key, item], depth) for key, item in value.items()]} if depth > 1 else repr(value)
        if isinstance(value, (Sequence, set, frozenset)):
            items = [self.encoded(item, depth - 1) for item in value]
            return items if isinstance(value, list) else {"tuple" if isinstance(value, Sequence) else "set": items}
        if hasattr(value, "tolist"):
            if math.prod(getattr(value, "shape", ())) > self.left:
                raise TooLargeError
            return self.encoded(value.tolist(), depth - 1)
        # Objects may refer to each other, so only a few levels are followed.
        attributes = {name: item for name, item in getattr(value, "__dict__", {}).items() if not name.startswith("_")}
        return {"object": self.encoded({**attributes, "_repr": repr(value)}, depth // 4 + 1)} if depth > 3 else repr(value)


def decoded(value: Any) -> Any:
    if isinstance(value, dict):
        ((kind, content),) = value.items()
        return DECODERS[kind](content)
    return [decoded(item) for item in value] if isinstance(value, list) else value
