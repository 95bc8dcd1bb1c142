"""The transformer neural process of NAP (arXiv:2305.15930).

It has no positions, so the order of the history does not matter. All tokens attend only to the history, so a candidate's
outputs do not depend on the other candidates.
"""

from typing import List

import torch
from torch import Tensor

from tape import Net, dense, setting


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    """Returns [rows, 1 + candidates * (1 + buckets)]: the value, then each candidate's acquisition and bucket logits.

    tokens is [rows, slots + candidates, dimensions + 2], mask [rows, slots] with 1 for a used slot, and progress [rows, 2].
    """
    tokens, mask, progress = inputs[0], inputs[1], inputs[2]
    slots = mask.size(1)
    bias = ((mask - 1) * 1e9).view(-1, 1, 1, slots)
    x = mlp(tokens, net, "embedding")
    for i in range(int(setting(net, "layers"))):
        layer = "layers." + str(i)
        x = x + attention(normalized(x), bias, net, layer)
        x = x + mlp(normalized(x), net, layer + ".mlp")
    x = normalized(x[:, slots:])
    informed = torch.cat([x, progress.unsqueeze(1).expand(-1, x.size(1), -1)], 2)
    candidates = torch.cat([mlp(informed, net, "acquisition"), dense(x, net, "buckets")], 2)
    return torch.cat([mlp(progress, net, "value"), candidates.flatten(1)], 1)


def attention(x: Tensor, bias: Tensor, net: Net, layer: str) -> Tensor:
    history = x[:, : bias.size(3)].contiguous()
    q = heads(dense(x, net, layer + ".query"), net)
    k = heads(dense(history, net, layer + ".key"), net)
    v = heads(dense(history, net, layer + ".value"), net)
    # Keys come first, because a softmax over a short last axis is slow.
    scores = torch.matmul(k, q.transpose(2, 3)) * q.size(3) ** -0.5 + bias.transpose(2, 3)
    mixed = torch.matmul(torch.softmax(scores, 2).transpose(2, 3), v)
    return dense(mixed.transpose(1, 2).flatten(2), net, layer + ".output")


def heads(x: Tensor, net: Net) -> Tensor:
    return x.view(x.size(0), x.size(1), int(setting(net, "heads")), -1).transpose(1, 2)


def mlp(x: Tensor, net: Net, module: str) -> Tensor:
    return dense(torch.relu(dense(x, net, module + ".0")), net, module + ".1")


def normalized(x: Tensor) -> Tensor:
    return torch.layer_norm(x, [x.size(-1)])
