"""The earlier Python and Java that some tests need, since PySpark 3.5 and 4.1 and PyTorch 2.7.1 predate the current ones."""

import sys
from pathlib import Path

from support.cli import run

PYTHON = "3.11"


def environment(folder: Path, *arguments: str | Path) -> Path:
    """Creates a virtual environment with that Python, and passes the arguments to its installer. Returns its interpreter."""
    run(
        sys.executable,
        "-m",
        "uv",
        "venv",
        "--no-project",
        "--allow-existing",
        "--relocatable",
        "--python",
        PYTHON,
        folder,
        cwd=folder,
    )
    run(sys.executable, "-m", "uv", "pip", "install", "--python", folder, *arguments, cwd=folder)
    return folder / "bin/python"


def java_home() -> str:
    """Returns the folder of Java 17, which .ci/run installs."""
    return str(next(Path("/usr/lib/jvm").glob("*-17-*")))
