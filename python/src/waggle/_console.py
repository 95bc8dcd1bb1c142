"""Keeps the messages that can quote the training data away from W&B, which uploads what a script prints."""

from __future__ import annotations

import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager

_LOCK = threading.RLock()


@contextmanager
def uncaptured() -> Iterator[None]:
    """Lets the block write to the standard streams without the `write` that importing wandb has put on them."""
    with _LOCK:
        own = (getattr(stream, "__dict__", {}) for stream in (sys.stdout, sys.stderr))
        hooks = [(each, each.pop("write")) for each in own if _is_wandbs(each.get("write"))]
        try:
            yield
        finally:
            for attributes, write in hooks:
                attributes["write"] = write


def _is_wandbs(function: object) -> bool:
    return str(getattr(function, "__module__", "")).startswith("wandb.")
