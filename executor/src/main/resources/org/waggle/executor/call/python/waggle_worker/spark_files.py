"""Gives the user's code the files of addFile, addArchive and addPyFile, as a PySpark worker does."""

from __future__ import annotations

import importlib
import os
import sys
from collections.abc import Sequence
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from types import ModuleType

ROOT = Path(os.environ.get("WAGGLE_SPARK_FILES", "")).absolute()
# Where PySpark 3.5 and 4 define SparkFiles.
MODULES = ("pyspark.files", "pyspark.core.files")


def configure_on_import() -> None:
    """Makes SparkFiles work once it is imported. Importing PySpark here would slow down code that does not use it."""
    sys.meta_path.insert(0, Finder())
    for name in sys.modules.keys() & MODULES:
        configure(sys.modules[name])


def configure(module: ModuleType) -> None:
    module.SparkFiles._root_directory = str(ROOT)
    module.SparkFiles._is_running_on_worker = True
    module.SparkFiles.get = locate


def locate(filename: str) -> str:
    """Returns the path of an added file. A server's run has its own archives, whose names have a prefix."""
    archives = [ROOT / f"{prefix}{filename}"] if (prefix := os.environ.get("WAGGLE_ARCHIVES")) else []
    paths = [*archives, *(own / filename for own in folders())]
    return str(next((path for path in paths if path.exists()), ROOT / filename))


def folders() -> list[Path]:
    """Returns where the added files are. A server's run has its own, since other sessions may use the same names."""
    return [ROOT / own, ROOT] if (own := os.environ.get("WAGGLE_ARTIFACTS")) else [ROOT]


class Finder(MetaPathFinder):
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path, target) if name in MODULES else None
        if spec and spec.loader:
            spec.loader = ConfiguringLoader(spec.loader)
        return spec


class ConfiguringLoader(Loader):
    def __init__(self, loader: Loader) -> None:
        self.loader = loader

    def exec_module(self, module: ModuleType) -> None:
        self.loader.exec_module(module)
        configure(module)


def extend_path(includes: Sequence[str]) -> None:
    """Makes the added modules and archives importable, and PySpark itself, which a cluster may have only as part of Spark.

    Args:
        includes: Names of the archives of addPyFile, which take precedence over installed packages. Only a pickle lists them.
    """
    added = folders() if "WAGGLE_SPARK_FILES" in os.environ else []
    last = [entry for folder in added for entry in (folder, *sorted(folder.glob("*.zip")), *sorted(folder.glob("*.egg")))]
    if "SPARK_HOME" in os.environ:
        last += sorted(Path(os.environ["SPARK_HOME"]).glob("python/lib/*.zip"))
    first = [str(ROOT / name) for name in reversed(includes)]
    sys.path[:] = dict.fromkeys([*sys.path[:1], *first, *sys.path[1:], *map(str, last)])
    importlib.invalidate_caches()


def is_not_added(failure: BaseException) -> bool:
    """Returns whether it reports a missing file whose path SparkFiles may have given."""
    is_used = not sys.modules.keys().isdisjoint(MODULES)
    return is_used and isinstance(failure, FileNotFoundError) and Path(str(failure.filename)).is_relative_to(ROOT)
