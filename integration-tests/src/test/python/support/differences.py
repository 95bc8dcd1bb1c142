"""Ties a test's allowance for a difference from another library to its entry in docs/reference/differences.md."""

import re
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager

from support.cli import ROOT

PAGE = ROOT / "docs/reference/differences.md"
LISTED = frozenset(re.findall(r"(?m)^\| `([a-z0-9-]+)` \|", PAGE.read_text(encoding="utf-8")))


def intended(name: str) -> AbstractContextManager[None]:
    """Marks a block or a function that allows for a difference, which the manual must list."""
    assert name in LISTED, f"{name} is not listed in {PAGE}"
    return _block()


@contextmanager
def _block() -> Iterator[None]:
    yield
