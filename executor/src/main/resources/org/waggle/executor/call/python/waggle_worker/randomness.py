"""Gives concurrent calls their own state behind the functions of `random` and `numpy.random`."""

from __future__ import annotations

import contextlib
import contextvars
import functools
import random
import sys
from collections.abc import Callable, Iterator
from types import ModuleType
from typing import Any

# The current call's seed, and the generators that it has used by their class.
CURRENT: contextvars.ContextVar[tuple[int, dict[type, Any]] | None] = contextvars.ContextVar("generators", default=None)


@contextlib.contextmanager
def seeded(seed: int) -> Iterator[None]:
    """Seeds the calling thread, and the coroutines that it starts."""
    if "numpy" in sys.modules:
        redirect(sys.modules["numpy"].random, sys.modules["numpy"].random.RandomState)
    token = CURRENT.set((seed, {}))
    try:
        yield
    finally:
        CURRENT.reset(token)


def redirect_random() -> None:
    """Must precede the user's code, which may import the functions by name."""
    redirect(random, random.Random)


@functools.lru_cache(maxsize=2)
def redirect(module: ModuleType, generator: type) -> None:
    """Replaces the module's functions that stand for methods of its global generator."""
    for name in module.__all__:
        if hasattr(generator, name):
            setattr(module, name, redirected(module, name, generator))


def redirected(module: ModuleType, name: str, generator: type) -> Callable[..., Any]:
    original = getattr(module, name)

    @functools.wraps(original)
    def function(*arguments: Any, **keywords: Any) -> Any:
        current = CURRENT.get()
        if current is None:
            return original(*arguments, **keywords)
        seed, generators = current
        if generator not in generators:
            generators[generator] = generator(seed % 2**32)
        return getattr(generators[generator], name)(*arguments, **keywords)

    function.__module__, function.__qualname__ = module.__name__, name  # For pickle.
    return function
