"""Converts the values that a program and its tests exchange to and from JSON.

A subclass arrives as its standard base class, without its own `__eq__`. Unlike a pickle, nothing that the other side writes
can run code here.
"""

import collections
import datetime
import decimal
import fractions
import sys
from collections.abc import Callable
from typing import Any

_Convert = Callable[[Any], Any]


def _items(mapping: dict[Any, Any]) -> list[Any]:
    return list(mapping.items())


# How to turn each type into text or a list of values, and back. A subclass precedes its base.
_FORMS: dict[type, tuple[_Convert, _Convert]] = {
    list: (list, list),
    tuple: (list, tuple),
    int: (hex, lambda text: int(text, 16)),
    collections.Counter: (_items, lambda items: collections.Counter(dict(items))),
    collections.OrderedDict: (_items, collections.OrderedDict),
    dict: (_items, dict),
    set: (list, set),
    frozenset: (list, frozenset),
    collections.deque: (list, collections.deque),
    range: (lambda value: [value.start, value.stop, value.step], lambda parts: range(*parts)),
    slice: (lambda value: [value.start, value.stop, value.step], lambda parts: slice(*parts)),
    bytes: (bytes.hex, bytes.fromhex),
    bytearray: (bytearray.hex, bytearray.fromhex),
    complex: (str, complex),
    decimal.Decimal: (str, decimal.Decimal),
    fractions.Fraction: (str, fractions.Fraction),
    datetime.datetime: (str, datetime.datetime.fromisoformat),
    datetime.date: (str, datetime.date.fromisoformat),
    datetime.time: (str, datetime.time.fromisoformat),
    datetime.timedelta: (lambda value: [value.days, value.seconds, value.microseconds], lambda parts: datetime.timedelta(*parts)),
}
_CONTAINERS = (list, dict, set, collections.deque)
_TYPES = {kind.__name__: kind for kind in (*_FORMS, str, float, bool, type(None))}
_BUILDERS: dict[str, _Convert] = {
    **{kind.__name__: build for kind, (_, build) in _FORMS.items()},
    "type": _TYPES.__getitem__,
    "namedtuple": lambda parts: collections.namedtuple(parts[0], parts[1], rename=True)(*parts[2:]),
    "ndarray": lambda parts: sys.modules["numpy"].array(parts[0], parts[1]).reshape(parts[2]),
}


def encode(value: Any, refer: _Convert) -> Any:
    """Returns a JSON value. `refer` returns the [tag, content] of an object that cannot be copied."""
    # Python refuses to print very large integers in decimal.
    if value is None or isinstance(value, str | float) or (isinstance(value, int) and value.bit_length() < 64):
        return value
    numpy = sys.modules.get("numpy")
    if numpy and isinstance(value, numpy.generic):
        return encode(value.item(), refer)
    tag, content = _parts(value) or refer(value)
    return [tag, [encode(item, refer) for item in content] if isinstance(content, list) else content]


def _parts(value: Any) -> tuple[str, Any] | None:
    if isinstance(value, tuple) and hasattr(value, "_fields"):
        return "namedtuple", [type(value).__name__, value._fields, *value]
    if _extends_container(value):
        return None
    for kind, (split, _) in _FORMS.items():
        if isinstance(value, kind):
            return kind.__name__, split(value)
    if isinstance(value, type) and _TYPES.get(value.__name__) is value:
        return "type", value.__name__
    if "numpy" in sys.modules and isinstance(value, sys.modules["numpy"].ndarray):
        return "ndarray", [value.ravel().tolist(), value.dtype.str, value.shape]
    return None


def _extends_container(value: Any) -> bool:
    """Whether a program's class adds methods to a container, as a cache does. A copy would lack them."""
    kind = type(value)
    is_own = kind.__module__.partition(".")[0] not in sys.stdlib_module_names
    return is_own and isinstance(value, _CONTAINERS) and any(not name.startswith("_") for name in vars(kind))


def contents(value: Any) -> list[Any]:
    """Returns a list with a standard copy of a container; empty for any other object."""
    return [kind(value) for kind in _CONTAINERS if isinstance(value, kind)]


def decode(value: Any, resolve: Callable[[str, Any], Any]) -> Any:
    """Reverses `encode`. `resolve` returns the object for a tag and content that `refer` gave."""
    if not isinstance(value, list):
        return value
    tag, content = value
    if isinstance(content, list):
        content = [decode(item, resolve) for item in content]
    return _BUILDERS[tag](content) if tag in _BUILDERS else resolve(tag, content)
