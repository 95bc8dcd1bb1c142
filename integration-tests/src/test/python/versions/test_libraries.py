"""Runs TRL scripts under earlier releases of transformers, each with the PEFT and TRL of its time."""

import os
import sys
from pathlib import Path

import pytest

from support.cli import run

# These shadow the suite's own packages, so PyTorch and PySpark are not installed again.
RELEASES = {
    "4.45.2": "trl==0.11.4 peft==0.13.2 tokenizers==0.20.3 huggingface_hub==0.25.2 accelerate==1.0.1 tyro==0.8.14 shtab==1.14.2",
    "4.55.4": "trl==0.19.1 peft==0.17.1 tokenizers==0.21.4 huggingface_hub==0.34.4 accelerate==1.10.1 kernels==0.9.0",
}


@pytest.mark.parametrize("release", list(RELEASES))
def test_scripts_for_an_earlier_transformers_run(release, tmp_path):
    libraries = tmp_path / "libraries"
    packages = [f"transformers=={release}", "datasets==4.0.0", *RELEASES[release].split()]
    install = [sys.executable, "-m", "uv", "pip", "install", "--python", sys.executable, "--no-deps", "--target", libraries]
    run(*install, *packages, cwd=tmp_path)
    path = os.pathsep.join(filter(None, [str(libraries), os.environ.get("PYTHONPATH")]))
    variables = {"PYTHONPATH": path, "EXPECTED_TRANSFORMERS": release, "HF_HUB_OFFLINE": "1", "HF_HOME": str(tmp_path / "hub")}
    # The suite's pytest plugins and conftest.py need its own huggingface_hub.
    variables["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    tests = [
        Path(__file__).with_name("earlier_scripts.py"),
        f"--basetemp={tmp_path / 'tests'}",
        "--noconftest",
        "-p",
        "no:cacheprovider",
    ]

    assert " passed" in run(sys.executable, "-m", "pytest", "-q", "--tb=short", *tests, cwd=tmp_path, **variables)
