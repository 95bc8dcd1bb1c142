"""Builds the emulator on first use. Each part is cached by its sources, so an edit rebuilds only what it affects."""

import os
import re
import shutil
import subprocess
import sys
from functools import cache
from importlib.metadata import version
from pathlib import Path

from gpu.cache import cached
from gpu.emulator import stubs
from support import older

HERE = Path(__file__).resolve().parent
TORCH = ("torch==2.7.1", "typing_extensions")
# DJL loads a library of this name, if there is one, right after libtorch_cuda.so.
OPERATORS = "libnvfuser_codegen.so"
_HEADERS = ("nvidia-cuda-runtime-cu12==12.6.77", "nvidia-cuda-nvcc-cu12==12.6.85")
_COMPILE = ("g++", "-std=c++17", "-O1", "-fPIC", "-c")
_LINK = ("g++", "-shared", "-lc10", "-lc10_cuda", "-ltorch_cpu", "-ltorch_cuda")


@cache
def driver() -> Path:
    """Returns the folder of the emulated `libcuda.so.1`, for `LD_LIBRARY_PATH`."""
    return _stand_ins() / "driver"


@cache
def site() -> Path:
    """Returns a `site-packages` folder with PyTorch on the emulator."""

    def make(out: Path) -> None:
        source = _torch().parent
        (out / "torch/lib").mkdir(parents=True)
        # Hard links, because Java resolves symbolic ones, and libtorch finds NVIDIA's libraries relative to itself.
        for library in (source / "torch/lib").iterdir():
            os.link(library, out / "torch/lib" / library.name)
        for entry in [*source.iterdir(), *_torch().iterdir()]:
            if not (link := out / entry.relative_to(source)).exists():
                link.symlink_to(entry)
        install_under(out)

    return cached("site", [str(_torch()), _stand_ins().name, _operators().parent.name], make)


def install_under(site_packages: Path) -> None:
    """Puts the emulator under the PyTorch 2.7.1 of another environment, in place of any NVIDIA libraries there."""
    _replace(site_packages / "torch/lib" / OPERATORS, _operators())
    for library in (_stand_ins() / "libraries").iterdir():
        installed = list(site_packages.glob(f"**/lib/{library.name}"))
        for target in installed or [site_packages / "nvidia/cuda_runtime/lib" / library.name]:
            _replace(target, library)


def extension(source: Path) -> Path:
    """Returns the library of a C++ extension, such as graph.cpp."""
    return _library("extension.so", [_object(source)])


def packages(name: str, *requirements: str) -> Path:
    """Returns a folder with these Python packages, without their dependencies."""
    install = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--python-version", older.PYTHON]
    return cached(name, [older.PYTHON, *requirements], lambda out: _run(*install, *requirements, "--target", out))


@cache
def python() -> Path:
    """Returns an interpreter that can import the PyTorch of `site`, and has what the tests' scripts use beside it."""
    requirements = [f"{name}=={version(name)}" for name in ("transformers", "peft", "psutil", "py4j")]

    def make(out: Path) -> None:
        (out / "excluded.txt").write_text("torch")
        older.environment(out, "--excludes", out / "excluded.txt", *requirements, "jinja2", "networkx", "sympy")

    return cached("python", [older.PYTHON, *requirements], make) / "bin/python"


def _torch() -> Path:
    return packages("torch", *TORCH) / "torch"


def _stand_ins() -> Path:
    objects = [_object(source) for source in sorted(HERE.glob("driver*.cpp"))]
    return cached("driver", [*objects, HERE / "stubs.py"], lambda out: stubs.link_all(_torch() / "lib", objects, out))


def _operators() -> Path:
    sources = [source for source in sorted(HERE.glob("*.cpp")) if not source.name.startswith("driver")]
    return _library(OPERATORS, [*map(_object, sources), driver() / stubs.DRIVER])


def _library(name: str, inputs: list[Path]) -> Path:
    def make(out: Path) -> None:
        _run(_LINK[0], "-o", out / name, *inputs, f"-L{_torch()}/lib", *_LINK[1:])

    return cached(Path(name).stem, [*_LINK, *inputs], make) / name


def _object(source: Path) -> Path:
    def make(out: Path) -> None:
        nvidia = packages("headers", *_HEADERS) / "nvidia"
        folders = [_torch(), nvidia / "cuda_runtime", nvidia / "cuda_nvcc"]
        includes = [f"-I{folder}/include" for folder in folders]
        # GCC 12 wrongly warns about libtorch's reference counts.
        _run(*_COMPILE, "-Wno-stringop-overflow", *includes, "-o", out / "part.o", source)

    return cached(source.stem, [*_COMPILE, *TORCH, *_HEADERS, *_with_includes(source)], make) / "part.o"


def _with_includes(source: Path) -> list[Path]:
    included = re.findall(r'^#include "(.+)"', source.read_text(), re.MULTILINE)
    return [source, *(file for name in included for file in _with_includes(source.with_name(name)))]


def _replace(target: Path, source: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    # An installer may have linked the file to its own cache, which writing through the link would damage.
    target.unlink(missing_ok=True)
    shutil.copy(source, target)


def _run(*command: str | Path) -> None:
    subprocess.run(command, check=True)
