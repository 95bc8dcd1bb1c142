"""Gives a plain reward function the typed value of a column that has a role, such as the answer.

Nothing in a signature tells `int(reply) == answer` from `reply == answer`, so these values also serve as their text.
"""

from __future__ import annotations

import dataclasses
import json
import operator
import sys
from collections.abc import Callable
from typing import Any

from waggle_worker.errors import UsageError

_AMBIGUOUS = "its rewards depend on whether the column '{}' is its value {} or that value's text"


@dataclasses.dataclass
class Reading:
    """What the scalars of one call mean where text and value differ, and the instructions that have used them.

    Attributes:
        stand_in: Another text for the scalars that are 0 or false.
        tested: The name and text of such a scalar whose truth was asked.
        read: Where such a scalar was used in another way.
        matched: Where a scalar equalled something that has its hash.
    """

    hashes_value: bool = False
    zero_is_false: bool = False
    stand_in: str | None = None
    tested: tuple[str, str] | None = None
    read: set[Any] = dataclasses.field(default_factory=set)
    hashed: dict[Any, tuple[str, str]] = dataclasses.field(default_factory=dict)
    matched: set[Any] = dataclasses.field(default_factory=set)


def _place() -> Any:
    """Returns the instruction outside this module that is using a scalar."""
    frame: Any = sys._getframe(1)
    while frame.f_globals is globals():
        frame = frame.f_back
    return frame.f_code, frame.f_lasti


class Scalar(str):
    """A number or a boolean: its text beside a string, and its value beside anything else."""

    _value: Any
    _origin: tuple[str, str]
    _reading: Reading
    __array_ufunc__ = None  # NumPy's numbers then leave operators to this class.

    def _note_read(self) -> None:
        if not self._value:
            self._reading.read.add(_place())

    def __getattribute__(self, name: str) -> Any:
        if not name.startswith("_"):
            self._note_read()
        return super().__getattribute__(name)

    def __str__(self) -> str:
        self._note_read()
        return super().__str__()

    def __eq__(self, other: object) -> Any:
        is_equal = _binary(operator.eq)(self, other)
        if is_equal is True and not isinstance(other, Scalar) and isinstance(other, str) != self._reading.hashes_value:
            self._reading.matched.add(_place())
        return is_equal

    def __hash__(self) -> int:
        self._note_read()
        self._reading.hashed[_place()] = self._origin
        return hash(self._value) if self._reading.hashes_value else super().__hash__()

    def __bool__(self) -> bool:
        if not self._value:
            self._reading.tested = self._origin
        return bool(self._value) or not self._reading.zero_is_false

    def __reduce__(self) -> tuple[Any, ...]:
        return str, (str(self),)  # Other processes lack this module.


def _value(scalar: Scalar) -> Any:
    scalar._note_read()
    return scalar._value


def _binary(apply: Callable[[Any, Any], Any]) -> Callable[[Scalar, Any], Any]:
    def method(self: Scalar, other: Any) -> Any:
        if isinstance(other, Scalar):
            return apply(_value(self), _value(other))
        return apply(str(self) if isinstance(other, str) else _value(self), other)

    return method


def _reflected(apply: Callable[[Any, Any], Any]) -> Callable[[Any, Any], Any]:
    return lambda self, other: apply(other, self)


def _unary(apply: Callable[..., Any]) -> Callable[..., Any]:
    return lambda self, *arguments: apply(_value(self), *arguments)


for _name in ("ne", "lt", "le", "gt", "ge"):
    setattr(Scalar, f"__{_name}__", _binary(getattr(operator, _name)))
for _name in ("add", "sub", "mul", "truediv", "floordiv", "mod", "pow"):
    setattr(Scalar, f"__{_name}__", _binary(getattr(operator, _name)))
    setattr(Scalar, f"__r{_name}__", _binary(_reflected(getattr(operator, _name))))
for _apply in (int, float, abs, round, operator.neg, operator.index):
    setattr(Scalar, f"__{_apply.__name__}__", _unary(_apply))


@dataclasses.dataclass
class _Trial:
    """The scores of a call under one reading, or its failure."""

    reading: Reading
    response: dict[str, Any]
    failure: Exception | None = None

    @property
    def scores(self) -> Any:
        return self.response.get("scores")


def settled(call: Callable[[Reading], dict[str, Any]]) -> dict[str, Any]:
    """Returns the response of a call, under the reading of its scalars that the function means.

    A scalar has only one hash and one truth value, so a function that asks for either may be called with both meanings.
    """

    def tried(**meaning: Any) -> _Trial:
        reading = Reading(**meaning)
        try:
            return _Trial(reading, call(reading))
        except Exception as failure:
            return _Trial(reading, {}, failure)

    trial = tried()
    if trial.reading.hashed.keys() - trial.reading.matched:
        trial = _by_lookups(trial, tried(hashes_value=True))
    if trial.reading.tested:
        trial = _by_truth(trial, lambda **meaning: tried(hashes_value=trial.reading.hashes_value, **meaning))
    if trial.failure:
        raise trial.failure
    return trial.response


def _by_lookups(text: _Trial, value: _Trial) -> _Trial:
    """Chooses the hash with which the function's sets and dicts find the scalar."""
    found, lost = value.reading.matched - text.reading.matched, text.reading.matched - value.reading.matched
    if value.failure or not found:
        return text
    if text.failure or not lost or value.reading.hashed.keys() <= value.reading.matched:
        return value
    if text.scores != value.scores and (places := found & value.reading.hashed.keys()):
        origin = value.reading.hashed[places.pop()]
        raise UsageError(_AMBIGUOUS.format(*origin) + " (it is looked up as both; convert it with int() or str())")
    return text


def _by_truth(text: _Trial, tried: Callable[..., _Trial]) -> _Trial:
    """Makes 0 false, unless the function asks whether there is an answer before it compares with it."""
    value = tried(zero_is_false=True)
    if value.failure or text.scores == value.scores:
        return text
    if text.failure:
        return value
    # `answer in reply` calls no method of the answer, but its result changes with a text that is in all replies or in none.
    if text.reading.read <= value.reading.read and (
        value.reading.read or all(tried(stand_in=other).scores == text.scores for other in ("", "\0"))
    ):
        return value
    # Without an answer, a function pays all completions alike, or withholds a part of the reward.
    if len(set(value.scores)) == 1 or all(one <= max(other, 0) for one, other in zip(value.scores, text.scores, strict=True)):
        return text
    advice = " (test it with `is not None` or `!= 0`, instead of for truth)"
    raise UsageError(_AMBIGUOUS.format(*text.reading.tested or ()) + advice)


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


def typed(name: str, text: Any, sources: list[Any], reading: Reading, report: Callable[[], None] | None) -> Any:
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
        scalar = Scalar(text if value or reading.stand_in is None else reading.stand_in)
        scalar._value, scalar._origin, scalar._reading = value, (name, text), reading
        return scalar
    if report and isinstance(value, (list, dict)):
        container = List(value) if isinstance(value, list) else Dict(value)
        container.text, container.report = text, report
        return container
    return text


def with_types(
    keywords: dict[str, Any], request: dict[str, Any], reading: Reading, report: Callable[[], None] | None
) -> dict[str, Any]:
    """Returns a call's arguments, in which a role that is named like its column has that column's type."""
    row = json.loads(request["row"]).get("values", {})

    def column(name: str) -> list[Any]:
        sources = [*request["typed"].get(name, [])[:1], *([row[name]] if name in row else [])]
        return [typed(name, text, sources, reading, report) for text in keywords[name]]

    roles = (keywords.keys() & request["text"].keys()) - {"prompts", "completions", "outputs"}
    return {**keywords, **{name: column(name) for name in roles}}
