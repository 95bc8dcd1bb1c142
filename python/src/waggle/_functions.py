"""Pickles Python callables so that executors can run them.

A pickle file starts with one line of JSON, which the JVM reads without unpickling anything: the interpreter, and the user's
modules whose sources the run stores with the function.
"""

from __future__ import annotations

import base64
import contextlib
import dis
import functools
import hashlib
import io
import itertools
import json
import linecache
import pickle
import random
import re
import sys
import sysconfig
import threading
from collections.abc import Callable
from pathlib import Path
from types import BuiltinMethodType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any, get_type_hints

import pyspark
from pyspark import cloudpickle as _cloudpickle

cloudpickle: Any = _cloudpickle  # It has no type annotations.

_FRAMEWORK = {"__main__", "py4j", "pyspark", "waggle"}
_STANDARD_LIBRARY = Path(sysconfig.get_path("stdlib"))
_RESERVED_NAMES = {"mean", "std", "dropped", "type"}
_STORED = "cloudpickle"
_CACHED_FUNCTION = type(functools.cache(len))
# cloudpickle has one global list of the modules that it pickles by value.
_REGISTRY_LOCK = threading.Lock()


def reward_name(function: Callable[..., Any]) -> str:
    """Returns the name that TRL logs a reward function under, as a valid key of a recipe's `rewards`."""
    while isinstance(function, functools.partial):
        function = function.func
    name = re.sub(r"(?a)\W+", "_", str(getattr(function, "__name__", type(function).__name__)).strip("<>")) or "reward"
    return f"{name}_reward" if name in _RESERVED_NAMES else name


def reward_entry(function: Callable[..., Any], folder: Path) -> dict[str, str]:
    """Pickles a reward function into a folder, which must exist until the run has started, and returns its recipe entry.

    Raises TypeError if the function cannot be pickled.
    """
    name = reward_name(function)
    return {"type": "trl", "file": _written(function, folder, name, f"the reward function {name}"), "function": name}


class Bundle:
    """An environment's tools, classes and reward functions. They are pickled together, so that they share their globals."""

    def __init__(self) -> None:
        self._members: dict[str, Any] = {}

    def add(self, member: Any) -> str:
        """Returns the name that a recipe refers to it by."""
        stem = "environments" if isinstance(member, dict) else reward_name(member)
        name = next(name for name in (stem + "_" * count for count in itertools.count()) if name not in self._members)
        self._members[name] = member
        return name

    def write(self, folder: Path) -> str:
        """Returns the path of the pickle; raises TypeError if a member cannot be pickled."""
        return _written(self._members, folder, "environment", ", ".join(self._members))


def _written(value: Any, folder: Path, stem: str, shown: str) -> str:
    try:
        pickler = _pickled(value, has_tools=isinstance(value, dict))
    except Exception as failure:
        raise TypeError(
            f"Cannot send {shown} to the executors: {failure} (create clients, locks and files inside "
            "the function or in a module that it imports, and use no SparkSession or DataFrame in it)"
        ) from None
    manifest = pickler.manifest() | ({"bundle": True} if isinstance(value, dict) else {})
    content = json.dumps(manifest).encode() + b"\n" + pickler.output.getvalue()
    file = folder / f"{stem}-{hashlib.sha256(content).hexdigest()[:12]}.pkl"
    file.write_bytes(content)
    return str(file)


def stored(value: Any) -> dict[str, str]:
    """Returns a JSON value with the pickle, which includes what the value uses of the user's own modules."""
    return {_STORED: base64.b64encode(_pickled(value, has_tools=True).output.getvalue()).decode()}


def is_stored(value: Any) -> bool:
    """Returns whether `stored` returned the value."""
    return isinstance(value, dict) and _STORED in value


def restored(value: Any) -> Any:
    """Unpickles the result of `stored`, which runs code. Any other value is returned as it is."""
    return pickle.loads(base64.b64decode(value[_STORED])) if is_stored(value) else value


def _pickled(value: Any, *, has_tools: bool) -> _Pickler:
    own = {name: module for name, module in sys.modules.copy().items() if _is_own(name, module)}
    with _REGISTRY_LOCK:
        added = [own[name] for name in own.keys() - cloudpickle.list_registry_pickle_by_value()]
        try:
            for module in added:
                cloudpickle.register_pickle_by_value(module)
            return _Pickler(value, own, has_tools)
        except (pickle.PicklingError, TypeError, ValueError, RuntimeError, AttributeError):
            # A module holds something like a client or a lock. Executors then import its stored source instead.
            pass
        finally:
            for module in added:
                cloudpickle.unregister_pickle_by_value(module)
        return _Pickler(value, own, has_tools)


def _is_own(name: str, module: object) -> bool:
    # Lazy modules have types of their own, and import on any attribute access.
    if type(module) is not ModuleType or name.partition(".")[0] in _FRAMEWORK or module.__name__ != name:
        return False
    file = vars(module).get("__file__")
    return isinstance(file, str) and file.endswith(".py") and not _is_installed(Path(file))


def _is_installed(path: Path) -> bool:
    return not {"site-packages", "dist-packages"}.isdisjoint(path.parts) or path.is_relative_to(_STANDARD_LIBRARY)


class _Pickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    """Pickles a value, and records the modules and source lines that it uses."""

    def __init__(self, value: Any, own: dict[str, ModuleType], has_tools: bool) -> None:
        self.output = io.BytesIO()
        super().__init__(self.output)
        self._own = own
        self._has_tools = has_tools
        self._modules: set[str] = set()
        self._lines: dict[str, dict[int, str]] = {}
        self.dump(value)

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, CodeType):
            self._record(value)
        elif isinstance(value, ModuleType):
            self._modules.update(name for name in self._own if f"{name}.".startswith(f"{value.__name__}."))
        elif isinstance(value, FunctionType | type | _CACHED_FUNCTION):
            self._modules.add(str(value.__module__))
        if isinstance(value, _CACHED_FUNCTION):
            cached: Any = value
            by_value = {"__main__", *cloudpickle.list_registry_pickle_by_value()}
            if cached.__module__ in by_value or "<locals>" in cached.__qualname__:
                # By default it is pickled by name, which another process cannot look up.
                return functools.partial(_cached(), **cached.cache_parameters()), (cached.__wrapped__,)
        if isinstance(value, MethodType | BuiltinMethodType) and value.__self__ is vars(random)["_inst"]:
            # After `from random import choice`, the default would copy the generator, which no seed then reaches.
            return getattr, (random, value.__name__)
        reduced = super().reducer_override(value)
        return _with_hints(value, reduced) if self._has_tools else reduced

    def _record(self, code: CodeType) -> None:
        module = ""
        for instruction in dis.get_instructions(code):
            if instruction.opname == "IMPORT_NAME":
                module = instruction.argval
                self._modules.add(module)
            elif instruction.opname == "IMPORT_FROM":
                self._modules.add(f"{module}.{instruction.argval}")
        lines = self._lines.setdefault(code.co_filename, {})
        lines.update({number: linecache.getline(code.co_filename, number) for _, _, number in code.co_lines() if number})

    def manifest(self) -> dict[str, Any]:
        """Returns what the JVM and the worker need to know before the pickle is loaded."""
        roots = [_import_root(self._own[name]) for name in sorted(self._modules & self._own.keys())]
        roots += [Path(entry).absolute() for entry in sys.path]
        return {
            "version": f"{sys.version_info.major}.{sys.version_info.minor}",
            "executable": sys.executable,
            "pyspark": str(Path(pyspark.__file__).parents[1]),
            "roots": [str(root) for root in dict.fromkeys(roots) if root.exists() and not _is_installed(root)],
            "modules": sorted(name for name in self._modules if name.partition(".")[0] not in _FRAMEWORK),
            "lines": self._lines,
        }


def _with_hints(value: Any, reduced: Any) -> Any:
    """Evaluates the type hints that a possible tool has as strings, because the pickle lacks the names in them."""
    is_possible_tool = isinstance(value, FunctionType) and reduced is not NotImplemented and value.__doc__
    if is_possible_tool and any(isinstance(hint, str) for hint in value.__annotations__.values()):
        with contextlib.suppress(Exception):  # They may name what only type checkers import.
            reduced[2][1]["__annotations__"] = get_type_hints(value)
    return reduced


def _cached() -> Callable[..., Any]:
    """Returns a local function, which is pickled by value: executors need not have this package."""
    return lambda function, **parameters: functools.lru_cache(**parameters)(function)


def _import_root(module: ModuleType) -> Path:
    file = Path(str(module.__file__)).absolute()
    return file.parents[min(module.__name__.count(".") + (file.stem == "__init__"), len(file.parents) - 1)]
