"""Pickles Python callables so that executors can run them.

A pickle file starts with one line of JSON, which the JVM reads without unpickling anything: the interpreter, the user's
modules whose sources the run stores with the function, and the fingerprints that resuming compares. The file of a function
that runs in the script has only that line if the function cannot be pickled.
"""

from __future__ import annotations

import ast
import base64
import contextlib
import dis
import functools
import hashlib
import inspect
import io
import itertools
import json
import linecache
import os
import pickle
import random
import re
import sys
import textwrap
import threading
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from numbers import Number
from pathlib import Path, PurePath
from types import BuiltinMethodType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any, get_type_hints

import pyspark
from pyspark import cloudpickle as _cloudpickle

from waggle import _broadcasts
from waggle._assignments import Assigned
from waggle._fingerprints import Fingerprint, fingerprint, is_installed, look_up
from waggle._jvm import classic_context
from waggle._warnings import RunWarning, warn

cloudpickle: Any = _cloudpickle  # It has no type annotations.

LACKS_SYMBOLS = "it evaluates code that may use SymPy symbols which it does not name"
_FRAMEWORK = {"__main__", "py4j", "pyspark", "waggle"}
# pyspark-client has neither.
_SPARK_CLASSES = [getattr(pyspark, name) for name in ("Broadcast", "SparkFiles") if hasattr(pyspark, name)]
_RESERVED_NAMES = {"mean", "std", "dropped", "type"}
_STORED = "cloudpickle"
_CACHED_FUNCTION = type(functools.cache(len))
_EVALUATORS = {"eval", "exec", "globals"}
# Notebooks and `from __future__` define these.
_IMPLICIT_NAMES = {"In", "Out", "exit", "quit", "get_ipython", "open", "annotations"}
_SECRET = re.compile(r"(?i)(token|api.?key|secret|passw(or)?d|pwd|credentials?|auth(orization)?)(?![a-z])|://")
# Limit of a global variable that a function does not name.
_UNNAMED_BYTES = 1 << 20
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


def fingerprints(members: Iterable[Any]) -> list[Fingerprint]:
    """Returns the fingerprints of reward functions, tools and environment factories, by the names that a run gives them."""
    return [fingerprint(member_name(member), member) for member in members]


def member_name(member: Any) -> str:
    """Returns the name that a run gives a reward function, a tool or an environment factory."""
    return "environments" if isinstance(member, dict) else reward_name(member)


class Bundle:
    """An environment's tools, classes and reward functions. They are pickled together, so that they share their globals."""

    def __init__(self) -> None:
        self._members: dict[str, Any] = {}

    def add(self, member: Any) -> str:
        """Returns the name that a recipe refers to it by."""
        stem = member_name(member)
        name = next(name for name in (stem + "_" * count for count in itertools.count()) if name not in self._members)
        self._members[name] = member
        return name

    def write(self, folder: Path) -> str:
        """Returns the path of the pickle; raises TypeError if a member cannot be pickled."""
        return _written(self._members, folder, "environment", ", ".join(self._members))


@dataclass(frozen=True)
class Pickle:
    """The result of pickling a reward function, or the members of a bundle.

    Attributes:
        failure: Why it cannot be pickled, in which case the content is empty.
        warnings: What the executors' copy lacks.
    """

    manifest: dict[str, Any]
    content: bytes = b""
    failure: str | None = None
    warnings: tuple[RunWarning, ...] = ()

    @classmethod
    def of(cls, value: Any, *, needs_symbols: bool = False) -> Pickle:
        """Pickles a function, or a bundle's dict. With `needs_symbols`, an omitted value of SymPy is a failure."""
        is_bundle = isinstance(value, dict)
        known = {"fingerprints": fingerprints(value.values() if is_bundle else [value])}
        try:
            pickler = _pickled(value, has_tools=is_bundle)
            if needs_symbols and pickler.omits_symbols:
                raise pickle.PicklingError(LACKS_SYMBOLS)
        except Exception as failure:
            unsent = {"roots": [], "unsent": str(failure), "needs_trainer": isinstance(failure, _DriverOnlyError)}
            return cls(unsent | known, failure=str(failure))
        manifest = pickler.manifest() | ({"bundle": True} if is_bundle else {}) | known
        return cls(manifest, pickler.output.getvalue(), warnings=tuple(pickler.warnings))

    def write(self, folder: Path, stem: str, channel: str | None = None) -> str:
        """Writes the file and returns its path. A channel is given for a function that runs in the script."""
        content = json.dumps(self.manifest | ({"channel": channel} if channel else {})).encode() + b"\n" + self.content
        file = folder / f"{stem}-{hashlib.sha256(content).hexdigest()[:12]}.pkl"
        file.write_bytes(content)
        return str(file)

    def script_entry(self, folder: Path, name: str, channel: str) -> dict[str, str]:
        """Writes the file of a reward function that runs in the script, and returns its recipe entry."""
        return {"type": "trl", "file": self.write(folder, name, channel), "function": name, "process": "script"}


def _written(value: Any, folder: Path, stem: str, shown: str) -> str:
    pickled = Pickle.of(value)
    if pickled.failure is not None:
        raise TypeError(
            f"Cannot send {shown} to the executors: {pickled.failure} (create clients, locks and files inside "
            "the function or in a module that it imports, and use no SparkSession or DataFrame in it)"
        )
    for warning in pickled.warnings:
        warn(warning)
    return pickled.write(folder, stem)


def stored(value: Any) -> dict[str, str]:
    """Returns a JSON value with the pickle, which includes what the value uses of the user's own modules."""
    pickler = _pickled(value, has_tools=True)
    for warning in pickler.warnings:
        warn(warning)
    return {_STORED: base64.b64encode(pickler.output.getvalue()).decode()}


def is_stored(value: Any) -> bool:
    """Returns whether `stored` returned the value."""
    return isinstance(value, dict) and _STORED in value


def is_in_json(text: str) -> bool:
    """Returns whether JSON holds a result of `stored`."""
    return f'"{_STORED}":' in text


def restored(value: Any) -> Any:
    """Unpickles the result of `stored`, which runs code. Any other value is returned as it is."""
    return pickle.loads(base64.b64decode(value[_STORED])) if is_stored(value) else value


def _pickled(value: Any, *, has_tools: bool) -> _Pickler:
    own = {name: module for name, module in sys.modules.copy().items() if _is_own(name, module)}
    dump = functools.partial(_Pickler, own=own, has_tools=has_tools)
    # An import statement in a function gives the module as its source has it, and not the pickle's copy.
    by_name = {name: own[name] for name in Assigned(value, own, only_imported=True).by_name() & own.keys()}
    with _REGISTRY_LOCK:
        added = [own[name] for name in own.keys() - by_name.keys() - cloudpickle.list_registry_pickle_by_value()]
        try:
            for module in added:
                cloudpickle.register_pickle_by_value(module)
            return dump(Assigned(value, by_name).to_pickle(dump) if by_name else value)
        except (pickle.PicklingError, TypeError, ValueError, RuntimeError, AttributeError):
            # A module holds something like a client or a lock. Executors then import its stored source instead.
            pass
        finally:
            for module in added:
                cloudpickle.unregister_pickle_by_value(module)
        return dump(Assigned(value, own).to_pickle(dump))


def _is_own(name: str, module: object) -> bool:
    # Lazy modules have types of their own, and import on any attribute access.
    if type(module) is not ModuleType or name.partition(".")[0] in _FRAMEWORK or module.__name__ != name:
        return False
    file = vars(module).get("__file__")
    return isinstance(file, str) and file.endswith(".py") and not is_installed(Path(file))


class _Pickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    """Pickles a value, and records the modules and source lines that it uses.

    It refuses an object whose class has a reason in `_why_not_sent`, such as a trainer, of which a copy would be useless.
    """

    def __init__(self, value: Any, own: dict[str, ModuleType], has_tools: bool, output: io.BytesIO | None = None) -> None:
        self.output = output or io.BytesIO()
        super().__init__(self.output)
        self._own = own
        self._has_tools = has_tools
        self._modules: set[str] = set()
        self._lines: dict[str, dict[int, str]] = {}
        self._paths: set[str] = set()
        self.warnings: list[RunWarning] = []
        self.omits_symbols = False
        self.dump(value)

    def reducer_override(self, value: Any) -> Any:
        if isinstance(reason := getattr(type(value), "_why_not_sent", None), str):
            raise _DriverOnlyError(reason)
        if _SPARK_CLASSES and isinstance(value, pyspark.Broadcast):
            return _broadcasts.reduced(value)
        if any(value is own for own in _SPARK_CLASSES):
            return getattr, (pyspark, value.__name__)  # Their modules differ between PySpark 3.5 and 4.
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
        if isinstance(value, FunctionType) and reduced is not NotImplemented:
            variables = reduced[2][1]["__globals__"].values()
            self._paths.update(str(one) for one in variables if isinstance(one, str | PurePath) and os.path.exists(one))
            if _evaluates_in_globals(value):
                self._add_globals(value, reduced[2][1])
        return _with_hints(value, reduced) if self._has_tools else reduced

    def _add_globals(self, function: FunctionType, state: dict[str, Any]) -> None:
        """Adds the code and numbers that evaluated code may use. cloudpickle sends only what the function names.

        Other values may be secrets, whatever their names. The run stores the pickle, and the policy writes that code.
        """
        omitted = []
        for name, value in function.__globals__.copy().items():
            if name.startswith("_") or name in _IMPLICIT_NAMES or name in state["__globals__"]:
                continue
            try:
                _Probe(value, self._own, function.__module__)
            except _DriverOnlyError:
                continue
            except Exception:
                omitted.append(name)
                # Unlike a model's name or a table, these are what an evaluated answer is written in.
                self.omits_symbols |= str(type(value).__module__).startswith("sympy.")
                continue
            state["__globals__"][name] = value
            if type(value) is ModuleType:  # After `import urllib.parse`, the variable is `urllib`.
                state["_cloudpickle_submodules"] += _submodules(value)
        if omitted:
            self.warnings.append(
                RunWarning(
                    "globals-not-sent",
                    f"Code that {function.__name__} evaluates cannot use the global variables {', '.join(omitted)}: they may"
                    " hold secrets, or cannot be sent. If it needs one, name it in the function",
                )
            )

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
            "includes": getattr(classic_context(), "_python_includes", []),
            "roots": [str(root) for root in dict.fromkeys(roots) if root.exists() and not is_installed(root)],
            "modules": sorted(name for name in self._modules if name.partition(".")[0] not in _FRAMEWORK),
            "lines": self._lines,
            "paths": sorted(self._paths),
        }


class _DriverOnlyError(Exception):
    """A value is or uses a part of Spark or Waggle."""


class _SmallOutput(io.BytesIO):
    def write(self, data: Any) -> int:
        if self.tell() + memoryview(data).nbytes > _UNNAMED_BYTES:
            raise pickle.PicklingError("too large")
        return super().write(data)


class _Probe(_Pickler):
    """Raises unless a value is a number, a library's code, or a function of the home module that holds only such values."""

    def __init__(self, value: Any, own: dict[str, ModuleType], home: str) -> None:
        self._home, self._held = home, [value]
        super().__init__(value, own, has_tools=False, output=_SmallOutput())
        if not all(map(_is_code_or_number, self._held)) or (self._modules - {home}) & own.keys():
            raise pickle.PicklingError("it may hold a secret")

    def _add_globals(self, function: FunctionType, state: dict[str, Any]) -> None:
        """Each of them is probed by itself."""

    def reducer_override(self, value: Any) -> Any:
        is_code = isinstance(value, ModuleType | FunctionType | type | _CACHED_FUNCTION)
        module = value.__name__ if isinstance(value, ModuleType) else str((value if is_code else type(value)).__module__)
        package = module.partition(".")[0]
        if package in _FRAMEWORK - {"__main__"} and "cloudpickle" not in module:
            raise _DriverOnlyError
        if isinstance(value, CodeType) and _SECRET.search(repr([value.co_consts, value.co_varnames])):
            raise pickle.PicklingError("it may spell out a secret")
        is_library = module not in ("__main__", self._home) and (is_code or package in {"numpy", *sys.stdlib_module_names})
        if not (is_library or isinstance(value, FunctionType)):
            raise pickle.PicklingError("it may hold a secret, or refer to files or devices of the driver")
        if (reduced := super().reducer_override(value)) is not NotImplemented and isinstance(value, FunctionType):
            self._held += [*reduced[2][1]["__globals__"].values(), *(cell.cell_contents for cell in value.__closure__ or ())]
            self._held += [*(value.__defaults__ or ()), *(value.__kwdefaults__ or {}).values(), *vars(value).values()]
        return reduced


def _is_code_or_number(value: Any) -> bool:
    """A callable object, such as numpy.sin, counts if its module exports it."""
    if isinstance(value, Number | ModuleType | FunctionType | type | None):
        return True
    return callable(value) and look_up([str(getattr(value, key, "")) for key in ("__module__", "__name__")]) is value


def _submodules(package: ModuleType) -> list[ModuleType]:
    """Returns the public modules below a package that have been imported from files."""
    return [
        module
        for name, module in sorted(sys.modules.copy().items())
        if name.startswith(f"{package.__name__}.") and "._" not in name and type(module) is ModuleType
        if module.__name__ == name and "__file__" in vars(module)
    ]


def _evaluates_in_globals(function: FunctionType) -> bool:
    """Returns whether it uses `globals`, or `eval` or `exec` without a namespace of their own."""
    if _EVALUATORS.isdisjoint(cloudpickle.cloudpickle._extract_code_globals(function.__code__)):
        return False
    try:
        nodes = list(ast.walk(ast.parse(textwrap.dedent(inspect.getsource(function.__code__)))))
    except (OSError, SyntaxError):
        return True
    calls = [node for node in nodes if isinstance(node, ast.Call) and len(node.args) > 1]
    confined = {call.func for call in calls if not isinstance(call.args[1], ast.Constant)}
    return any(isinstance(node, ast.Name) and node.id in _EVALUATORS and node not in confined for node in nodes)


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
