"""Finds what a script has changed in the user's modules, which an executor that imports them anew would lack.

The other variables are not sent, since the import computes them, and they may be secrets or belong to one machine.
"""

from __future__ import annotations

import ast
import contextlib
import dis
import functools
import inspect
import linecache
import pickle
import sys
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from types import FunctionType, ModuleType
from typing import Any

from waggle._fingerprints import is_installed, reach, with_parents

# A module's name, followed by a variable and any attributes of it.
Place = tuple[str, ...]
_MISSING = object()
_CHANGES = {"add", "append", "clear", "discard", "extend", "insert", "pop", "remove", "setdefault", "update"}


class Assigned:
    """Unpickles as its value, after it has repeated the script's assignments to the modules that the value uses."""

    def __init__(self, value: Any, own: Mapping[str, ModuleType], *, only_imported: bool = False) -> None:
        self._value = value
        homes, self._used, self._state = reach(value, only_imported=only_imported)
        self._modules = {name: own[name] for name in homes & own.keys()}
        self._bindings = {name: _bindings(module) for name, module in self._modules.items()}
        self._owners: dict[int, Place] = {id(module): (name,) for name, module in self._modules.items()}
        for name, bindings in self._bindings.items():
            for variable in bindings.keys() & self._used & vars(own[name]).keys():
                self._owners[id(vars(own[name])[variable])] = name, variable
        found = {*self._unlike_source(), *(place for tree, scope in _scripts() for place in self._changed(tree, scope))}
        self.values = {place: now for place in sorted(found) if place[1] in self._used and (now := _at(place)) is not _MISSING}

    def to_pickle(self, dump: Callable[[Any], object]) -> Any:
        """Returns what to pickle for the value. Raises PicklingError with the name of a change on which `dump` fails."""
        for place, changed in self.values.items():
            try:
                dump(changed)
            except (pickle.PicklingError, TypeError, ValueError, RuntimeError, AttributeError) as failure:
                raise pickle.PicklingError(f"the script sets {'.'.join(place)}, which cannot be sent: {failure}") from None
        return self if self.values else self._value

    def by_name(self) -> set[str]:
        """Returns the modules that must not be pickled by value. A package that is would take its modules along."""
        return {parent for name in self._modules for parent in with_parents(name)} if self.values else set()

    def __reduce__(self) -> tuple[Any, ...]:
        def assign(value: Any, changes: list[Any]) -> Any:
            """It is local, and therefore pickled by value: executors need not have this package."""
            for module, path, changed in changes:
                setattr(functools.reduce(getattr, path[:-1], module), path[-1], changed)
            return value

        return assign, (self._value, [(self._modules[place[0]], place[1:], now) for place, now in self.values.items()])

    def _unlike_source(self) -> Iterator[Place]:
        """Yields the constants that no longer are what their module's source says, whatever has changed them."""
        for name, bindings in self._bindings.items():
            for variable, literal in bindings.items():
                now = _at((name, variable))
                if literal is not _MISSING and (type(now) is not type(literal) or now != literal):
                    yield name, variable

    def _changed(self, tree: ast.AST, scope: Mapping[str, Any]) -> Iterator[Place]:
        """Yields what code assigns, fills, or has one of the modules' functions assign."""
        for node in ast.walk(tree):
            if isinstance(node, ast.Attribute | ast.Subscript) and isinstance(node.ctx, ast.Store):
                yield from self._place(node, scope)
            elif isinstance(node, ast.Call):
                if isinstance(node.func, ast.Attribute) and node.func.attr in _CHANGES:
                    yield from (one for one in self._place(node.func.value, scope) if isinstance(_at(one), list | dict | set))
                for called in map(_at, self._place(node.func, scope)):
                    if isinstance(called, FunctionType) and called.__module__ in self._modules:
                        names = {step.argval for step in dis.get_instructions(called) if step.opname == "STORE_GLOBAL"}
                        # What the value assigns itself, such as a client that it opens on first use, is no setting.
                        yield from ((called.__module__, name) for name in names - self._state)

    def _place(self, node: ast.expr, scope: Mapping[str, Any]) -> list[Place]:
        """Returns the place that an expression names, up to its first subscript; none if it is not in the modules."""
        path: list[str] = []
        while isinstance(node, ast.Attribute | ast.Subscript):
            path, node = [node.attr, *path] if isinstance(node, ast.Attribute) else [], node.value
        root = scope.get(node.id) if isinstance(node, ast.Name) else None
        while isinstance(root, ModuleType) and path and isinstance(vars(root).get(path[0]), ModuleType):
            root = vars(root)[path.pop(0)]
        owner = (root.__module__, root.__name__) if isinstance(root, FunctionType) else self._owners.get(id(root))
        place = (*owner, *path) if owner and root is not None and owner[0] in self._modules else ()
        return [place] if len(place) > 1 else []


def _at(place: Place) -> Any:
    found: Any = sys.modules[place[0]]
    for name in place[1:]:
        found = getattr(found, name, _MISSING)
    return found


def _parsed(source: str) -> ast.Module:
    try:
        return ast.parse(source)
    except (SyntaxError, ValueError):
        return ast.parse("")


def _bindings(module: ModuleType) -> dict[str, Any]:
    """Returns the variables and classes that a module defines, with the value of each that is a constant."""
    tree = _parsed("".join(linecache.getlines(str(module.__file__))))
    bindings: dict[str, Any] = {}
    for statement in tree.body:
        if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            bindings[statement.name] = _MISSING
            continue
        for node in ast.walk(statement):
            if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
                bindings[node.id] = _MISSING if node.id in bindings else _constant(statement, node)
    return bindings | {name: _MISSING for node in ast.walk(tree) if isinstance(node, ast.Global) for name in node.names}


def _constant(statement: ast.stmt, name: ast.Name) -> Any:
    """Lists and dicts do not count, since the import may fill them."""
    if isinstance(statement, ast.Assign | ast.AnnAssign) and statement.value and name in ast.iter_child_nodes(statement):
        with contextlib.suppress(ValueError, TypeError):
            hash(value := ast.literal_eval(statement.value))
            return value
    return _MISSING


def _scripts() -> Iterator[tuple[ast.Module, Mapping[str, Any]]]:
    """Yields the user's code that is running and a notebook's earlier cells, with their variables."""
    main = vars(sys.modules["__main__"])
    if isinstance(cells := main.get("_ih"), list):
        yield from ((_parsed(cell), main) for cell in cells)
    frame = inspect.currentframe()
    while frame := frame and frame.f_back:
        file = frame.f_code.co_filename
        if not is_installed(Path(file)) and str(frame.f_globals.get("__name__")).partition(".")[0] != "waggle":
            yield _parsed("".join(linecache.getlines(file))), {**frame.f_globals, **frame.f_locals}
