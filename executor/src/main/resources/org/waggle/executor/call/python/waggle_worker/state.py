"""Tells from the bytecode of tools and environments whether one episode may leave something for the next."""

from __future__ import annotations

import dis
import itertools
from collections.abc import Iterable, Iterator
from types import CodeType, FunctionType, SimpleNamespace
from typing import Any

from waggle_worker.variables import CONSTANTS, CONTAINERS, Place, Reach, instructions_of, is_own_class, is_own_file

CHANGES = {"add", "append", "appendleft", "clear", "commit", "discard", "extend", "insert", "pop", "popitem", "popleft"}
CHANGES |= {"remove", "setdefault", "update"}


class State(Reach):
    """The data that code can reach, and the ways in which it changes any. A false alarm costs only speed."""

    def __init__(self, members: Iterable[Any]) -> None:
        self.has_collection = self.has_object = False
        self.changed: set[str] = set()
        super().__init__(members)

    def may_change(self) -> bool:
        """An environment's `self` lasts for one episode, unlike that of an object which exists already."""
        return bool(self.assigned or (self.has_object and self.changed) or (self.has_collection and self.changed - {"self"}))

    def members(self, place: Place, value: Any) -> list[tuple[Place, Any]]:
        kind = type(value)
        if kind is FunctionType and is_own_file(value.__code__.co_filename):
            self.changed.update(changed_by(value.__code__))
        self.has_collection |= kind in CONTAINERS or hasattr(kind, "commit")
        self.has_object |= kind is SimpleNamespace or (is_own_class(kind) and not issubclass(kind, (type, *CONSTANTS)))
        return super().members(place, value)


def changed_by(code: CodeType) -> Iterator[str]:
    """Yields the variables whose attributes or items the code changes, except collections that it has just made.

    An unknown one has an empty name.
    """
    instructions = list(instructions_of(code))
    made = {
        names(store)[0]
        for build, store in itertools.pairwise(instructions)
        if build.opname.startswith("BUILD_") and "STORE_FAST" in store.opname
    }
    owner = ""
    for each in instructions:
        is_attribute = each.opname in ("LOAD_ATTR", "LOAD_METHOD")
        if each.opname in ("STORE_SUBSCR", "DELETE_SUBSCR"):
            yield ""
        elif each.opname == "STORE_ATTR" and code.co_varnames[:1] == ("self",) and not owner:
            yield "self"
        elif (each.opname == "STORE_ATTR" or (is_attribute and each.argval in CHANGES)) and owner not in made:
            yield owner
        if "LOAD_FAST" in each.opname:
            owner = names(each)[-1]
        elif not is_attribute and each.opname not in ("COPY", "DUP_TOP"):
            owner = ""


def names(instruction: dis.Instruction) -> tuple[str, ...]:
    """Python 3.13 stores or loads two local variables in one instruction."""
    return instruction.argval if isinstance(instruction.argval, tuple) else (instruction.argval,)
