"""Turns the arguments of `waggle train --remote` into an order, and uploads the local files that its recipe names."""

from __future__ import annotations

import glob
import hashlib
import os
import re
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from pyspark.sql import SparkSession

from waggle import _transfer
from waggle._jobs import Order
from waggle._params import absolute, located
from waggle._transport import call
from waggle._uploads import sent_code, visible_files
from waggle.errors import Error

# The keys that may name a folder or a pattern of data files. Any other must name one file to have it uploaded.
_DATA_KEY = re.compile(r"(.*\.)?(task|held-out|path)(\.=)?")
_FOLDER_DEPTH = 20


def order(spark: SparkSession, arguments: list[str], tags: Sequence[str] | None, priority: int | None) -> Order:
    """Returns what the arguments ask of the server; raises Error if they or their recipe cannot be read."""
    words = {*arguments, *(argument.partition("=")[2] for argument in arguments)}
    request = call(spark, "commands.train", ["train", *arguments], [word for word in words if os.path.exists(word)])
    run, overrides = request["run"], request["overrides"]
    if request["resumes"]:
        reading = call(spark, "commands.changes", overrides)
        stored = call(spark, "recipes.resumable", absolute(spark, run), run)
        folder = stored["folder"]
        if stored["code"] and not any(value["text"].endswith(".py") for value in reading["values"]):
            print(
                "note: the run keeps the code that was uploaded with it; to send your edits, add --reward FILE.py",
                file=sys.stderr,
            )
    else:
        reading = call(spark, "commands.read", request["name"], _content(spark, request["file"]), overrides)
        folder = absolute(spark, run or f"runs/{reading['name']}")
    paths: dict[str, str] = {}
    for value in reading["values"]:
        if value["text"] not in paths and (path := _on_server(spark, value)) != value["text"]:
            paths[value["text"]] = path
    overrides = call(spark, "commands.relocated", reading["recipe"], overrides, paths)
    kind: Any = "RESUME" if request["resumes"] else "TRAIN"
    return Order(spark, kind, folder, overrides, not run, tags=tags, priority=priority, recipe=reading["recipe"])


def _content(spark: SparkSession, file: str | None) -> bytes:
    if file is None:
        return b"{}"
    try:
        return Path(file).read_bytes()
    except OSError as error:
        if re.match(r"\w[\w+.-]+:/", file) and (content := _transfer.read(spark, file)):
            return content
        raise Error(f"Cannot read {file}: {error.strerror}") from None


def _on_server(spark: SparkSession, value: dict[str, Any]) -> str:
    """Returns the server's path for a value that names a file or a model, and any other value as it is."""
    text: str = value["text"]
    is_data = _DATA_KEY.fullmatch(value["key"]) is not None
    if value["isModel"]:
        return located(spark, text) if os.path.exists(text) or _server_has(spark, text) else text
    if value["key"].endswith("executable"):
        return text
    if text.endswith(".py") and os.path.isfile(text):
        return sent_code(spark, Path(os.path.abspath(text)))
    if is_data:
        entries = [text] if os.path.exists(text) else glob.glob(text)
    else:
        entries = [text] if os.path.isfile(text) and Path(text).suffix else []
    files = [file for entry in entries for file in visible_files(Path(os.path.abspath(entry)), _FOLDER_DEPTH)]
    if entries and not (os.path.isabs(text) and _server_has(spark, entries[0]) and _is_shared(spark, text, files)):
        return _uploaded(spark, text, files)
    return absolute(spark, text) if is_data and _server_has(spark, text) else text


def _server_has(spark: SparkSession, text: str) -> bool:
    return bool(text) and ":" not in text and bool(call(spark, "files.exists", absolute(spark, text)))


def _is_shared(spark: SparkSession, text: str, files: list[Path]) -> bool:
    """Returns whether a path means the same files on the server. Only those that have another time there are read."""
    stamps = call(spark, "files.stamps", text, _FOLDER_DEPTH)

    def is_same(file: Path) -> bool:
        own, (size, time) = file.stat(), stamps.get(str(file), (None, None))
        if own.st_size != size:
            return False
        return bool(int(own.st_mtime) == time or _sha256(file) == call(spark, "files.sha256", str(file)))

    # Shared storage may have files that only the server can read.
    is_closed = os.path.exists(text) and not os.access(text, os.R_OK)
    return is_closed or (all(map(os.path.exists, stamps)) and all(map(is_same, files)))


def _sha256(file: Path) -> str:
    digest = hashlib.sha256()
    with file.open("rb") as content:
        while part := content.read(1 << 20):
            digest.update(part)
    return digest.hexdigest()


def _uploaded(spark: SparkSession, text: str, files: list[Path]) -> str:
    size = sum(file.stat().st_size for file in files)
    root = call(spark, "files.reserve", size)
    print(f"uploading {text} ({size / 2**20:,.1f} MiB)", file=sys.stderr)
    for file in files:
        _transfer.upload(spark, file, f"file:{root}{file}")
    return f"{'' if call(spark, 'files.isLocalByDefault') else 'file:'}{root}{os.path.abspath(text)}"
