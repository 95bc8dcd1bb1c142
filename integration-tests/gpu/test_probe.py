"""The probe of a Python's PyTorch names any library of NVIDIA's that the JVM would miss."""

import json
import os
import shutil
import sys
from pathlib import Path

import pytest

from gpu.emulator import build
from gpu.emulator.gpus import driver_variables
from support.cli import ROOT, run

PROBE = ROOT / "executor/src/main/resources/org/waggle/executor/host/cuda/find_torch.py"
NVIDIA = "nvidia/cuda_runtime/lib"


@pytest.fixture
def packages(tmp_path: Path) -> Path:
    """A whole PyTorch, with a copy of the stand-ins for NVIDIA's libraries."""
    (tmp_path / "torch/lib").mkdir(parents=True)
    for file in [build.site() / "torch/__init__.py", build.site() / "torch/version.py", *build.site().glob("torch/lib/*")]:
        (tmp_path / file.relative_to(build.site())).symlink_to(file)
    shutil.copytree(build.site() / NVIDIA, tmp_path / NVIDIA)
    return tmp_path


def probe_error(packages: Path, *library_folders: Path) -> str:
    path = os.pathsep.join([*map(str, library_folders), driver_variables()["LD_LIBRARY_PATH"]])
    script = (sys.executable, "-c", PROBE.read_text(), "2.7.1")
    return json.loads(run(*script, cwd=packages, PYTHONPATH=str(packages), LD_LIBRARY_PATH=path))["error"]


def compile_library(target: Path, source: str, *inputs: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    (file := target.with_suffix(".c")).write_text(source)
    options = ("-shared", "-fPIC", f"-Wl,-soname,{target.name},--no-as-needed")
    run("g++", *options, "-o", target, *inputs, "-xc", file, cwd=target.parent)
    file.unlink()


def test_a_whole_installation_passes(packages):
    assert probe_error(packages) == ""


@pytest.mark.parametrize("library", ["libcublas.so.12", "libcudnn.so.9", "libnccl.so.2", "libcusolver.so.11", "libnvrtc.so.12"])
def test_a_missing_library_is_named(packages, library):
    (packages / NVIDIA / library).unlink()

    assert probe_error(packages).startswith(f"{library}: cannot open shared object file")


def test_an_older_toolkit_in_the_library_path_does_not_fail_a_whole_installation(packages):
    own, older = (packages / folder / "libnvJitLink.so.12" for folder in ("nvidia/nvjitlink/lib", "toolkit"))
    compile_library(own, "int newer() { return 0; }")
    compile_library(older, "")
    # Like the real cuSPARSE, this library needs the newer linker and has no path to it.
    (linking := packages / "torch/lib/libtorch_cuda_linalg.so").unlink()
    compile_library(linking, "int newer(); int solve() { return newer(); }", own)

    assert probe_error(packages, older.parent) == ""
    own.unlink()
    assert "undefined symbol: newer" in probe_error(packages, older.parent)
