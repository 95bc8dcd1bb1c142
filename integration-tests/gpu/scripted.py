"""Runs the engine's scripts as Python in the emulator's own PyTorch, which takes seconds less than a JVM."""

import json
import os
import runpy
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

from gpu.emulator import build
from gpu.emulator.gpus import Gpus
from support.cli import ROOT, environment


def printed_by(file: str, log: Path | None = None) -> Any:
    """Runs a file of this folder with one GPU that computes values, and returns the JSON that it prints."""
    folders = ["executor/src/main/torchscript", "integration-tests", "integration-tests/src/test/python"]
    path = os.pathsep.join([str(build.site()), *(str(ROOT / folder) for folder in folders)])
    variables = environment(**Gpus(tf32=False).environment(log), PYTHONPATH=path, PYTHONDONTWRITEBYTECODE="1")
    command = [build.python(), "-m", __name__, Path(__file__).with_name(file)]
    return json.loads(subprocess.run(command, env=variables, stdout=subprocess.PIPE, check=True, timeout=600).stdout)


if __name__ == "__main__":
    import torch

    torch.ops.load_library(Path(os.environ["PYTORCH_LIBRARY_PATH"], build.OPERATORS))
    torch.set_num_threads(1)
    torch._C._set_graph_executor_optimize(False)
    # Autograd's thread for the GPU can abort the process as Python exits.
    torch.autograd.set_multithreading_enabled(False)
    sys.modules |= {name: import_module(f"without_{name}") for name in ("cpu_kernels", "onednn")}
    runpy.run_path(sys.argv[1])
