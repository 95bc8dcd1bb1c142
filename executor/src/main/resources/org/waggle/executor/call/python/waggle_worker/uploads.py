"""Lets code that a Spark Connect client has sent find its files where it would on the client."""

from __future__ import annotations

import os
from pathlib import Path, PurePath
from typing import Any

MARKER = ".waggle-upload"


def enter(code_folder: str) -> Path | None:
    """Changes to the copy of the client's working folder, and returns the upload's root; None if the code is no upload."""
    root = next((folder for folder in Path(code_folder, MARKER).parents if os.path.exists(folder / MARKER)), None)
    if root is not None:
        os.chdir(f"{root}{(root / MARKER).read_text(encoding='utf-8')}")
    return root


def redirect(namespace: dict[str, Any], root: Path, folders: list[str]) -> None:
    """Points global variables such as __file__ at the copies, if they hold paths within the client's own folders."""
    for name, value in namespace.items():
        if type(value) is str or isinstance(value, PurePath):
            is_own = any(f"{value}/".startswith(f"{folder}/") for folder in folders)
            if is_own and (name == "__file__" or os.path.exists(f"{root}{value}")):
                namespace[name] = type(value)(f"{root}{value}")
