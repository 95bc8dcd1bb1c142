"""Each instruction set in a process of its own, the build with AddressSanitizer, and the build tool."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from library import HERE, LIBRARY, SETS, build, ops, run_build, supported_sets

# These came from outputs that agree with float64. Every CPU and compiler must give them, so that a run can continue on any
# machine. A change to one of them changes the results of stored runs.
DIGESTS = {
    "product": "8e175bf36a5e01bc",
    "deep_product": "8ee36ab91cd1d886",
    "attention": "0f8ab4922f81cd5a",
    "attention_backward": "d1ced0d7da60e584",
    "cached_attention": "42455b13650405f4",
    "norm": "e77098386717d480",
    "norm_backward": "4b4eb0a30dde9bb7",
    "rotary_angles": "bc5cb2d32b0d7e8d",
    "rotate": "f4c68d072130b4cd",
    "activate": "ae376e91c2682a8c",
    "activate_backward": "0bc24976b9e09f87",
    "score": "944a1c6d361a04e7",
    "score_backward": "38eb3a783ec7391e",
    "sample": "d87fa15c8ea09d11",
    "norm in bfloat16": "4850d96a9dd37fa9",
    "norm_backward in bfloat16": "8b13ec94b557622f",
    "rotate in bfloat16": "d4fe46645b13ff4c",
    "activate in bfloat16": "0c46bc78c5f10085",
    "activate_backward in bfloat16": "70f09208fd7b337e",
    "score in bfloat16": "51c4f7ff5c8c1580",
    "score_backward in bfloat16": "12791c735a532d17",
}

REPORT = """
import json, sys, torch, cases, library
torch.ops.load_library(sys.argv[1])
torch.set_num_threads(2)
print(json.dumps([library.SETS[library.ops.instruction_set()], cases.digests()]))
"""


def python(*arguments, **variables) -> subprocess.CompletedProcess:
    return subprocess.run([sys.executable, *arguments], cwd=HERE, env=os.environ | variables, capture_output=True, text=True)


@pytest.mark.slice
def test_the_best_instruction_set_is_the_default():
    assert SETS[ops.instruction_set()] == (os.environ.get("WAGGLE_CPU_KERNELS") or supported_sets()[-1])


@pytest.mark.slice
@pytest.mark.parametrize("name", supported_sets())
def test_each_instruction_set_gives_the_same_bits(library, name):
    result = python("-c", REPORT, library, WAGGLE_CPU_KERNELS=name)

    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout) == [name, DIGESTS]


def test_an_instruction_set_that_the_cpu_lacks_is_an_error(library):
    missing = next(name for name in SETS if name not in supported_sets())

    result = python("-c", REPORT, library, WAGGLE_CPU_KERNELS=missing)

    assert f"RuntimeError: Invalid WAGGLE_CPU_KERNELS: {missing} (must be one of: {', '.join(supported_sets())})" in result.stderr


@pytest.mark.slice
def test_the_library_needs_only_the_c_library_and_loads_without_libtorch(library):
    headers = subprocess.run(["readelf", "--dynamic", library], capture_output=True, text=True, check=True).stdout
    needed = {line.split("[")[1].split(".")[0] for line in headers.splitlines() if "(NEEDED)" in line}

    assert "libc" in needed
    assert not needed & {"libstdc++", "libgomp", "libtorch_cpu", "libc10"}
    assert python("-c", "import ctypes, sys; ctypes.CDLL(sys.argv[1])", library).returncode == 0


@pytest.mark.slice
def test_the_library_needs_no_newer_glibc_than_the_wheel_declares(library):
    versions = subprocess.run(["readelf", "--version-info", library], capture_output=True, text=True, check=True).stdout

    assert max(int(minor) for minor in re.findall(r"GLIBC_2\.(\d+)", versions)) <= 34
    assert "GLIBC_ABI" not in versions


RELOAD = """
import _ctypes, ctypes, sys, torch
for copy in sys.argv[1:]:
    _ctypes.dlclose(ctypes.CDLL(copy)._handle)
out = torch.empty(1, 2)
torch.ops.waggle_cpu.activate(out, torch.tensor([[1.0, 2.0]]), torch.tensor([[3.0, 4.0]]), 3)
print(out.tolist())
"""


def test_the_operators_survive_unloading_and_a_second_copy_of_the_library(library, tmp_path):
    result = python("-c", RELOAD, library, shutil.copy(library, tmp_path))

    assert result.stdout == "[[3.0, 8.0]]\n", result.stderr


@pytest.fixture(scope="module")
def sanitized(tmp_path_factory) -> dict[str, str]:
    """The environment of a process that runs the library with AddressSanitizer."""
    folder = tmp_path_factory.mktemp("sanitized")
    path = build(folder, folder / "libwaggle_cpu.so", "-O1", "-g1", "-fsanitize=address", CXX="g++")
    # The sanitizer intercepts exceptions, so the C++ runtime must be there when it starts.
    runtimes = [
        subprocess.check_output(["g++", f"-print-file-name={name}"], text=True) for name in ("libasan.so", "libstdc++.so")
    ]
    # Python frees little when it exits. test_resources.py looks for leaks instead.
    return {LIBRARY: str(path), "LD_PRELOAD": ":".join(map(str.strip, runtimes)), "ASAN_OPTIONS": "detect_leaks=0"}


@pytest.mark.parametrize("name", supported_sets())
def test_the_sanitizer_finds_no_invalid_access(sanitized, name):
    # The sanitizer's report would be lost in captured output.
    tests = ["-m", "pytest", "-q", "-x", "-s", "test_accuracy.py", "test_arguments.py"]

    result = python(*tests, **sanitized, WAGGLE_CPU_KERNELS=name, PYTEST_DISABLE_PLUGIN_AUTOLOAD="1")

    assert result.returncode == 0, result.stdout[-3000:] + result.stderr[-6000:]


OVERRUN = """
import ctypes, sys, torch
torch.ops.load_library(sys.argv[1])
row = torch.ones(37)
longer = torch.frombuffer((ctypes.c_float * 38).from_address(row.data_ptr()), dtype=torch.float32)[None]
torch.ops.waggle_cpu.activate(torch.empty(1, 38), longer, row[:0], 0)
"""


def test_the_sanitizer_notices_a_read_past_the_end_of_a_tensor(sanitized):
    assert "heap-buffer-overflow" in python("-c", OVERRUN, sanitized[LIBRARY], **sanitized).stderr


@pytest.fixture
def sources(tmp_path) -> Path:
    """The smallest sources that the build tool takes."""
    (tmp_path / "kernels.cpp").write_text('#include "shared.h"\n')
    (tmp_path / "other.cpp").write_text("int other;\n")
    (tmp_path / "shared.h").write_text("")
    return tmp_path


def test_a_build_compiles_only_what_has_changed(sources):
    def compiled() -> set[str]:
        for old in sources.glob("objects/*.o"):
            os.utime(old, (0, 0))
        assert run_build(sources, sources / "objects", sources / "library.so").returncode == 0
        return {new.name for new in sources.glob("objects/*.o") if new.stat().st_mtime > 0}

    everything = compiled()
    assert everything >= {"portable.o", "other.cpp.o"}
    (sources / "other.cpp").write_text("int changed;\n")
    assert compiled() == {"other.cpp.o"}
    (sources / "shared.h").write_text("// changed\n")
    assert compiled() == everything


def test_a_build_replaces_the_library_only_if_it_differs(sources):
    library = sources / "library.so"

    def is_replaced() -> bool:
        os.utime(library, (0, 0))
        assert run_build(sources, sources / "objects", library).returncode == 0
        return library.stat().st_mtime > 0

    library.write_text("old")
    assert is_replaced()
    assert not is_replaced()
    (sources / "other.cpp").write_text("int changed;\n")
    assert is_replaced()


def test_a_build_without_a_compiler_succeeds_and_leaves_no_old_library(sources):
    (sources / "library.so").write_text("old")

    result = run_build(sources, sources / "objects", sources / "library.so", PATH=str(sources), CXX="")

    assert result.returncode == 0
    assert "Building without the CPU kernels: there is no C++ compiler (install g++ or set CXX)\n" in result.stderr
    assert not (sources / "library.so").exists()


def test_a_missing_source_folder_gets_one_message(tmp_path):
    result = run_build(tmp_path / "missing", tmp_path / "objects", tmp_path / "library.so")

    assert result.returncode == 1
    assert result.stderr.endswith(f"Invalid SOURCES: {tmp_path / 'missing'} (must be the folder of kernels.cpp)\n")


def test_a_wrong_compiler_or_source_fails_the_build(sources):
    (sources / "other.cpp").write_text("#error The source is wrong.\n")

    unknown = run_build(sources, sources / "objects", sources / "library.so", CXX="no-such-compiler")
    broken = run_build(sources, sources / "objects", sources / "library.so")

    assert (unknown.returncode, broken.returncode) == (1, 1)
    assert "Invalid CXX: no-such-compiler (must be a C++ compiler)" in unknown.stderr
    assert "The source is wrong." in broken.stderr
    assert "Cannot compile the CPU kernels: see the messages above" in broken.stderr
