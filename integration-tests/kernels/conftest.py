"""Loads the library once for all tests."""

import os
from pathlib import Path

import pytest
import torch

from library import LIBRARY, OBJECTS, build


@pytest.fixture(scope="session", autouse=True)
def library(tmp_path_factory: pytest.TempPathFactory) -> Path:
    given = os.environ.get(LIBRARY)
    path = Path(given) if given else build(OBJECTS, tmp_path_factory.mktemp("kernels") / "libwaggle_cpu.so")
    torch.ops.load_library(path)
    # The tests ask for threads where they matter.
    torch.set_num_threads(1)
    return path
