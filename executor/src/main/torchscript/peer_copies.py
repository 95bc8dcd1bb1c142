"""Copies of vectors between any two devices. PeerCopies.java says which pairs of GPUs need the host between them."""

from typing import List

import torch
from torch import Tensor


def pieces(values: Tensor) -> List[Tensor]:
    """Splits a vector, so that temporary copies of it stay small."""
    return list(values.split(4194304))


def copy_vector(to: Tensor, source: Tensor, through_host: bool) -> None:
    """Copies source [n] to another vector [n], of any type."""
    if through_host:
        for own, other in zip(pieces(to), pieces(source)):  # noqa: B905
            own.copy_(other.cpu())
    else:
        to.copy_(source)


def brought(source: Tensor, beside: Tensor, through_host: bool) -> Tensor:
    """Returns a vector on the device of another tensor, without a copy if it is there."""
    if source.device == beside.device:
        return source
    to = torch.empty_like(source, device=beside.device)
    copy_vector(to, source, through_host)
    return to


def copies_arrive(target: Tensor, origin: Tensor) -> bool:
    """Copies known values from the GPU of origin to that of target, and returns whether all arrive intact.

    The driver moves values that keep their type, and a kernel writes those that change it. Either can fail alone.
    """
    for size in [7, 1 << 18]:
        sent, expected = known_values(size, origin), known_values(size, target)
        for dtype in [torch.float32, torch.bfloat16]:
            # Reused memory could hold the right values from an earlier test.
            arrived = torch.zeros_like(expected, dtype=dtype)
            copy_vector(arrived, sent, False)
            if bool((arrived != expected.to(dtype)).any()):
                return False
    return True


def known_values(size: int, beside: Tensor) -> Tensor:
    """Distinct positive values [size] in float32, which every GPU computes alike."""
    return torch.arange(1, size + 1, dtype=torch.float32, device=beside.device).mul_(0.7)
