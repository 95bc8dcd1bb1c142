"""Fixtures and options of all suites."""

import gc
from collections.abc import Iterator
from pathlib import Path

import kernels
import pytest

from support.browser import chromium
from support.cli import SharedJvm, shared_jvm
from support.lookups import cache_lookups
from support.published import SMOLLM2, SST2, download


def refuse_kernel(name: str, *_: object, **__: object) -> None:
    raise FileNotFoundError(f"The tests download no kernels: {name}")


# PEFT imports bitsandbytes, which on some CPUs would fetch unpinned code from the Hub. It falls back to its own.
kernels.get_kernel = refuse_kernel


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--model", action="append", default=[], type=Path, help="a further model folder for parity/test_inference.py"
    )


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Iterator[None]:
    """Keeps the garbage collector from scanning the imported libraries again and again."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


def pytest_unconfigure() -> None:
    # Native modules would report frozen objects as leaks.
    gc.unfreeze()


@pytest.fixture(scope="session", autouse=True)
def _cached_lookups() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        cache_lookups(patch)
        yield


@pytest.fixture(scope="session")
def waggle(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SharedJvm]:
    with shared_jvm(tmp_path_factory.mktemp("jvm")) as jvm:
        yield jvm


@pytest.fixture(scope="session")
def smollm2() -> Path:
    """Downloads SmolLM2-135M-Instruct (270 MB) into the Hugging Face cache."""
    return download(SMOLLM2)


@pytest.fixture(scope="session")
def sst2() -> Path:
    """Downloads the sentiment recipes' reward model (270 MB) into the Hugging Face cache."""
    return download(SST2)


@pytest.fixture
def browser(tmp_path):
    with chromium(tmp_path / "profile") as started:
        yield started
