"""Gives a plain reward function the typed value of a column that has a role, such as the answer.

Nothing in a signature tells `int(reply) == answer` from `reply == answer`, so these values also serve as their text.
"""

from __future__ import annotations

import json
import operator
import sys
from collections.abc import Callable
from typing import Any


class Scalar(str):
    """A number or a boolean: its text beside a string, and its value beside anything else."""

    value: Any
    __array_ufunc__ = None  # NumPy's numbers then leave operators to this class.

    def __hash__(self) -> int:
        return super().__hash__()

    def __bool__(self) -> bool:
        return bool(self.value)

    def __reduce__(self) -> tuple[Any, ...]:
        return str, (str(self),)  # Other processes lack this module.


def _binary(apply: Callable[[Any, Any], Any]) -> Callable[[Scalar, Any], Any]:
    def method(self: Scalar, other: Any) -> Any:
        if isinstance(other, Scalar):
            return apply(self.value, other.value)
        return apply(str(self) if isinstance(other, str) else self.value, other)

    return method


def _reflected(apply: Callable[[Any, Any], Any]) -> Callable[[Any, Any], Any]:
    return lambda self, other: apply(other, self)


def _unary(apply: Callable[..., Any]) -> Callable[..., Any]:
    return lambda self, *arguments: apply(self.value, *arguments)


for _name in ("eq", "ne", "lt", "le", "gt", "ge"):
    setattr(Scalar, f"__{_name}__", _binary(getattr(operator, _name)))
for _name in ("add", "sub", "mul", "truediv", "floordiv", "mod", "pow"):
    setattr(Scalar, f"__{_name}__", _binary(getattr(operator, _name)))
    setattr(Scalar, f"__r{_name}__", _binary(_reflected(getattr(operator, _name))))
for _apply in (int, float, abs, round, operator.neg, operator.index):
    setattr(Scalar, f"__{_apply.__name__}__", _unary(_apply))


class Container:
    """A list or a dict that reports when a function takes it for JSON text, since the function may catch the exception."""

    text: str
    report: Callable[[], None]

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        # json.loads and ast.literal_eval first ask whether their argument is a string.
        if sys._getframe(1).f_code.co_name in ("loads", "literal_eval"):
            self.report()
        return type(self)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or not hasattr(str, name):
            raise AttributeError(f"'{type(self).__name__.lower()}' object has no attribute '{name}'")
        return getattr(self.text, name)

    def __eq__(self, other: object) -> bool:
        return self.text == other if isinstance(other, str) else super().__eq__(other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = None  # type: ignore[assignment]

    def __str__(self) -> str:
        return self.text

    def __reduce__(self) -> tuple[Any, ...]:
        return (list, (list(self),)) if isinstance(self, list) else (dict, (dict(self),))


class List(Container, list[Any]):
    pass


class Dict(Container, dict[str, Any]):
    pass


def typed(text: Any, sources: list[Any], report: Callable[[], None] | None) -> Any:
    """Returns a role's text as the source value that it spells, or unchanged if it was extracted or is another column's.

    Without `report`, lists and dicts stay text.
    """
    if not isinstance(text, str) or all(isinstance(source, str) for source in sources):
        return text
    try:
        value = json.loads(text)
    except ValueError:
        return text
    if value not in sources:
        return text
    if isinstance(value, (int, float)):
        scalar = Scalar(text)
        scalar.value = value
        return scalar
    if report and isinstance(value, (list, dict)):
        container = List(value) if isinstance(value, list) else Dict(value)
        container.text, container.report = text, report
        return container
    return text


def with_types(keywords: dict[str, Any], request: dict[str, Any], report: Callable[[], None] | None) -> dict[str, Any]:
    """Returns a call's arguments, in which a role that is named like its column has that column's type."""
    row = json.loads(request["row"]).get("values", {})

    def column(name: str) -> list[Any]:
        sources = [*request["typed"].get(name, [])[:1], *([row[name]] if name in row else [])]
        return [typed(text, sources, report) for text in keywords[name]]

    roles = (keywords.keys() & request["text"].keys()) - {"prompts", "completions", "outputs"}
    return {**keywords, **{name: column(name) for name in roles}}
