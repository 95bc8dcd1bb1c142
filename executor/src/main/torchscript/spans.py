"""An append: a prefill that continues sequences in the slots of a session's cache.

The new tokens of all slots are packed [T, ...], so each matrix is read once. Attention and recurrent layers take one span
at a time, in order: their shapes, and so their rounding, depend on no other slot. A slot may have several spans.
On a pool (key_pool.py), attention takes all spans at once.
"""

from typing import List, NamedTuple

import torch
import torch.nn.functional as F
from torch import Tensor

from attention import Attention, eager_attention, needs_eager, position_mask


class Span(NamedTuple):
    """Consecutive tokens of one slot; AppendPass.java cuts them."""

    row: int  # of the cache
    offset: int  # position of the first token
    start: int  # among the packed tokens
    end: int


def unpack_spans(table: Tensor) -> List[Span]:
    """The spans of a table [n, 4] on the CPU."""
    rows: List[List[int]] = table.tolist()
    return [Span(row[0], row[1], row[2], row[3]) for row in rows]


def attend_spans(q: Tensor, k: Tensor, v: Tensor, layer: Tensor, spans: List[Span], how: Attention) -> Tensor:
    """Writes k and v [T, K, D] to a layer's cache [2, S, K, M, D], and returns the attention [T, Q D] of q [T, Q, D]."""
    out, new = q.new_zeros(q.size()), torch.stack([k, v]).transpose(1, 2)
    for span in spans:
        first = max(0, span.offset - how.window + 1) if how.window > 0 else 0
        own = layer[:, span.row, :, first : span.offset + span.end - span.start]
        own[:, :, span.offset - first :].copy_(new[:, :, span.start : span.end])
        # A copy, because the rounding of a matrix product may depend on its operands' addresses.
        queries = q[span.start : span.end].clone().transpose(0, 1)
        out[span.start : span.end].copy_(suffix_attention(queries, own[0], own[1], how).transpose(0, 1))
    return out.flatten(1)


def suffix_attention(q: Tensor, k: Tensor, v: Tensor, how: Attention) -> Tensor:
    """Causal attention [Q, L, D] of the queries [Q, L, D] of the last L among the tokens with k and v [K, N, D]."""
    K, N, D = k.size()
    positions = torch.arange(N, device=q.device)
    mask = position_mask(positions[N - q.size(1) :], positions, how.window, q)
    if needs_eager(how):
        return eager_attention(q.unsqueeze(0), k.unsqueeze(0), v.unsqueeze(0), mask, how)[0]
    # The query heads that share a key are the batch axis, so they need no copy of it. See repeat_heads() for why the keys
    # must not be shared along the axis of heads.
    shared, grouped = [how.heads // K, K, N, D], torch.unflatten(q, 0, [K, -1]).transpose(0, 1)
    out = F.scaled_dot_product_attention(grouped, k.expand(shared), v.expand(shared), mask, scale=how.scale)
    return out.transpose(0, 1).flatten(0, 1)


def store_last(last: Tensor, hidden: Tensor, spans: List[Span]) -> None:
    """Copies the hidden state of each slot's last token from hidden [T, H] to last [S, H]."""
    for span in spans:
        last[span.row].copy_(hidden[span.end - 1])
