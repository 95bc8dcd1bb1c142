"""The routing of a mixture of experts: each token goes through k of them, and gets a weighted sum of their outputs."""

from typing import List, NamedTuple

import torch
from torch import Tensor

from blocks import branches, gated_mlp
from expert_products import expert_rows, gated_experts
from tape import Net, for_tokens


class Routed(NamedTuple):
    """The tokens of one expert."""

    expert: int
    rows: Tensor  # [n + padding, H]
    tokens: int  # n
    net: Net  # to multiply the rows with, so that dropout follows their tokens


def gated_mixture(x: Tensor, chosen: Tensor, shares: Tensor, net: Net, module: str, experts: int, step: bool) -> Tensor:
    """The weighted sum of gated_mlp() with MODULE.EXPERT, [T, H], for chosen experts and their shares [T, k].

    A GPU multiplies the experts in batches, and a CPU one after another. step: see is_step().
    """
    if x.is_cuda:
        return weighted_sum(gated_experts(x, expert_rows(chosen, experts, net, module, step), net, module), shares)
    outputs = [gated_mlp(own.rows, own.net, module + "." + str(own.expert))[: own.tokens] for own in route(x, chosen, net)]
    return combine(outputs, chosen, shares)


def route(x: Tensor, chosen: Tensor, net: Net) -> List[Routed]:
    """Divides tokens [T, H] among the experts that they have chosen, [T, k]. Experts without tokens are left out."""
    per_token = chosen.size(1)
    # Copies of the tokens are permuted, so no index repeats and the backward pass sums in a fixed order.
    order = chosen.flatten().argsort(stable=True)
    copies = x.unsqueeze(1).expand(-1, per_token, -1).flatten(0, 1).index_select(0, order)
    counts: List[int] = torch.bincount(chosen.flatten().cpu()).tolist()
    tokens = torch.floor_divide(order, per_token).split(counts)
    routed: List[Routed] = []
    for expert, rows in enumerate(branches(copies, counts, net)):
        count = rows.size(0)
        if count > 0:
            # Products of fewer than four rows round differently, which would make a token depend on its batch.
            padded = torch.constant_pad_nd(rows, [0, 0, 0, -count % 4])
            own = (
                net if net.operands.row_keys is None else for_tokens(net, torch.constant_pad_nd(tokens[expert], [0, -count % 4]))
            )
            routed.append(Routed(expert, padded, count, own))
    return routed


def combine(outputs: List[Tensor], chosen: Tensor, shares: Tensor) -> Tensor:
    """Returns [T, H], given each Routed's outputs without padding, [n, H], and the chosen experts' shares [T, k]."""
    places = chosen.flatten().argsort(stable=True).argsort()
    return weighted_sum(torch.cat(outputs).index_select(0, places), shares)


def weighted_sum(outputs: Tensor, shares: Tensor) -> Tensor:
    """Returns [T, H], given the outputs of each token's experts [T k, H] and their shares [T, k]."""
    return (outputs.view(shares.size(0), shares.size(1), -1) * shares.unsqueeze(2)).sum(1)
