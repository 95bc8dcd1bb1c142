"""Runs TRL scripts under earlier releases of transformers, each with the PEFT and TRL of its time."""

import os
from importlib.metadata import version
from pathlib import Path

import pytest

from support import older
from support.cli import ROOT, run

RELEASES = {
    "4.45.2": "trl==0.11.4 peft==0.13.2 tokenizers==0.20.3 huggingface_hub==0.25.2 accelerate==1.0.1 tyro==0.8.14 shtab==1.14.2",
    "4.55.4": "trl==0.19.1 peft==0.17.1 tokenizers==0.21.4 huggingface_hub==0.34.4 accelerate==1.10.1",
}


@pytest.mark.parametrize("release", list(RELEASES))
def test_scripts_for_an_earlier_transformers_run(release, tmp_path):
    """They need an earlier Python too, for which their tokenizers have a build."""
    wheel = os.environ.get("WAGGLE_WHEEL") or run(ROOT / "deploy/wheel.sh", cwd=ROOT).strip()
    shared = (f"{name}=={version(name)}" for name in ("torch", "pyspark", "pytest"))
    python = older.environment(
        tmp_path, wheel, *shared, f"transformers=={release}", "datasets==4.0.0", *RELEASES[release].split()
    )
    variables = {"EXPECTED_TRANSFORMERS": release, "HF_HUB_OFFLINE": "1", "HF_HOME": str(tmp_path / "hub")}
    variables |= {"PYSPARK_PYTHON": str(python), "PATH": f"{python.parent}{os.pathsep}{os.environ['PATH']}"}
    tests = [
        Path(__file__).with_name("earlier_scripts.py"),
        f"--basetemp={tmp_path / 'tests'}",
        "--noconftest",
        "-p",
        "no:cacheprovider",
    ]

    assert " passed" in run(python, "-m", "pytest", "-q", "--tb=short", *tests, cwd=tmp_path, **variables)
