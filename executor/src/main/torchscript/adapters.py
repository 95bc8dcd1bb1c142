"""Low-rank adaptation (LoRA, arXiv:2106.09685): W + scale B A takes the place of a matrix W. A and B are trained, W is frozen."""

from typing import List, NamedTuple

import torch
from torch import Tensor

from cpu_kernels import has_kernels
from dropout import masked, rescaled
from matrix import Factors
from products import add_matmul, add_scaled, matmul
from weights import cut


class LowRank(NamedTuple):
    """Where the gradient of the adapter of some rows of a matrix is added."""

    first: int  # row
    da: Tensor  # [r, M]
    db: Tensor  # [N, r]
    scale: float


def joined_factors(adapter: Tensor, cuts: Tensor, joins: Tensor, scale: float, to: torch.dtype) -> List[Tensor]:
    """A and B of each adapted matrix, as in Factors. Fused projections stack their As, and their Bs form a block diagonal.

    joins [n, 3]: for each row of cuts (see add_adapter()), its matrix's index, its first row there, and that matrix's rows.
    """
    a_s, bs = cut(adapter, cuts[:, 3:6]), cut(adapter, cuts[:, 6:])
    places: List[List[int]] = joins.tolist()
    found: List[Tensor] = []
    start = 0
    for end in range(1, len(places) + 1):
        if end == len(places) or places[end][0] != places[start][0]:
            a = (a_s[start] if end == start + 1 else torch.cat(a_s[start:end])).to(to)
            b = a.new_zeros([places[start][2], a.size(0)])
            for i, columns in enumerate(b.chunk(end - start, 1)):
                own = bs[start + i]
                torch.mul(own, torch.tensor(scale), out=columns.narrow(0, places[start + i][1], own.size(0)))
            found.extend([a, b])
            start = end
    return found


def add_adapter(weights: Tensor, adapter: Tensor, cuts: Tensor, transposed: Tensor, scale: float, to: torch.dtype) -> None:
    """W += scale B A, rounded to a type, whichever W is held in.

    cuts [n, 9]: where W lies in the weights, A and B in the adapter. transposed [n]: 1 where W is [inputs, outputs].
    """
    for i, (w, a, b) in enumerate(zip(cut(weights, cuts[:, :3]), cut(adapter, cuts[:, 3:6]), cut(adapter, cuts[:, 6:]))):
        update = a.t() @ b.t() if bool(transposed[i]) else b @ a
        w.copy_((w.float() + update * scale).to(to))


def replace_whole(weights: Tensor, adapter: Tensor, wholes: Tensor, to: torch.dtype) -> None:
    """What an adapter has whole takes the place of what the weights have. wholes [n, 6]: where it lies in the weights, and in
    the adapter.
    """
    for w, own in zip(cut(weights, wholes[:, :3]), cut(adapter, wholes[:, 3:])):
        w.copy_(own.to(to))


def low_rank_backward(x: Tensor, dy: Tensor, factors: Factors, adapters: List[LowRank]) -> Tensor:
    """For y = x (W + scale B A)ᵀ: adds dL/dA = scale (dy B)ᵀ x and dL/dB = scale dyᵀ (x Aᵀ), and returns scale dy B.

    The factors join all the adapters of a fused matrix, so that x is read twice however many there are. With
    dropout, x is what remains of it, and the result includes dropout's scale.
    """
    x, dlow = masked(x, factors.dropout), rescaled(matmul(dy, factors.b), factors.dropout)
    das = matmul(transposed_factor(dlow), x).chunk(len(adapters))
    lows = transposed_factor(rescaled(matmul(x, factors.a.t()), factors.dropout)).chunk(len(adapters))
    for i, to in enumerate(adapters):
        to.da.add_(das[i])
        add_scaled(to.db, matmul(lows[i], dy.narrow(1, to.first, to.db.size(0))).t(), to.scale)
    return dlow


def add_input_gradient(dx: Tensor, dlow: Tensor, factors: Factors) -> Tensor:
    """Adds the update's share of dL/dx to dx [R, M] and returns that, given the result of low_rank_backward()."""
    if factors.dropout is None:
        return add_matmul(dx, dlow, factors.a)
    return dx.add_(masked(matmul(dlow, factors.a), factors.dropout))


def transposed_factor(x: Tensor) -> Tensor:
    """xᵀ for the left side of a product, which oneDNN multiplies twice as fast if it is stored row by row."""
    return x.t() if x.is_cuda or has_kernels(x) else x.t().contiguous()
