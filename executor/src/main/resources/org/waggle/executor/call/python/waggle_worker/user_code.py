"""Loads the user's code."""

from __future__ import annotations

import atexit
import base64
import importlib.util
import inspect
import io
import json
import linecache
import multiprocessing
import os
import pickle
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path
from types import ModuleType
from typing import Any

from waggle_worker.errors import UsageError
from waggle_worker.spark_files import extend_path
from waggle_worker.uploads import enter, redirect

# Prefix of the modules that hold functions copied from the user's modules.
COPIES = "waggle_copy_of_"


class Code:
    """The user's code, as an archive that PythonCode.java wrote. It is loaded on first use."""

    def __init__(self, description: dict[str, str]) -> None:
        self.loaded: Any = None
        self.pickled = b""
        self.unpack(zipfile.ZipFile(io.BytesIO(base64.b64decode(description["archive"]))))
        self.upload = enter(self.manifest["roots"][0] if self.manifest["roots"] else "/")

    def unpack(self, archive: zipfile.ZipFile) -> None:
        self.manifest: dict[str, Any] = json.loads(archive.read("manifest.json"))
        roots = list(self.manifest["roots"])
        sources = [name for name in archive.namelist() if name.endswith(".py")]
        # Unchanged originals are preferred, because they have their data files beside them.
        if not all(original(name, roots) == archive.read(name) for name in sources):
            roots.insert(0, tempfile.mkdtemp(prefix="waggle-code-"))
            atexit.register(shutil.rmtree, roots[0], ignore_errors=True)
            archive.extractall(roots[0], sources)
        sys.path[:0] = roots
        if "file" in self.manifest:
            self.root = roots[0]
            self.file = os.path.join(self.root, self.manifest.get("source", os.path.basename(self.manifest["file"])))
        else:
            self.pickled = archive.read("function.pkl")

    def named(self, name: str, advice: str) -> Any:
        """Returns an attribute of the file, or a member of the pickle. The advice is shown if the file lacks it."""
        if "unsent" in self.manifest:
            raise UsageError(f"only its script can call it; it was not stored, because {self.manifest['unsent']}")
        if self.loaded is None:
            extend_path(self.manifest.get("includes", []))
            self.loaded = self.unpickle() if self.pickled else self.import_file()
        if self.pickled:
            return self.loaded[name] if self.manifest.get("bundle") else self.loaded
        if not hasattr(self.loaded, name):
            if name == "reward" and (default := self.default_reward()):
                return default
            functions = ", ".join(key for key, _ in inspect.getmembers(self.loaded, inspect.isfunction)) or "none"
            raise AttributeError(
                f"module '{self.loaded.__name__}' has no attribute '{name}'; its functions: {functions}; {advice}"
            )
        return getattr(self.loaded, name)

    def default_reward(self) -> Any:
        """Returns the function that `--reward FILE` means: the one named after the file, or its only public one; else None."""
        functions = dict(inspect.getmembers(self.loaded, inspect.isfunction))
        own = [each for name, each in functions.items() if each.__module__ == self.loaded.__name__ and not name.startswith("_")]
        return functions.get(Path(self.file).stem, own[0] if len(own) == 1 else None)

    def import_file(self) -> ModuleType:
        package = ".".join(Path(self.file).parent.relative_to(self.root).parts)
        name = f"{package}.{Path(self.file).stem}".removesuffix(".__init__") if package else module_name(self.file)
        if package:
            importlib.import_module(package)
            if name in sys.modules:
                return sys.modules[name]
        spec = importlib.util.spec_from_file_location(name, self.file)
        if spec is None or spec.loader is None:
            raise UsageError(f"{self.file} is not a Python file")
        module = importlib.util.module_from_spec(spec)
        module.__file__ = self.manifest.get("file", self.file)
        sys.modules[spec.name] = module  # dataclasses, pickle and typing look it up there.
        try:
            spec.loader.exec_module(module)
        except Exception:
            del sys.modules[spec.name]
            raise
        return module

    def unpickle(self) -> Any:
        version = f"{sys.version_info.major}.{sys.version_info.minor}"
        if version != self.manifest["version"]:
            raise UsageError(
                f"it was pickled by Python {self.manifest['version']}, but {sys.executable} is Python {version}; "
                + (f"use Python {version} on the client" if self.upload else "set PYSPARK_PYTHON to the same minor version")
            )
        # The pickle refers to PySpark's cloudpickle.
        if importlib.util.find_spec("pyspark") is None:
            sys.path.append(self.manifest["pyspark"])
        # Tracebacks then show the lines of notebook cells, and of files that only the driver has.
        for file, known in self.manifest["lines"].items():
            lines = [known.get(str(number + 1), "\n") for number in range(max(map(int, known), default=0))]
            linecache.cache[file] = (0, None, lines, file)
        # Only a fork of this process has the copied functions, and Python 3.14 starts process pools from a fresh one.
        if sys.platform == "linux" and multiprocessing.get_start_method(allow_none=True) is None:
            multiprocessing.set_start_method("fork")
        unpickler = Unpickler(io.BytesIO(self.pickled))
        loaded = unpickler.load()
        if self.upload:
            for namespace in unpickler.namespaces.values():
                redirect(namespace, self.upload, self.manifest["client_folders"])
        return loaded


class Unpickler(pickle.Unpickler):
    """Binds the functions and classes that cloudpickle copied to their names, by which pickle and process pools find them."""

    def load(self) -> Any:
        self.made: list[Any] = []
        loaded = super().load()
        self.namespaces = {id(each.__globals__): each.__globals__ for each in self.made if inspect.isfunction(each)}
        # Global variables come last, because a decorated function has the same name as the one that it wraps.
        values = [value for namespace in self.namespaces.values() for value in namespace.values()]
        made = set(map(id, self.made))
        for each in self.made + [value for value in values if id(value) in made or hasattr(type(value), "cache_info")]:
            bind(each)
        return loaded

    def find_class(self, module: str, name: str) -> Any:
        found = super().find_class(module, name)
        if "cloudpickle" not in module or name not in ("_make_function", "_make_skeleton_class", "_make_skeleton_enum"):
            return found

        def make(*arguments: Any) -> Any:
            self.made.append(found(*arguments))
            return self.made[-1]

        return make


def bind(value: Any) -> None:
    name, module = getattr(value, "__qualname__", ""), str(getattr(value, "__module__", ""))
    if not name.isidentifier():
        return
    if module != "__main__" and inspect.isfunction(value) and not module.startswith(COPIES):
        # Importing the user's module would give another function of this name, with other global variables.
        module = value.__module__ = COPIES + module.replace(".", "_")
        sys.modules.setdefault(module, ModuleType(module))
    if module == "__main__" or module.startswith(COPIES):
        setattr(sys.modules[module], name, value)


def original(name: str, roots: list[str]) -> bytes | None:
    return next((Path(root, name).read_bytes() for root in roots if os.access(Path(root, name), os.R_OK)), None)


def module_name(path: str) -> str:
    """Returns the name under which a spawned process can import the file, unless another module has that name."""
    stem = os.path.splitext(os.path.basename(path))[0]
    found = None if "." in stem or stem in sys.modules else importlib.util.find_spec(stem)
    return stem if found and found.origin == path else "waggle_reward"
