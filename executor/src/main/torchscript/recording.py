"""Records what a GPU is to do as a CUDA graph, which is then launched at once: operators of an extension (docs/deploy/gpu.md).

without_recording.py takes the place of this file where it isn't loaded.
"""

import torch
from torch import Tensor


def prepare_recording(beside: Tensor) -> None:
    """Precedes a capture on a tensor's GPU. No other thread may use any GPU meanwhile."""
    torch.ops.waggle.prepare(beside.device)


def begin_recording(cache: Tensor) -> int:
    """Captures this thread's kernels on the cache's GPU. They must have run before, and must not synchronize."""
    return torch.ops.waggle.begin(cache.device)


def end_recording(number: int) -> None:
    torch.ops.waggle.end(number)


def replay(number: int) -> None:
    torch.ops.waggle.replay(number)


def forget(number: int) -> None:
    torch.ops.waggle.forget(number)
