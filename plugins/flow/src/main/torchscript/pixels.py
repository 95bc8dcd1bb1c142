"""What transformers' image processors do, differentiably and without rounding to bytes."""

import torch
from torch import Tensor

from tape import Net, setting


def processed(images: Tensor, net: Net) -> Tensor:
    """Resizes the shorter side of gray or RGB images [B, C, H, W] in [0, 1], crops the center, and normalizes."""
    x = images.expand(-1, 3, -1, -1)
    side, crop, shorter = int(setting(net, "resize")), int(setting(net, "crop")), min(x.size(2), x.size(3))
    if side != shorter:
        x = torch.ops.aten._upsample_bicubic2d_aa(x, [side * x.size(2) // shorter, side * x.size(3) // shorter], False)
        x = x.clamp(0.0, 1.0)
    x = x.narrow(2, (x.size(2) - crop) // 2, crop).narrow(3, (x.size(3) - crop) // 2, crop)
    mean, std = torch.tensor(net.settings["mean"], device=x.device), torch.tensor(net.settings["std"], device=x.device)
    return (x - mean.view(3, 1, 1)) / std.view(3, 1, 1)
