"""Builds and loads the CPU kernels. See docs/internals/cpu-kernels.md."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import torch

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
SOURCES = ROOT / "executor/src/main/cpp/kernels"
# Maven's folder, so that the tests link the very objects of the jar's library.
OBJECTS = ROOT / "executor/target/kernels"
# Names a library that is already built. Child processes get it.
LIBRARY = "WAGGLE_TEST_KERNELS"
SETS = ["portable", "avx2", "avx512", "neon"]

ops = torch.ops.waggle_cpu


def run_build(sources: Path, objects: Path, library: Path, *flags: str, **variables: str) -> subprocess.CompletedProcess:
    home = os.environ.get("JAVA_HOME")
    java = Path(home, "bin/java") if home else shutil.which("java")
    command = [java, "-XX:TieredStopAtLevel=1", SOURCES / "Build.java", sources, objects, library, *flags]
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True)


def build(objects: Path, library: Path, *flags: str, **variables: str) -> Path:
    result = run_build(SOURCES, objects, library, *flags, **variables)
    assert library.exists(), result.stderr
    return library


def supported_sets() -> list[str]:
    """The instruction sets of this CPU, from the least preferred."""
    flags = set(Path("/proc/cpuinfo").read_text().split())
    needs = {
        "portable": [],
        "avx2": ["avx2", "fma"],
        "avx512": ["avx512f", "avx512vl", "avx512dq", "avx512bw"],
        "neon": ["asimd"],
    }
    return [name for name in SETS if flags.issuperset(needs[name])]


@contextmanager
def threads(count: int) -> Iterator[None]:
    before = torch.get_num_threads()
    torch.set_num_threads(count)
    try:
        yield
    finally:
        torch.set_num_threads(before)
