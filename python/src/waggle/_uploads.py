"""Sends code to a Spark Connect server, with the modules and data files that a classic driver would find for it.

The JVM says what a text refers to, and this module looks for it on the client's disk. The worker's `uploads` is the other end.
"""

from __future__ import annotations

import json
import os
import weakref
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path
from typing import Any

from pyspark.sql import SparkSession

from waggle._fingerprints import is_installed
from waggle._jvm import is_remote
from waggle._transfer import upload
from waggle._transport import call

_MARKER = ".waggle-upload"
# The recipe keys at or below which a string may name a file of code.
_CODE_KEYS = {"reward", "rewards", "environment", "file"}

# The server's path for each version of a file and of all that it uses.
_SENT: weakref.WeakKeyDictionary[SparkSession, dict[object, str]] = weakref.WeakKeyDictionary()


def with_uploads(spark: SparkSession, value: Any, path: str) -> Any:
    """Returns the value of a recipe's dotted path, with the server's copies in place of this client's files of code."""
    if not is_remote(spark):
        return value
    if isinstance(value, dict):
        return {key: with_uploads(spark, item, f"{path}.{key}") for key, item in value.items()}
    if isinstance(value, list):
        return [with_uploads(spark, item, path) for item in value]
    is_code = isinstance(value, str) and value.endswith((".py", ".pkl")) and not _CODE_KEYS.isdisjoint(path.split("."))
    return sent_code(spark, Path(os.path.abspath(value))) if is_code and os.path.isfile(value) else value


def sent_code(spark: SparkSession, file: Path) -> str:
    """Uploads the code at an absolute path, unless the server has it, and returns its path there."""
    destination = call(spark, "code.destination")
    header, _, pickled = file.read_bytes().partition(b"\n")
    manifest = json.loads(header) if file.suffix == ".pkl" and header.startswith(b"{") else None
    used = _UsedFiles.of_source(spark, file) if manifest is None else _UsedFiles.of_pickle(spark, manifest)
    files = used.within(destination["maxBytes"], destination["maxFiles"])
    # A pickle's name has the hash of its content.
    version = (file.name if manifest else file, Path.cwd(), *((one, one.stat().st_mtime_ns) for one in files))
    sent = _SENT.setdefault(spark, {})
    if version not in sent or not call(spark, "files.renew", sent[version]):
        root, folders = destination["folder"], [*map(str, used.roots), os.getcwd()]
        for one in files:
            upload(spark, one, f"file:{root}{one}")
        call(spark, "files.replace", f"file:{root}/{_MARKER}", os.getcwd().encode())
        for folder in filter(os.path.isdir, set(folders)):  # addArtifact makes an archive an import root.
            call(spark, "files.replace", f"file:{root}{folder}/.keep", b"")  # Executors get no empty folders.
        if manifest is not None:
            roots = [f"{root}{folder}" for folder in used.roots] or [root]
            moved = manifest | {"roots": roots, "client_folders": folders, "executable": destination["python"]}
            draft = file.with_suffix(".sent")
            draft.write_bytes(json.dumps(moved).encode() + b"\n" + pickled)
            upload(spark, draft, f"file:{root}/{file.name}")
        sent[version] = f"{root}{file}" if manifest is None else f"{root}/{file.name}"
    return sent[version]


@dataclass
class _UsedFiles:
    """The modules below the import roots that code may import, and the files and folders that it or they name."""

    spark: SparkSession
    roots: list[Path]
    sources: set[Path] = field(default_factory=set)
    named: set[Path] = field(default_factory=set)

    @classmethod
    def of_source(cls, spark: SparkSession, file: Path) -> _UsedFiles:
        root = next((folder for folder in file.parents if not (folder / "__init__.py").exists()), file.parent)
        used, relative = cls(spark, [root, file.parent]), file.relative_to(root)
        used._add_modules([str(relative), *(str(package / "__init__.py") for package in relative.parents)])
        return used

    @classmethod
    def of_pickle(cls, spark: SparkSession, manifest: dict[str, Any]) -> _UsedFiles:
        used = cls(spark, [Path(os.path.abspath(root)) for root in manifest["roots"]])
        if "channel" not in manifest:  # Otherwise the function runs here.
            used._add_modules(used._scan("", f"import {', '.join(manifest['modules'])}", Path.cwd()))
            for origin, lines in manifest["lines"].items():
                used._scan("", "".join(lines.values()), Path(os.path.abspath(origin)).parent)
            own = [Path.cwd(), *used.roots]
            paths = (Path(os.path.abspath(path)) for path in manifest["paths"])
            used.named.update(path for path in paths if path not in own and any(_is_visible(path, root) for root in own))
        return used

    def _add_modules(self, pending: list[str]) -> None:
        while pending:
            name = pending.pop()
            file = next((root / name for root in self.roots if os.path.isfile(root / name)), None)
            if file is not None and file not in self.sources:
                self.sources.add(file)
                # This only looks for names. The file is sent as bytes, which Python decodes when it imports them.
                pending += self._scan(name, file.read_text(encoding="utf-8-sig", errors="replace"), file.parent)

    def _scan(self, name: str, code: str, folder: Path) -> list[str]:
        """Adds the data that code names, and returns the files that it may import."""
        found = call(self.spark, "code.references", name, code)
        for base in {folder, Path.cwd()}:
            self.named.update(Path(os.path.abspath(base / path)) for path in found["paths"] if os.path.exists(base / path))
            for glob in found["globs"]:
                self.named.update(file for file in visible_files(base, glob["depth"]) if file.match(glob["pattern"]))
        if found["listsOwnFolder"]:
            self.named.update(visible_files(folder, 1))
        return list(found["modules"])

    def within(self, max_bytes: int, max_files: int) -> list[Path]:
        """Returns the sources and as many data files as fit: single files first, from the smallest, and then folders."""
        files, omitted = set(self.sources), []
        size = _size(files)
        for path in sorted(self.named, key=lambda path: (path.is_dir(), path.stat().st_size, path)):
            more = set(islice(visible_files(path, max_files), max_files + 1)) - files
            if len(files) + len(more) <= max_files and size + _size(more) <= max_bytes:
                files, size = files | more, size + _size(more)
            else:
                omitted.append(str(path))
        if omitted:
            print(
                f"note: the code names {omitted[0]}{' and more' * (len(omitted) > 1)}, which is not sent: the limit is"
                f" {max_bytes >> 20} MiB in {max_files} files (if it is needed, put it on storage that the executors read)"
            )
        return sorted(files)


def _is_visible(path: Path, root: Path) -> bool:
    """Hidden files tend to hold secrets."""
    return path.is_relative_to(root) and "/." not in f"/{path.relative_to(root)}" and not is_installed(path)


def visible_files(entry: Path, depth: int) -> Iterator[Path]:
    """Yields the readable files at or below a path, without hidden ones."""
    if not os.access(entry, os.R_OK):
        return
    if entry.is_file():
        yield entry
    elif entry.is_dir() and depth > 0:
        for child in sorted(entry.glob("[!.]*")):
            yield from visible_files(child, depth - 1)


def _size(files: Iterable[Path]) -> int:
    return sum(file.stat().st_size for file in files)
