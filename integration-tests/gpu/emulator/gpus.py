"""The environment variables that give a process emulated GPUs."""

import os
from dataclasses import dataclass
from enum import IntEnum
from pathlib import Path

from gpu.emulator import build

# The tests marked `real_gpu` then run on this machine's first GPU, where nothing is counted.
REAL = os.environ.get("WAGGLE_REAL_GPU") == "1"
GRAPH_EXTENSION = build.HERE.parents[2] / "executor/src/main/cpp/graph.cpp"


class Peers(IntEnum):
    """What becomes of a copy from one GPU to another."""

    NO_ACCESS = 0
    SOUND = 1
    ZEROS = 2
    # Copies from GPU 1 that change the type lose their second half.
    CONVERSIONS_CUT = 3


@dataclass(frozen=True)
class Gpus:
    """A machine's GPUs.

    Attributes:
        memory_mib: the memory of each GPU, so that one process can have several sizes. Processes do not share it.
        context_mib: how much of that a CUDA context takes.
        values: without, nothing is computed and downloads give zeros, so that a model of real size costs little.
        capability: 60, 70, 75, 80, 86, 89, 90 or 120.
        kernels: without, every launch fails as on a GPU that libtorch was not built for.
        virtual_memory: without, the allocator's expandable segments fail, as on some virtual GPUs.
        mig: NVML refuses to list a GPU's processes, as on a MIG slice.
        peers: whether the GPUs report peer access, and whether it works.
        most_peers: how many other GPUs one can get access to.
        tf32: without, Waggle is told to multiply in full float32, which can be compared closely with the CPU.
        graphs: builds and loads the CUDA graph extension.
        delay_ms: each call of a script first waits for a random time up to this.
    """

    memory_mib: tuple[int, ...] = (23028,)
    context_mib: int = 0
    values: bool = True
    capability: int = 80
    kernels: bool = True
    virtual_memory: bool = True
    mig: bool = False
    peers: Peers = Peers.NO_ACCESS
    most_peers: int = 8
    tf32: bool = True
    graphs: bool = False
    delay_ms: int = 0

    def hardware(self, log: Path | None = None) -> dict[str, str]:
        """Returns the variables of the GPUs and their driver, for a PyTorch that `build.install_under` has prepared."""
        settings = {
            "GPUS": len(self.memory_mib),
            "MEMORY_MIB": ",".join(map(str, self.memory_mib)),
            "CONTEXT_MIB": self.context_mib,
            "VALUES": int(self.values),
            "CAPABILITY": self.capability,
            "DELAY_MS": self.delay_ms,
            "KERNELS": int(self.kernels),
            "VIRTUAL_MEMORY": int(self.virtual_memory),
            "MIG": int(self.mig),
            "PEERS": int(self.peers),
            "MOST_PEERS": self.most_peers,
        }
        variables = {f"CUDA_EMULATOR_{name}": str(value) for name, value in settings.items()} | driver_variables()
        if log:
            log.mkdir(parents=True, exist_ok=True)
            variables["CUDA_EMULATOR_LOG"] = str(log.absolute())
        return variables if self.tf32 else variables | {"TORCH_ALLOW_TF32_CUBLAS_OVERRIDE": "0"}

    def environment(self, log: Path | None = None) -> dict[str, str]:
        """Returns the variables of `hardware`, and those that point Waggle to the emulator's own PyTorch."""
        if REAL:
            return {"WAGGLE_CUDA_GRAPHS": str(int(self.graphs)), "TORCH_ALLOW_TF32_CUBLAS_OVERRIDE": str(int(self.tf32))}
        return self.hardware(log) | libtorch_variables(GRAPH_EXTENSION if self.graphs else None)


def driver_variables() -> dict[str, str]:
    """Returns the search paths that find the emulated driver and its `nvidia-smi`."""
    folders = {"LD_LIBRARY_PATH": build.driver(), "PATH": build.HERE / "bin"}
    return {name: os.pathsep.join(filter(None, [str(folder), os.environ.get(name)])) for name, folder in folders.items()}


def libtorch_variables(extension: Path | None) -> dict[str, str]:
    """Returns the variables that load the emulator's PyTorch, and an extension built from this source."""
    variables = {"PYTORCH_LIBRARY_PATH": str(build.site() / "torch/lib")}
    return variables | {"PYTORCH_EXTRA_LIBRARY_PATH": str(build.extension(extension))} if extension else variables
