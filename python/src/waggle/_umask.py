"""This program's umask, which may have changed since its JVM started."""

from __future__ import annotations

import os
import re
from contextlib import suppress
from pathlib import Path


def umask() -> int:
    """Returns the permissions that new files do not get."""
    with suppress(OSError):
        if shown := re.search(rb"(?m)^Umask:\s*(\d+)", Path("/proc/self/status").read_bytes()):
            return int(shown[1], 8)
    # Elsewhere it can only be read by setting it. A file that another thread creates meanwhile is private.
    mask = os.umask(0o077)
    os.umask(mask)
    return mask


def open_weights(folder: Path) -> None:
    """Makes the weights below a folder follow the umask. safetensors leaves its files to their owner alone."""
    for file in folder.rglob("*.safetensors"):
        # A link shares its permissions with a file in the Hub's cache.
        if not file.is_symlink() and file.stat().st_nlink == 1:
            file.chmod(0o666 & ~umask())
