"""What is done with a gradient where it was computed: lanes are added and measured, AdamW updates a shard (optimizer.AdamW has the formula)."""

from typing import List

import torch
from torch import Tensor


def measure_gradient(gradient: Tensor, out: Tensor) -> None:
    """out [2], float64: gets the sum of squares, and the place of the first value that is NaN or infinite, -1 for none."""
    squares = torch.zeros([1], device=gradient.device).double()
    # In pieces, as each is there a second time, in float64.
    for piece in gradient.split(4194304):
        squares += piece.double().square().sum()
    out[:1].copy_(squares)
    # A square of a float is no large double: the sum is finite if and only if all values are.
    finite = bool(out[:1].isfinite())
    out[1:].fill_(-1 if finite else int(gradient.isfinite().logical_not().byte().argmax()))


def update_shard(
    weights: Tensor,
    first: Tensor,
    second: Tensor,
    gradient: Tensor,
    decaying: Tensor,  # [n, 2]: where stretches that decay begin and end, counted from the shard's first value
    settings: Tensor,  # [9], float64, named below; weights from head_from on are the value head's
) -> None:
    """Each operation rounds as Java's does, so that a run may go on in either way."""
    numbers: List[float] = settings.tolist()
    number, rate, scale, decay, beta1, beta2, epsilon, head_from, head_rate = numbers
    correction = (1 - beta2**number) ** 0.5
    places: List[List[int]] = decaying.tolist()
    for begin, end in places:
        begin, end = max(begin, 0), min(end, weights.size(0))
        if begin < end:
            weights[begin:end].mul_(1 - rate * decay)
    size = 4194304
    head = int(head_from)
    for begin, end, own_rate in [(0, head, rate), (head, weights.size(0), head_rate)]:
        step = -own_rate / (1 - beta1**number)
        for start in range(begin, end, size):
            stop = min(start + size, end)
            w, m, v = weights[start:stop], first[start:stop], second[start:stop]
            g = gradient[start:stop] * scale
            m.add_((g - m).mul_(1 - beta1))
            v.mul_(beta2).add_((g * (1 - beta2)).mul_(g))
            # On CPUs libtorch's root of float32 isn't the nearest one.
            root = v.double().sqrt().float()
            w.add_((m * step).div_(root.div_(correction).add_(epsilon)))
