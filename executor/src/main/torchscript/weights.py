"""All weights lie in one flat vector, which Java cuts into shards. Matrices and vectors are views of it."""

from typing import List

import torch

from torch import Tensor


def cut(flat: Tensor, cuts: Tensor) -> List[Tensor]:
    """A view for each row of cuts [n, 3], (offset, rows, columns); 0 columns mean a vector."""
    views: List[Tensor] = []
    places: List[List[int]] = cuts.tolist()
    for offset, rows, columns in places:
        if columns > 0:
            views.append(flat.narrow(0, offset, rows * columns).view(rows, columns))
        else:
            views.append(flat.narrow(0, offset, rows))
    return views


def dtype(number: int) -> torch.dtype:
    """The type that libtorch numbers 15, 5 or 6: Java can't name it otherwise."""
    return torch.bfloat16 if number == 15 else torch.float16 if number == 5 else torch.float32
