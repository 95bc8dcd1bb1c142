"""Takes the place of onednn.py where libtorch was built without oneDNN and refuses to load the names of its operators."""

from typing import Optional

import torch.nn.functional as F
from torch import Tensor


def reordered(w: Tensor) -> Tensor:
    return w


def reordered_linear(x: Tensor, w: Tensor, bias: Optional[Tensor]) -> Tensor:
    return F.linear(x, w, bias)


def reordered_linear_add(x: Tensor, w: Tensor, other: Tensor) -> Tensor:
    return F.linear(x, w) + other
