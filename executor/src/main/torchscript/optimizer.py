"""What is done with a gradient where it was computed: lanes are added and measured, AdamW updates a shard (optimizer.AdamW has the formula)."""

from typing import List, NamedTuple

import torch
from torch import Tensor

from peer_copies import brought, pieces


class Step(NamedTuple):
    number: float  # counted from 1
    rate: float
    scale: float  # multiplies the gradient
    beta1: float
    beta2: float
    epsilon: float


def add_gradient(to: Tensor, part: Tensor, through_host: bool) -> None:
    """to += part, where the part may be on another GPU."""
    if part.device == to.device:
        to.add_(part)
    else:
        for own, other in zip(pieces(to), pieces(part)):
            own.add_(brought(other, to, through_host))


def measure_gradient(gradient: Tensor, out: Tensor) -> None:
    """out [2], float64: gets the sum of squares, and the place of the first value that is NaN or infinite, -1 for none."""
    squares = torch.zeros([1], device=gradient.device).double()
    for piece in pieces(gradient):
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
    settings: Tensor,  # [10], float64, named below; weights from head_from on are the value head's
) -> None:
    """Decays the weights, then takes Adam's step. The fused step may leave the scaled gradient in place of the given one."""
    numbers: List[float] = settings.tolist()
    number, rate, scale, decay, beta1, beta2, epsilon, head_from, head_rate, fused = numbers
    places: List[List[int]] = decaying.tolist()
    for begin, end in places:
        begin, end = max(begin, 0), min(end, weights.size(0))
        if begin < end and decay != 0:
            weights[begin:end].mul_(1 - rate * decay)
    head = int(head_from)
    for begin, end, own_rate in [(0, head, rate), (head, weights.size(0), head_rate)]:
        if begin < end:
            w, m, v, g = [part[begin:end] for part in [weights, first, second, gradient]]
            step = Step(number, own_rate, scale, beta1, beta2, epsilon)
            if w.is_cuda and fused != 0:
                fused_step([w], m, v, g, step)
            else:
                for w_piece, m_piece, v_piece, g_piece in zip(pieces(w), pieces(m), pieces(v), pieces(g)):
                    step_as_java(w_piece, m_piece, v_piece, g_piece, step)


def fused_step(weights: List[Tensor], m: Tensor, v: Tensor, g: Tensor, step: Step) -> None:
    """One kernel. TorchScript would remove it as dead code if the list that it writes to were made here."""
    torch._fused_adamw_(
        weights, [g], [m], [v], weights[:0], [g.new_full([1], step.number)],
        lr=step.rate, beta1=step.beta1, beta2=step.beta2, weight_decay=0.0, eps=step.epsilon, amsgrad=False, maximize=False,
        grad_scale=None if step.scale == 1.0 else g.new_full([1], 1 / step.scale),
    )  # fmt: skip


def step_as_java(w: Tensor, m: Tensor, v: Tensor, gradient: Tensor, step: Step) -> None:
    """Each operation rounds as Java's does, so that the result does not depend on where the state is."""
    number, rate, scale, beta1, beta2, epsilon = step
    g = gradient * scale
    m.add_((g - m).mul_(1 - beta1))
    v.mul_(beta2).add_((g * (1 - beta2)).mul_(g))
    # On CPUs libtorch's root of float32 isn't the nearest one.
    root = v.double().sqrt().float()
    # Given a number, a GPU would multiply by its reciprocal.
    correction = root.new_full([1], (1 - beta2**number) ** 0.5)
    w.add_((m * (-rate / (1 - beta1**number))).div_(root.div_(correction).add_(epsilon)))
