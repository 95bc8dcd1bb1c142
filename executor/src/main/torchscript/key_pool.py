"""The keys and values of a session that decodes with the CPU kernels, which need neither rows nor padding.

Each layer has a pool [2, K, N, D] of N places: keys, then values. A prompt has one range of places, which its slots share, and
each slot has another for its own tokens. KeyPool.java assigns the ranges. A prefill returns pools too, of packed prompts.
"""

from typing import List, NamedTuple

import torch
from torch import Tensor

from attention import Attention
from cpu_kernels import kernel_attention, kernel_cached_attention
from products import with_contiguous_rows


class PoolKeys(NamedTuple):
    """Where the n tokens that a step or an append feeds find their keys, in every layer."""

    table: Tensor  # [n, 5]: 0, the slot's first place, the end of its places up to the token, the prompt's place and length
    places: Tensor  # [n]: where the tokens' own keys go
    longest_prompt: int


def unpack_keys(table: Tensor) -> PoolKeys:
    return PoolKeys(table, table[:, 2] - 1, int(table[:, 4].max()))


def is_pool(entry: Tensor) -> bool:
    """Whether an entry of a cache (slots.py) is a pool."""
    return entry.dim() == 4


def empty_pool(like: Tensor, places: int) -> Tensor:
    """The kernels read no place that was not written, so the others need not be touched."""
    return like.new_empty([2, like.size(1), places, like.size(3)])


def copy_ranges(source: Tensor, target: Tensor, copies: Tensor) -> None:
    """copies [n, 3]: the first place in one pool, the first in another or the same, and the number of places."""
    ranges: List[List[int]] = copies.tolist()
    for own in ranges:
        target.narrow(2, own[1], own[2]).copy_(source.narrow(2, own[0], own[2]))


def prompt_table(lengths: Tensor) -> Tensor:
    """What attend_prompts() takes for packed prompts of these lengths [B]."""
    return torch.stack([lengths.cumsum(0) - lengths, lengths, torch.full_like(lengths, -1)], 1)


def attend_prompts(q: Tensor, k: Tensor, v: Tensor, pools: List[Tensor], table: Tensor, how: Attention) -> Tensor:
    """Prefill: adds a pool of k and v [T, K, D] to the list, and returns the attention [T, Q D] of q [T, Q, D]."""
    new, out = torch.stack([k, v]).contiguous(), q.new_empty(q.size())
    kernel_attention(out, with_contiguous_rows(q), new[0], new[1], table, how.scale, how.window, how.cap, True)
    pools.append(new.transpose(1, 2))
    return out.flatten(1)


def attend_pool(q: Tensor, k: Tensor, v: Tensor, pool: Tensor, keys: PoolKeys, how: Attention) -> Tensor:
    """Writes k and v [n, K, D] to a pool, and returns the attention [n, Q D] of q [n, Q, D]."""
    pool.index_copy_(2, keys.places, torch.stack([k, v]).transpose(1, 2))
    own_k, own_v = pool.unsqueeze(1).unbind(0)
    # The kernel takes a prefix from the start of a row, so this view has a row that starts at each place.
    prompt_k, prompt_v = pool.unfold(2, keys.longest_prompt, 1).permute(0, 2, 1, 4, 3).unbind(0)
    out = q.new_empty(q.size())
    kernel_cached_attention(
        out, with_contiguous_rows(q), own_k, own_v, prompt_k, prompt_v, keys.table, how.scale, how.window, how.cap
    )
    return out.flatten(1)
