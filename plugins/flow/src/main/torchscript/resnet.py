"""transformers' ResNetForImageClassification in evaluation mode: images [B, C, H, W] in [0, 1] -> logits."""

from typing import List

import torch
import torch.nn.functional as F
from torch import Tensor

from image_blocks import conv, count
from pixels import processed
from tape import Net, dense, has


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    x = F.max_pool2d(F.relu(unit(processed(inputs[0], net), net, "resnet.embedder.embedder", 2)), [3, 3], [2, 2], [1, 1])
    for stage, depth in enumerate(net.settings["depths"]):
        for i in range(int(depth)):
            x = block(x, net, "resnet.encoder.stages." + str(stage) + ".layers." + str(i), 2 if stage > 0 and i == 0 else 1)
    return dense(x.mean([2, 3]), net, "classifier.1")


def block(x: Tensor, net: Net, module: str, stride: int) -> Tensor:
    """A basic block of two convolutions, or a bottleneck of three. The first 3 x 3 one has the stride."""
    units, h = count(net, module + ".layer.", ".convolution.weight"), x
    for i in range(units):
        h = unit(F.relu(h) if i > 0 else h, net, module + ".layer." + str(i), stride if i == units - 2 else 1)
    return F.relu(h + (unit(x, net, module + ".shortcut", stride) if has(net, module + ".shortcut.convolution.weight") else x))


def unit(x: Tensor, net: Net, module: str, stride: int) -> Tensor:
    weight, bias, mean, variance = [
        net.weights[module + ".normalization." + name] for name in ["weight", "bias", "running_mean", "running_var"]
    ]
    return torch.batch_norm(conv(x, net, module + ".convolution", stride), weight, bias, mean, variance, False, 0.0, 1e-5, False)
