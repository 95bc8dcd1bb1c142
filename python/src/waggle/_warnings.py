"""The warnings of this package: how they are shown, and how they are collected for the run that they concern."""

from __future__ import annotations

import sys
import warnings
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from types import FrameType
from typing import Any

from waggle._console import uncaptured

# Frames of these packages are never the user's line.
_LIBRARIES = {"waggle", "pyspark", *sys.stdlib_module_names}


class RunWarning(UserWarning):
    """A warning, as Python raises it and as a run stores it.

    Attributes:
        name: The stable name of its cause, as the JVM's WarningKind and the troubleshooting page list it.
        message: What happened, and what to do.
        step: The step that it is about, or 0 if it is about the run as a whole.
    """

    def __init__(self, name: str, message: str, step: int = 0) -> None:
        super().__init__(name, message, step)
        self.name, self.message, self.step = name, message, step

    def __str__(self) -> str:
        return self.message

    def __eq__(self, other: object) -> bool:
        return isinstance(other, RunWarning) and self.args == other.args

    def __hash__(self) -> int:
        return hash(self.args)


def from_json(stored: Iterable[dict[str, Any]]) -> list[RunWarning]:
    """Converts the JVM's records of the same name."""
    return [RunWarning(one["name"], one["message"], one["step"]) for one in stored]


@dataclass
class Collector:
    """Holds the warnings of one piece of work, such as a training.

    Attributes:
        shown: What the user has seen already, perhaps in earlier work of the same trainer.
        run: Receives each new warning while a run is under way.
    """

    shown: set[RunWarning] = field(default_factory=set)
    raised: list[RunWarning] = field(default_factory=list)
    run: Callable[[RunWarning], None] | None = None

    def add(self, warning: RunWarning) -> None:
        """Records a warning without showing it."""
        if warning not in self.raised:
            self.raised.append(warning)
            if self.run:
                self.run(warning)

    @contextmanager
    def forwarding(self, run: Callable[[RunWarning], None]) -> Iterator[None]:
        """Gives a run the warnings that are raised until the block ends."""
        self.run = run
        try:
            yield
        finally:
            self.run = None


_COLLECTOR: ContextVar[Collector | None] = ContextVar("collector", default=None)


def current() -> Collector:
    """Returns the collector of the work that this thread is doing, or else a new one."""
    return _COLLECTOR.get() or Collector()


@contextmanager
def collected(collector: Collector) -> Iterator[Collector]:
    """Gives the collector all warnings that this thread raises in the block."""
    token = _COLLECTOR.set(collector)
    try:
        yield collector
    finally:
        _COLLECTOR.reset(token)


def warn(warning: RunWarning) -> None:
    """Raises a warning through Python's `warnings`, at the line of the user's code that led to it."""
    _report(warning, _raise_at_users_line)


def hint(warning: RunWarning) -> None:
    """Prints a warning as a run prints its own."""
    _report(warning, lambda shown: print(f"hint: {shown}"))


def _report(warning: RunWarning, show: Callable[[RunWarning], None]) -> None:
    collector = current()
    if warning not in collector.shown:
        with uncaptured():
            show(warning)
        collector.shown.add(warning)
    collector.add(warning)


def _raise_at_users_line(warning: RunWarning) -> None:
    frame: FrameType = sys._getframe()
    level = 1
    while frame.f_back and str(frame.f_globals.get("__name__")).partition(".")[0] in _LIBRARIES:
        frame, level = frame.f_back, level + 1
    warnings.warn(warning, stacklevel=level)
