"""A test that takes `family` or `lora` runs for each of their values. CI's slice has one family."""

from collections.abc import Callable
from functools import cache

import pytest

from parity.comparison import Comparison
from parity.methods import Method
from support.chat_models import FAMILIES, QWEN3, Family
from support.cli import SharedJvm
from support.slices import sliced


@pytest.fixture(params=sliced(FAMILIES, QWEN3), ids=lambda family: family.name)
def family(request: pytest.FixtureRequest) -> Family:
    return request.param


@pytest.fixture(params=[False, True], ids=["full", "lora"])
def lora(request: pytest.FixtureRequest) -> bool:
    return request.param


@pytest.fixture(scope="session")
def compare(waggle: SharedJvm, tmp_path_factory: pytest.TempPathFactory) -> Callable[..., Comparison]:
    """Returns the same comparison for the same arguments, so tests share their runs."""

    @cache
    def comparison(method: Method, family: Family, *, lora: bool) -> Comparison:
        return Comparison(waggle, tmp_path_factory.mktemp(f"{method.name}-{family.name}-"), method, family, lora)

    return comparison
