"""Activations that generation keeps, so that training on its samples need not repeat the forward pass.

They are one tensor [N, layers + 1, W], with a row for each token; RolloutActivations.java knows which. A layer's part of
a row is its input, followed by its Results if W has room for them. The last part begins with the input of finish().

They come in the extras of operands.py:

    keeps         [T, layers + 1, W]: the rows that a decoding call writes, one for each of its tokens
    reused        the whole tensor, in training and scoring
    reused_rows   [T]: the row of each of the batch's tokens
"""

from typing import List

import torch
from torch import Tensor

from tape import Net


def keep_stage(rows: Tensor, stage: int, tensors: List[Tensor]) -> None:
    """Writes a stage's input [T, H] and its results to the rows of a decoding call. embed() has neither."""
    if stage == 0:
        return
    own, x = rows[:, stage - 1], tensors[0]
    if len(tensors) == 1 or own.size(1) == x.size(1):
        own[:, : x.size(1)].copy_(x)
    else:
        assert sum([tensor.size(1) for tensor in tensors]) == own.size(1), "a standard layer must use each projection once"
        torch.cat(tensors, 1, out=own)


def reuses(net: Net) -> bool:
    """Whether generation has kept the activations of the batch."""
    return "reused" in net.operands.extras


def reused_stage(net: Net, stage: int) -> List[Tensor]:
    """A stage's input [T, H], followed by its results in one tensor if those were kept."""
    if stage == 0:
        return [torch.empty([0])]
    values, hidden = net.operands.extras["reused"], net.weights["lm_head.weight"].size(1)
    own = values[:, stage - 1] if stage < values.size(1) else values[:, stage - 1, :hidden]
    rows = own.index_select(0, net.operands.extras["reused_rows"])
    return [rows] if rows.size(1) == hidden else [rows[:, :hidden], rows[:, hidden:]]
