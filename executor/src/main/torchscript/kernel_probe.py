"""What KernelLibrary compiles to see whether the CPU kernels have registered their operators."""

import torch


def instruction_set() -> int:
    number: int = torch.ops.waggle_cpu.instruction_set()
    return number
