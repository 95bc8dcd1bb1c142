"""Detects that the user's code changes variables that outlive a call, of which each worker process has its own copy."""

from __future__ import annotations

import collections
import contextlib
import dis
import enum
import functools
import logging
import re
import sys
import sysconfig
from collections.abc import Iterable, Iterator
from pathlib import PurePath
from types import CodeType, FunctionType, MethodType, ModuleType, SimpleNamespace
from typing import Any

CONTAINERS = (list, dict, set, collections.deque, collections.defaultdict, collections.Counter, collections.OrderedDict)
CONSTANTS = (type(None), bool, bytes, range, tuple, frozenset, enum.Enum, enum.EnumMeta, PurePath, re.Pattern, logging.Logger)
WRITES = {"write", "writelines", "write_text", "write_bytes", "dump", "to_csv", "savefig"}
OWN_PATHS = {"TemporaryDirectory", "NamedTemporaryFile", "TemporaryFile", "mkdtemp", "mkstemp", "uuid4", "getpid"}

# These bound the time that a look at the variables takes.
MAX_ENTRIES = 100
MAX_VALUES = 2000
MAX_DEPTH = 20

STANDARD_LIBRARY = sysconfig.get_path("stdlib")

# A variable's name, followed by the keys that lead to a value in it.
Place = tuple[Any, ...]


def variables_of(function: FunctionType, names: Iterable[str]) -> dict[str, Any]:
    """Returns a function's global variables of the given names, and its enclosing variables."""
    values = {name: function.__globals__[name] for name in names if name in function.__globals__}
    for index, cell in enumerate(function.__closure__ or ()):
        with contextlib.suppress(ValueError):  # It has no value yet.
            values[function.__code__.co_freevars[index]] = cell.cell_contents
    return values


class Snapshot:
    """The numbers, strings and sizes of containers that functions can reach through the user's own code and objects.

    Flags, None and the objects of libraries are left out, so loading a model or filling an lru_cache changes nothing here.

    Attributes:
        tested: The names whose content the code tests, as it must for a cache or for a value that it computes on first use.
    """

    def __init__(self, functions: Iterable[Any]) -> None:
        self.values: dict[Place, Any] = {}
        self.dicts: set[Place] = set()
        self.tested: set[str] = set()
        self.names: set[str] = set()
        self.seen: set[int] = set()
        self.owners: list[tuple[str, dict[str, Any]]] = []
        for function in functions:
            self.add(("self",), function, 0)
        # Of a module, only the attributes that the code names count. Those may be functions that name more.
        for owner, attributes in self.owners:
            for name in sorted(self.names & attributes.keys()):
                self.add((f"{owner}.{name}",), attributes[name], 1)

    def add(self, place: Place, value: Any, depth: int) -> None:
        if type(value) in (int, float, str):
            self.values[place] = repr(value) if type(value) is float else value  # NaN differs from itself.
        elif id(value) not in self.seen and depth < MAX_DEPTH and len(self.values) + len(self.seen) < MAX_VALUES:
            self.seen.add(id(value))
            if type(value) in CONTAINERS:
                self.values[place] = len(value)
                if isinstance(value, dict):
                    self.dicts.add(place)
            for inner, member in self.members(place, value):
                self.add(inner, member, depth + 1)

    def members(self, place: Place, value: Any) -> list[tuple[Place, Any]]:
        kind = type(value)
        if kind in CONTAINERS:
            if len(value) > MAX_ENTRIES or not isinstance(value, (list, dict)):
                return []
            return [((*place, key), item) for key, item in list(enumerate(value) if isinstance(value, list) else value.items())]
        if kind is MethodType:
            return [(place, value.__func__), (place, value.__self__)]
        if kind is functools.partial:
            bound = [((name,), item) for name, item in value.keywords.items()]
            return [(place, value.func), *bound, *(((f"args.{index}",), item) for index, item in enumerate(value.args))]
        if kind is FunctionType:
            return self.of_function(value)
        if kind is ModuleType:
            if is_own_file(vars(value).get("__file__")):
                self.owners.append((place[0], vars(value)))
            return []
        is_class = issubclass(kind, type)
        if kind is not SimpleNamespace and not is_own_class(value if is_class else kind):
            return []
        attributes = list(vars(value).items()) if type(value).__dictoffset__ else []
        named = [((f"{place[0]}.{name}", *place[1:]), item) for name, item in attributes if is_state(name)]
        classes = value.__bases__ if is_class else [kind]
        return named + [((each.__name__,), each) for each in classes]

    def of_function(self, function: FunctionType) -> list[tuple[Place, Any]]:
        code = function.__code__
        if not is_own_file(code.co_filename):
            return [((function.__name__,), vars(function).get("__wrapped__"))]
        names, tested = uses(code)
        self.names |= names
        self.tested |= tested
        defaults = function.__defaults__ or ()
        first = code.co_argcount - len(defaults)
        values = {code.co_varnames[first + index]: value for index, value in enumerate(defaults)}
        values.update(function.__kwdefaults__ or {})
        values.update({f"{function.__name__}.{name}": value for name, value in vars(function).items()})
        values.update(variables_of(function, sorted(names)))
        return [((name,), value) for name, value in values.items()]


class Reach(Snapshot):
    """The variables and objects through which functions could pass values to other code."""

    def __init__(self, functions: Iterable[Any]) -> None:
        self.objects: set[int] = set()
        self.assigned: set[str] = set()
        super().__init__(functions)

    def writes_fixed_files(self) -> bool:
        """Returns whether the code writes files, and nothing in it gives each call a path of its own."""
        return not self.names.isdisjoint(WRITES) and self.names.isdisjoint(OWN_PATHS)

    def shares_with(self, other: Reach) -> bool:
        return bool(self.objects & other.objects or self.assigned & other.names or self.names & other.assigned)

    def members(self, place: Place, value: Any) -> list[tuple[Place, Any]]:
        kind = type(value)
        if issubclass(kind, CONSTANTS):
            return []
        members = super().members(place, value)
        if issubclass(kind, type) and is_own_class(value):
            # Naming a class, as isinstance does, shares nothing unless it may hold a counter.
            if any(isinstance(item, (int, float)) for _, item in members):
                self.objects.add(id(value))
            members.append((place, vars(value).get("__init__")))
        elif kind is not ModuleType and (not callable(value) or is_own_class(kind)):
            self.objects.add(id(value))
        if kind is FunctionType and is_own_file(value.__code__.co_filename):
            enclosing = value.__code__.co_freevars
            self.names.update(enclosing)
            for each in instructions_of(value.__code__):
                if each.opname == "STORE_GLOBAL" or (each.opname == "STORE_DEREF" and each.argval in enclosing):
                    self.assigned.add(each.argval)
        # The entries of a table would use up MAX_VALUES.
        return [(inner, item) for inner, item in members if kind not in CONTAINERS or callable(item)]


class StateWatch:
    """Tells which variables a reward function changes, apart from caches and values that it computes on first use."""

    def __init__(self) -> None:
        self.initialized: set[Place] = set()

    def changed(self, before: Snapshot, after: Snapshot) -> list[str]:
        """Returns the names of the variables that one call has changed."""
        names = set()
        # A memo may evict an entry and compute it again, so its values are compared only while it keeps its size.
        resized = {place for place in before.dicts if before.values[place] != after.values.get(place)}
        for place, value in before.values.items():
            if after.values.get(place, value) == value or place[:-1] in resized:
                continue
            is_tested = not after.tested.isdisjoint([place[0].rpartition(".")[2], *place[1:]])
            is_first = place not in self.initialized and value in (0, "", -1, "0.0")
            if is_tested and (place in before.dicts or is_first):
                self.initialized.add(place)
            else:
                names.add(place[0])
        return sorted(names)


@functools.lru_cache(maxsize=1024)
def uses(code: CodeType) -> tuple[frozenset[str], frozenset[str]]:
    """Returns the names that code uses, and those of them, or the string keys, whose content it looks up or branches on."""
    instructions = [each for each in instructions_of(code) if each.opname not in ("EXTENDED_ARG", "PRECALL", "TO_BOOL")]
    names = {each.argval for each in instructions if each.opcode in dis.hasname}
    tested: set[str] = set()
    for index, each in enumerate(instructions):
        following = instructions[index + 1 : index + 5]
        if not each.opname.startswith("LOAD_") or not following:
            continue
        looks_up = following[0].opname == "CONTAINS_OP" or following[0].argval in ("get", "setdefault")
        if looks_up or "KeyError" in names or any("_IF_" in later.opname for later in following):
            # Python 3.13 loads two local variables in one instruction.
            loaded = each.argval if isinstance(each.argval, tuple) else [each.argval]
            tested.update(name for name in loaded if isinstance(name, str))
    return frozenset(names), frozenset(tested)


def instructions_of(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from instructions_of(constant)


def is_state(attribute: Any) -> bool:
    return isinstance(attribute, str) and (attribute == "__call__" or not attribute.startswith("__"))


def is_own_file(file: str | None) -> bool:
    return file is not None and "-packages" not in file and not file.startswith((STANDARD_LIBRARY, "<frozen", "<waggle_worker"))


def is_own_class(kind: type) -> bool:
    """A class that was pickled by value names a module that this process need not have."""
    module = sys.modules.get(str(kind.__module__))
    return module is None or kind.__module__ == "__main__" or is_own_file(getattr(module, "__file__", None))
