"""The module of TinyConvolution: the kernels that image models use and language models do not."""

from typing import List

import torch.nn.functional as F
from torch import Tensor

from tape import Net, param, setting


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    """Two convolutions of feature maps [B, C, H, W], each after a group normalization."""
    x = inputs[0]
    for name in ["first.weight", "second.weight"]:
        x = F.silu(F.group_norm(x, int(setting(net, "groups"))))
        x = F.conv2d(x.to(net.dtype), param(net, name).to(net.dtype), None, [1, 1], [1, 1]).float()
    return x
