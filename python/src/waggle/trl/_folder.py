"""Folders on any of Hadoop's file systems, since output_dir may be on HDFS or S3."""

from __future__ import annotations

import functools
import json
import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pyspark.sql import SparkSession

from waggle._jvm import JavaObject, hadoop_settings, java, translated
from waggle._params import PathLike, absolute
from waggle._tables import any_session
from waggle.errors import Error


def storage() -> JavaObject:
    """Returns the JVM's access to files, and starts a session if there is none."""
    spark = any_session()
    return _storage_class(spark)(hadoop_settings(spark))


@functools.lru_cache(maxsize=1)
def _storage_class(spark: SparkSession) -> JavaObject:
    """Cached because `java` makes many calls to the JVM."""
    return java(spark).org.waggle.common.storage.Storage


@dataclass(frozen=True)
class Folder:
    """A folder by its URI. It need not exist."""

    uri: str

    @classmethod
    def at(cls, path: PathLike) -> Folder:
        """Resolves a path as the estimators do."""
        with translated():
            return cls(storage().qualified(absolute(any_session(), os.path.expanduser(path))).toString())

    def __str__(self) -> str:
        return self.uri.removeprefix("file:")

    def __truediv__(self, name: str) -> Folder:
        return Folder(f"{self.uri}/{name}")

    @property
    def name(self) -> str:
        """The last part of the path."""
        return self.uri.rpartition("/")[2]

    @property
    def parent(self) -> Folder:
        """The folder that holds this one."""
        return Folder(self.uri.rpartition("/")[0])

    @property
    def is_local(self) -> bool:
        """Whether Python can open `str(self)`."""
        return self.uri.startswith("file:")

    def names(self) -> list[str]:
        """Lists the files and folders in it."""
        with self._entry(".") as (files, path):
            return [status.getPath().getName() for status in files.list(path)]

    def read(self, name: str) -> Any:
        """Parses a JSON file; None if there is none."""
        with self._entry(name) as (files, path):
            return json.loads(files.read(path)) if files.exists(path) else None

    def write(self, name: str, value: Any) -> None:
        """Replaces a JSON file."""
        with self.adding() as local:
            (local / name).write_text(json.dumps(value, indent=2, sort_keys=True, default=float) + "\n")

    def delete(self, name: str) -> None:
        """Deletes a file or a whole folder in it."""
        with self._entry(name) as (files, path):
            files.delete(path)

    def copy(self, name: str, target: Folder) -> None:
        """Copies a file or a whole folder into another folder."""
        util = java(any_session()).org.apache.hadoop.fs.FileUtil
        with self._entry(name) as (files, path), target._entry(name) as (_, copy):
            util.copy(files.fileSystem(path), path, files.fileSystem(copy), copy, False, files.configuration())

    @contextmanager
    def adding(self) -> Iterator[Path]:
        """Yields an empty local folder. Unless the block fails, its entries then replace those of the same names here."""
        try:
            if self.is_local:
                os.makedirs(str(self), exist_ok=True)
            draft = tempfile.TemporaryDirectory(prefix=".saving-", dir=str(self) if self.is_local else None)
        except OSError as error:
            raise Error(f"Cannot write {self}: {error.strerror} (choose another folder)") from None
        with draft as local:
            yield Path(local)
            for entry in list(Path(local).iterdir()):
                if entry.is_dir():
                    self.delete(entry.name)
                if self.is_local:
                    entry.replace(Path(str(self), entry.name))
                else:
                    Folder(f"file:{local}").copy(entry.name, self)

    @contextmanager
    def _entry(self, name: str) -> Iterator[tuple[JavaObject, JavaObject]]:
        files = storage()
        with translated():
            yield files, files.qualified(f"{self.uri}/{name}")
