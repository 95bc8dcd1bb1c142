"""Folders on any of Hadoop's file systems, since output_dir may be on HDFS or S3."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from waggle import _transfer
from waggle._jvm import is_remote
from waggle._params import PathLike, absolute
from waggle._tables import any_session
from waggle._transport import call
from waggle._umask import open_weights
from waggle.errors import Error


@dataclass(frozen=True)
class Folder:
    """A folder by its URI. It need not exist."""

    uri: str
    # Whether it is on this machine even through Spark Connect. Only `adding` and `names` then work.
    is_own: bool = False

    @classmethod
    def at(cls, path: PathLike) -> Folder:
        """Resolves a path as the estimators do."""
        spark = any_session()
        return cls(call(spark, "files.qualified", absolute(spark, os.path.expanduser(path))))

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
        return self.is_own or (self.uri.startswith("file:") and not is_remote(any_session()))

    def note_if_remote(self) -> None:
        """Tells a Spark Connect client that what it has saved here is not on its own disk."""
        if is_remote(any_session()):
            print(f'note: saved on the server; waggle.download("{self}", LOCAL_FOLDER) copies that folder here')

    def names(self) -> list[str]:
        """Lists the files and folders in it."""
        return os.listdir(str(self)) if self.is_own else list(call(any_session(), "files.list", self.uri))

    def read(self, name: str) -> Any:
        """Parses a JSON file; None if there is none."""
        return json.loads(_transfer.read(any_session(), (self / name).uri) or "null")

    def write(self, name: str, value: Any) -> None:
        """Replaces a JSON file."""
        with self.adding() as local:
            (local / name).write_text(json.dumps(value, indent=2, sort_keys=True, default=float) + "\n")

    def ignore(self, names: Iterable[str]) -> None:
        """Adds folders in it to its .gitignore, which the Hub obeys too, but only at the root of an upload."""
        text = _transfer.read(any_session(), (self / ".gitignore").uri)
        if lines := [line for name in names if (line := f"/{name}/".encode()) not in text.splitlines()]:
            with self.adding() as local:
                (local / ".gitignore").write_bytes(b"".join(line + b"\n" for line in text.splitlines() + lines))

    def delete(self, name: str) -> None:
        """Deletes a file or a whole folder in it."""
        call(any_session(), "files.delete", (self / name).uri)

    def copy(self, name: str, target: Folder) -> None:
        """Copies a file or a whole folder into another folder."""
        call(any_session(), "files.copy", (self / name).uri, (target / name).uri)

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
            open_weights(Path(local))
            for entry in list(Path(local).iterdir()):
                if entry.is_dir() and entry.name in self.names():
                    self.delete(entry.name)
                if self.is_local:
                    entry.replace(Path(str(self), entry.name))
                elif is_remote(spark := any_session()):
                    with _transfer.scratch(spark) as sent:
                        _transfer.upload(spark, entry, f"{sent}/{entry.name}")
                        Folder(sent).copy(entry.name, self)
                else:
                    Folder(f"file:{local}").copy(entry.name, self)
