"""Low-rank adaptation (LoRA, arXiv:2106.09685): W + scale B A takes the place of a matrix W. A and B are trained, W is frozen."""

from typing import List, NamedTuple

import torch
from torch import Tensor

from weights import cut


class LowRank(NamedTuple):
    """What is added to some rows of a matrix, and where its gradient is added."""

    first: int  # row
    a: Tensor  # [r, M]
    b: Tensor  # [N, r]
    da: Tensor  # as a
    db: Tensor  # as b
    scale: float


def joined_factors(adapter: Tensor, cuts: Tensor, joins: Tensor, scale: float, to: torch.dtype) -> List[Tensor]:
    """A and B of each adapted matrix, as in Factors. Fused projections stack their As, and their Bs form a block diagonal.

    joins [n, 3]: for each row of cuts (see add_adapter()), its matrix's index, its first row there, and that matrix's rows.
    """
    a_s, bs = cut(adapter, cuts[:, 3:6]), cut(adapter, cuts[:, 6:])
    places: List[List[int]] = joins.tolist()
    found: List[Tensor] = []
    for i, (index, first, rows) in enumerate(places):
        a, b = a_s[i].to(to), torch.constant_pad_nd(bs[i] * scale, [0, 0, first, rows - first - bs[i].size(0)]).to(to)
        if i > 0 and places[i - 1][0] == index:
            b = torch.cat([found.pop(), b], 1)
            a = torch.cat([found.pop(), a])
        found.extend([a, b])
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


def values_gradient(dadapter: Tensor, wholes: Tensor) -> List[Tensor]:
    """Views for the gradients of the value head [n, H] and its bias [n], as far as the model has them."""
    return cut(dadapter, wholes[:, 3:])


def no_adapters(layers: int) -> List[List[LowRank]]:
    """An empty list for each matrix of the layers, of which each has four: qkv, output, gate_up, down."""
    found: List[List[LowRank]] = []
    for _ in range(4 * layers):
        own: List[LowRank] = []
        found.append(own)
    return found


def by_matrix(adapter: Tensor, dadapter: Tensor, cuts: Tensor, rows: Tensor, scale: float, layers: int) -> List[List[LowRank]]:
    """What is added to each matrix of the layers, in the order of no_adapters().

    rows [n, 2]: the number of the matrix that cuts [n, 9] are of, and the row at which it begins.
    """
    found = no_adapters(layers)
    a_s, bs = cut(adapter, cuts[:, 3:6]), cut(adapter, cuts[:, 6:])
    das, dbs = cut(dadapter, cuts[:, 3:6]), cut(dadapter, cuts[:, 6:])
    places: List[List[int]] = rows.tolist()
    for i in range(len(places)):
        found[places[i][0]].append(LowRank(places[i][1], a_s[i], bs[i], das[i], dbs[i], scale))
    return found


def low_rank_backward(x: Tensor, dy: Tensor, to: LowRank) -> None:
    """For y = x (W + scale B A)ᵀ: dL/dA = scale (dy B)ᵀ x and dL/dB = scale dyᵀ (x Aᵀ), without dL/dW."""
    own = dy.narrow(1, to.first, to.b.size(0))
    to.da.add_((own @ to.b.type_as(x)).t().contiguous() @ x, alpha=to.scale)
    to.db.add_(((x @ to.a.type_as(x).t()).t().contiguous() @ own).t(), alpha=to.scale)
