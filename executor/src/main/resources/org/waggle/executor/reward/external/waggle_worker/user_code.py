"""Loads the user's code."""

from __future__ import annotations

import atexit
import base64
import importlib.util
import inspect
import io
import json
import linecache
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


class Code:
    """The user's code: a file on this machine, or an archive that PythonCode.java wrote. It is loaded on first use."""

    def __init__(self, description: dict[str, str]) -> None:
        self.loaded: Any = None
        self.pickled = b""
        self.manifest: dict[str, Any] = {}
        if "archive" in description:
            self.unpack(zipfile.ZipFile(io.BytesIO(base64.b64decode(description["archive"]))))
        else:
            self.file = os.path.abspath(description["file"])
            sys.path.insert(0, os.path.dirname(self.file))

    def unpack(self, archive: zipfile.ZipFile) -> None:
        self.manifest = json.loads(archive.read("manifest.json"))
        roots = list(self.manifest["roots"])
        sources = [name for name in archive.namelist() if name.endswith(".py")]
        # Unchanged originals are preferred, because they have their data files beside them.
        if not all(original(name, roots) == archive.read(name) for name in sources):
            roots.insert(0, tempfile.mkdtemp(prefix="waggle-code-"))
            atexit.register(shutil.rmtree, roots[0], ignore_errors=True)
            archive.extractall(roots[0], sources)
        sys.path[:0] = roots
        if "file" in self.manifest:
            self.file = os.path.join(roots[0], os.path.basename(self.manifest["file"]))
        else:
            self.pickled = archive.read("function.pkl")

    def named(self, name: str, advice: str) -> Any:
        """Returns an attribute of the file, or a member of the pickle. The advice is shown if the file lacks it."""
        if self.loaded is None:
            self.loaded = self.unpickle() if self.pickled else self.import_file()
        if self.pickled:
            return self.loaded[name] if self.manifest.get("bundle") else self.loaded
        if not hasattr(self.loaded, name):
            functions = ", ".join(key for key, _ in inspect.getmembers(self.loaded, inspect.isfunction)) or "none"
            raise AttributeError(
                f"module '{self.loaded.__name__}' has no attribute '{name}'; its functions: {functions}; {advice}"
            )
        return getattr(self.loaded, name)

    def import_file(self) -> ModuleType:
        spec = importlib.util.spec_from_file_location(module_name(self.file), self.file)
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
                "set PYSPARK_PYTHON to the same minor version"
            )
        # The pickle refers to PySpark's cloudpickle, which a cluster may have only as part of Spark.
        if "SPARK_HOME" in os.environ:
            sys.path += map(str, sorted(Path(os.environ["SPARK_HOME"]).glob("python/lib/*.zip")))
        if importlib.util.find_spec("pyspark") is None:
            sys.path.append(self.manifest["pyspark"])
        # Tracebacks then show the lines of notebook cells, and of files that only the driver has.
        for file, known in self.manifest["lines"].items():
            lines = [known.get(str(number + 1), "\n") for number in range(max(map(int, known), default=0))]
            linecache.cache[file] = (0, None, lines, file)
        return pickle.loads(self.pickled)


def original(name: str, roots: list[str]) -> bytes | None:
    return next((Path(root, name).read_bytes() for root in roots if os.access(Path(root, name), os.R_OK)), None)


def module_name(path: str) -> str:
    """Returns the name under which a spawned process can import the file, unless another module has that name."""
    stem = os.path.splitext(os.path.basename(path))[0]
    found = None if "." in stem or stem in sys.modules else importlib.util.find_spec(stem)
    return stem if found and found.origin == path else "waggle_reward"
