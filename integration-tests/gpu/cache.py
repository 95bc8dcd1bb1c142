"""Keeps what is slow to make, in folders named after their inputs, so that checkouts can share one cache."""

import fcntl
import hashlib
import os
import shutil
import sys
from collections.abc import Callable, Iterable
from pathlib import Path

_HOME = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
CACHE = Path(os.environ.get("CUDA_EMULATOR_CACHE") or _HOME / "waggle/gpu-tests").absolute()


def cached(name: str, inputs: Iterable[str | Path], make: Callable[[Path], object]) -> Path:
    """Returns the folder that `make` filled for these inputs, which nobody may change. A path stands for its content."""
    digest = hashlib.sha256()
    for value in inputs:
        digest.update(hashlib.sha256(value.read_bytes() if isinstance(value, Path) else value.encode()).digest())
    folder = CACHE / f"{name}-{digest.hexdigest()[:16]}"
    if folder.is_dir():
        return folder
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.is_dir():
            print(f"Preparing {name} in {CACHE}, once; this can take a few minutes", file=sys.stderr)
            partial = Path(f"{folder}.partial")
            shutil.rmtree(partial, ignore_errors=True)
            partial.mkdir()
            make(partial)
            partial.rename(folder)
    return folder
