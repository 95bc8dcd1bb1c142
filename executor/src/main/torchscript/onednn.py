"""Matrices in the order in which oneDNN multiplies few rows fastest: a second copy of the weights, for decoding.

without_onednn.py takes the place of this file where libtorch was built without oneDNN.
"""

from typing import Optional

import torch
from torch import Tensor


def reordered(w: Tensor) -> Tensor:
    """The order doesn't depend on the number of rows given (1). Padding.java has the row counts that round alike."""
    return torch.ops.mkldnn._reorder_linear_weight(w.detach(), 1)


def reordered_linear(x: Tensor, w: Tensor, bias: Optional[Tensor]) -> Tensor:
    if w.size(0) == 1:
        return single_output(x, w, bias)
    return torch.ops.mkldnn._linear_pointwise(x, w, bias, "none", [], None)


def reordered_linear_add(x: Tensor, w: Tensor, other: Tensor) -> Tensor:
    if w.size(0) == 1:
        return single_output(x, w, other)
    return torch.ops.mkldnn._linear_pointwise(x, other, w, None, "add")


def single_output(x: Tensor, w: Tensor, added: Optional[Tensor]) -> Tensor:
    """x wᵀ + added for a matrix of one row. Unlike a sum, oneDNN would round that differently for more rows of x."""
    y = (x.float() * w.to_dense().float()).sum(-1, keepdim=True)
    return (y if added is None else y + added).type_as(x)
