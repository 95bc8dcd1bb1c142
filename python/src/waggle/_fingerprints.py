"""Fingerprints of the user's functions, which tell whether a run has stored the same code.

A pickle cannot tell that: it holds file names and line numbers, and orders sets differently in each process.
"""

from __future__ import annotations

import argparse
import dataclasses
import dis
import enum
import functools
import hashlib
import inspect
import itertools
import re
import sys
import sysconfig
from collections import deque
from collections.abc import Callable, Iterator, MutableMapping, MutableSequence, MutableSet, Sequence
from pathlib import Path, PurePath
from types import CodeType, FunctionType, MethodType, ModuleType, SimpleNamespace
from typing import Any, TypedDict

_STANDARD_LIBRARY = Path(sysconfig.get_path("stdlib"))
_PLAIN = (type(None), int, float, complex, str, bytes, range, slice, enum.Enum, PurePath)
_CHANGES = {
    "add",
    "append",
    "appendleft",
    "clear",
    "extend",
    "insert",
    "next",
    "pop",
    "popleft",
    "remove",
    "setdefault",
    "update",
}
_MAX_DEPTH = 100
# The key of a function's own part. The others are the variables that it uses.
OWN = ""


class Fingerprint(TypedDict):
    """A function, class or callable object, as the manifest of its pickle records it.

    Attributes:
        place: The module and qualified name that it can be looked up by; empty if there are none.
        parts: A hash of its own code, and one for each global function, variable and attribute that it uses, at any depth.
        keywords: The columns that libraries' reward functions among those may read. A pickle has only the functions' names.
        arguments: The parameters of the functions that may get a row's columns, and the keys that are looked up directly in them.
    """

    name: str
    place: list[str]
    parts: dict[str, str]
    keywords: list[str]
    arguments: list[str]


def fingerprint(name: str, value: Any) -> Fingerprint:
    """Returns a fingerprint that comments, formatting and the position in a file do not change."""
    walk = _Walk()
    parts = {OWN: walk.digest(value), **walk.variables()}
    # A library's callable object is hashed by its type alone.
    walk.digest(type(value).__call__)
    place = [str(getattr(value, attribute, "")) for attribute in ("__module__", "__qualname__")]
    entry = value.func if isinstance(value, functools.partial) else value
    functions = [function for function in walk.values() if isinstance(function, FunctionType)]
    arguments = {word for function in functions if _may_get_row(function, entry) for word in _arguments(function.__code__)}
    return {
        "name": name,
        "place": place if look_up(place) is value else [],
        "parts": parts,
        "keywords": sorted(walk.keywords),
        "arguments": sorted(arguments),
    }


def _may_get_row(function: FunctionType, entry: Any) -> bool:
    is_entry = function is (entry.__func__ if isinstance(entry, MethodType) else entry)
    return is_entry or function.__name__ in ("reset", "__call__") or bool(function.__code__.co_flags & inspect.CO_VARKEYWORDS)


def _arguments(code: CodeType) -> list[str]:
    """Returns the parameters, and the keys of lookups such as kwargs["key"] and kwargs.get("key")."""
    declared = inspect.getargs(code)
    owners = [*declared.args, *filter(None, [declared.varkw])]
    steps = [step for step in _instructions(code) if step.opname != "EXTENDED_ARG" and step.argval not in ("get", "pop")]
    return declared.args + [
        key.argval
        for owner, key in itertools.pairwise(steps)
        if key.opname == "LOAD_CONST" and isinstance(key.argval, str) and (_variables(owner)[-1] or owner.argval) in owners
    ]


def mentions(function: Any, word: str) -> bool:
    """Returns whether a function, or code that it uses, has a parameter, a variable or a string of this name."""
    walk = _walked(function)
    codes = [value for value in walk.values() if isinstance(value, CodeType)]
    return word in walk.keywords or any(word in (*code.co_varnames, *code.co_consts) for code in codes)


def reach(value: Any, *, only_imported: bool = False) -> tuple[set[str], set[str], set[str]]:
    """Returns the names of the modules that code uses, of the variables and attributes that it uses, and of those it assigns.

    With `only_imported`, it uses only what its own import statements lead to.
    """
    walk = _Walk()
    walk.digest(value)
    walk.digest(type(value).__call__)
    used = set(walk.variables())
    if only_imported:
        walk, used = walk.anew(), set()
    used |= walk.follow_imports()
    code = [one for one in walk.values() if isinstance(one, FunctionType | type)]
    modules = {one.__name__ for one in walk.values() if isinstance(one, ModuleType)} | {str(one.__module__) for one in code}
    return modules, used | {one.__name__ for one in code}, walk.assigned


def shares_state(function: Any, others: Sequence[Any]) -> bool:
    """Returns whether a function uses an object that may change, or a variable that is assigned, together with other code."""
    return bool(others) and _shares(_walked(function), _walked(list(others)), _may_change)


def share_results(functions: Sequence[Any]) -> bool:
    """As `shares_state` for any two functions, but counts only the objects that are surely there to be filled."""
    walks = [*map(_walked, functions)] if len(functions) > 1 else []
    return any(_shares(one, other, _is_empty_collection) for one, other in itertools.combinations(walks, 2))


def keeps_state(function: Any, *, surely: bool = False) -> bool:
    """Returns whether a function may change a variable, an attribute or a collection that outlives its call.

    It surely does if it assigns such a variable, or changes items and holds a collection that is there to be filled.
    """
    walk = _walked(function)
    codes = [value for value in walk.values() if isinstance(value, CodeType) and "init__" not in value.co_name]
    actions = {instruction.opname for code in codes for instruction in dis.get_instructions(code)}
    changes_items = "STORE_SUBSCR" in actions or any(map(_calls_a_change, codes))
    if surely:
        return bool(walk.assigned) or (changes_items and any(map(_is_empty_collection, walk.held)))
    has_collection = any(isinstance(value, MutableSequence | MutableMapping | MutableSet | Iterator) for value in walk.held)
    return bool(walk.assigned) or "STORE_ATTR" in actions or (changes_items and has_collection)


def _calls_a_change(code: CodeType) -> bool:
    """Returns whether code calls a method such as append, except on a collection that it has just made."""
    pairs = list(itertools.pairwise(dis.get_instructions(code)))
    made = {_variables(store)[0] for build, store in pairs if build.opname.startswith("BUILD_") and "STORE_FAST" in store.opname}
    return any(
        call.opcode in dis.hasname and call.argval in _CHANGES and _variables(owner)[-1] not in made for owner, call in pairs
    )


def _variables(instruction: dis.Instruction) -> tuple[Any, ...]:
    """One instruction may store or load two local variables."""
    value = instruction.argval if "_FAST" in instruction.opname else None
    return value if isinstance(value, tuple) else (value,)


def _is_empty_collection(value: Any) -> bool:
    return isinstance(value, list | dict | set | deque) and not value


def _shares(own: _Walk, theirs: _Walk, counts: Callable[[Any], bool]) -> bool:
    objects = {id(value) for value in own.values() if counts(value)}
    is_assigned = own.loaded & theirs.assigned or own.assigned & theirs.loaded
    return bool(is_assigned) or any(id(value) in objects for value in theirs.values())


def _walked(value: Any) -> _Walk:
    walk = _Walk()
    walk.digest(value)
    walk.digest(type(value).__call__)
    walk.variables()
    return walk


def _may_change(value: Any) -> bool:
    if callable(value):
        return _is_own((value if isinstance(value, type) else type(value)).__module__)
    return not isinstance(value, tuple | frozenset | CodeType | ModuleType | re.Pattern)


def look_up(place: list[str]) -> Any:
    """Returns what is at a fingerprint's place now; None if nothing is. No module is imported."""
    if not place:
        return None
    found: Any = sys.modules.get(place[0])
    for name in place[1].split("."):
        found = getattr(found, name, None)
    return found


def is_installed(path: Path) -> bool:
    """Returns whether a file belongs to Python or to an installed package, rather than to the user."""
    return not {"site-packages", "dist-packages"}.isdisjoint(path.parts) or path.is_relative_to(_STANDARD_LIBRARY)


def _is_own(module: str) -> bool:
    file = getattr(sys.modules.get(module), "__dict__", {}).get("__file__")
    return module == "__main__" or (isinstance(file, str) and not is_installed(Path(file)) and not module.startswith("waggle."))


class _Walk:
    """Hashes the user's code and plain data. Libraries count by name, and their objects by type.

    Of modules and objects, only the attributes that the code reads count: a reward that reads args.weight has not changed
    when args.max_steps has.
    """

    def __init__(self) -> None:
        # The values are kept so that their ids are not reused.
        self._digests: dict[int, tuple[Any, str]] = {}
        self._used: list[tuple[str, Any]] = []
        self._unread: list[tuple[str, Any]] = []
        self._read: set[str] = set()
        self._depth = 0
        self.keywords: set[str] = set()
        # The names of global and enclosing variables.
        self.loaded: set[str] = set()
        self.assigned: set[str] = set()
        # The values of those variables, of attributes that are read, and of arguments that are bound in advance.
        self.held: list[Any] = []
        # The dotted names that import statements may mean. Stored fingerprints do not follow them.
        self._imports: set[str] = set()

    def anew(self) -> _Walk:
        """Returns a walk that has met nothing, and continues at this one's import statements."""
        walk = _Walk()
        walk._read, walk._imports, walk.assigned = self._read, self._imports, self.assigned
        return walk

    def follow_imports(self) -> set[str]:
        """Walks the modules that functions import, and returns the names of the variables that are used there."""
        used: set[str] = set()
        while names := self._imports:
            self._imports = set()
            self._read.update(name.rpartition(".")[2] for name in names)
            for name in filter(_is_own, names & sys.modules.keys()):
                self.digest(sys.modules[name])
            used.update(self.variables())
        return used

    def values(self) -> list[Any]:
        """Returns all that the walk has met, apart from plain values."""
        return [value for value, _ in self._digests.values()]

    def variables(self) -> dict[str, str]:
        """Hashes the global variables and attributes that the walk has met, and those that they use in turn."""
        digests: dict[str, set[str]] = {}
        while used := self._used + [(name, value) for name, value in self._unread if name in self._read]:
            self._used, self._unread = [], [(name, value) for name, value in self._unread if name not in self._read]
            for name, value in used:
                self.held.append(value)
                digests.setdefault(name, set()).add(self.digest(value))
        return {name: _hashed(sorted(found)) for name, found in digests.items()}

    def digest(self, value: Any) -> str:
        if isinstance(value, _PLAIN):
            # Python limits the decimal digits of an integer.
            return _hashed([hex(value) if type(value) is int else repr(value)])
        if id(value) not in self._digests and self._depth < _MAX_DEPTH:
            self._digests[id(value)] = value, "cycle"
            self._depth += 1
            self._digests[id(value)] = value, _hashed(self._members(value))
            self._depth -= 1
        return self._digests.get(id(value), (None, "deep"))[1]

    def _members(self, value: Any) -> list[str]:
        if isinstance(value, set | frozenset):
            return sorted(map(self.digest, value))
        if isinstance(value, dict):
            return sorted(self.digest(key) + self.digest(item) for key, item in value.items())
        return [self.digest(member) for member in (value if isinstance(value, list | tuple) else self._definition(value))]

    def _definition(self, value: Any) -> list[Any]:
        if isinstance(value, CodeType):
            return [value.co_code, value.co_consts, value.co_names, value.co_varnames, getattr(value, "co_exceptiontable", b"")]
        if isinstance(value, FunctionType):
            return self._function(value)
        if isinstance(value, functools.partial):
            self.held += [*value.args, *value.keywords.values()]
            return [value.func, value.args, value.keywords]
        if isinstance(value, MethodType):
            return [value.__func__, value.__self__]
        if isinstance(value, property):
            return [value.fget]
        if isinstance(value, staticmethod | classmethod | type(functools.cache(len))):
            return [value.__wrapped__]
        if isinstance(value, re.Pattern):
            return [value.pattern, value.flags]
        if isinstance(value, type):
            return [value.__name__, value.__bases__, _class_members(value)] if _is_own(value.__module__) else [value.__name__]
        is_module = isinstance(value, ModuleType)
        holds_settings = isinstance(value, argparse.Namespace | SimpleNamespace) or dataclasses.is_dataclass(value)
        if holds_settings or _is_own(value.__name__ if is_module else type(value).__module__):
            self._unread += [item for item in getattr(value, "__dict__", {}).items() if not item[0].startswith("__")]
        return [value.__name__ if is_module else type(value)]

    def _function(self, function: FunctionType) -> list[Any]:
        """A library's function can still hold the user's arguments, as those from trl.rewards do."""
        code, scope = function.__code__, function.__globals__
        held = [function.__defaults__, function.__kwdefaults__, list(_closure(function))]
        if is_installed(Path(code.co_filename)) or code.co_filename.startswith("<frozen"):
            self.keywords.update(_reward_keywords(code))
            return [function.__qualname__, held]
        self.held += [*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values(), *_closure(function)]
        self._imports.update(_imported(code, str(scope.get("__package__") or "")))
        for instruction in _instructions(code):
            action, _, place = instruction.opname.partition("_")
            if place == "GLOBAL" or (place == "DEREF" and instruction.argval in code.co_freevars):
                (self.loaded if action == "LOAD" else self.assigned).add(instruction.argval)
            if instruction.opname in ("LOAD_ATTR", "LOAD_METHOD"):
                self._read.add(instruction.argval)
            elif instruction.opname == "LOAD_GLOBAL" and instruction.argval in scope:
                self._used.append((instruction.argval, scope[instruction.argval]))
        return [code, held]


def _imported(code: CodeType, package: str) -> Iterator[str]:
    """Yields the modules and members that code imports, with their parents, in each package that they may be relative to."""
    module = ""
    for step in _instructions(code):
        if step.opname in ("IMPORT_NAME", "IMPORT_FROM"):
            module = step.argval if step.opname == "IMPORT_NAME" else module
            name = module if step.opname == "IMPORT_NAME" else f"{module}.{step.argval}".lstrip(".")
            for parent in ["", *with_parents(package)]:
                yield from with_parents(f"{parent}.{name}".strip("."))


def with_parents(name: str) -> Iterator[str]:
    """Yields the packages above a module, and the module."""
    return itertools.accumulate(name.split("."), "{}.{}".format)


def _reward_keywords(code: CodeType) -> list[str]:
    """Returns a reward function's parameters, and its strings that may be keys of its other keywords."""
    parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
    keys = [constant for constant in code.co_consts if isinstance(constant, str) and constant.isidentifier()]
    return [*parameters, *keys] if "completions" in parameters else []


def _instructions(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _instructions(constant)


def _closure(function: FunctionType) -> Iterator[Any]:
    for cell in function.__closure__ or ():
        try:
            yield cell.cell_contents
        except ValueError:  # The variable has not been assigned yet.
            yield None


def _class_members(owner: type) -> dict[str, Any]:
    """Leaves out what Python generates or records, such as the line on which a class begins."""
    return {name: member for name, member in vars(owner).items() if not name.startswith("__") or name in ("__init__", "__call__")}


def _hashed(parts: list[str]) -> str:
    return hashlib.sha256(" ".join(parts).encode(errors="surrogatepass")).hexdigest()[:16]
