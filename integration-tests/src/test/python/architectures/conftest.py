"""Reference folders, each generated when a test first needs it. `WAGGLE_PARITY_FOLDERS` keeps them between sessions."""

import json
import os
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from architectures.generate import generate
from support.cli import SPARK, Row, SharedJvm


@pytest.fixture(scope="session")
def reference(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Path]:
    root = Path(os.environ.get("WAGGLE_PARITY_FOLDERS", tmp_path_factory.getbasetemp() / "references")).absolute()

    def generated(name: str) -> Path:
        if not (root / name / "golden.json").exists():
            generate(name, root / name)
        return root / name

    return generated


@pytest.fixture
def folder(name: str, reference: Callable[[str], Path]) -> Path:
    return reference(name)


@pytest.fixture
def golden(folder: Path) -> Row:
    return json.loads((folder / "golden.json").read_text(encoding="utf-8"))


@pytest.fixture(scope="module")
def shared_spark(waggle: SharedJvm) -> Iterator[None]:
    """Commands use a running context, which saves starting one for each."""
    settings = waggle.jvm.java.util.Collections.singletonMap("spark.ui.enabled", "false")
    context = waggle.jvm.org.waggle.driver.spark.SparkSessions.open("architectures", SPARK[1], settings)
    session = waggle.jvm.org.apache.spark.sql.SparkSession.builder().sparkContext(context.sc()).getOrCreate()
    yield
    session.stop()
