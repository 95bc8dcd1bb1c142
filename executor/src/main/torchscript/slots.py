"""The cache of a decoding session: a list of tensors with an axis of S slots. An entry's rank gives its layout.

[S, n]                   state of fixed size; the last entry is the hidden state that predicts each slot's next token
[2 layers, S, K, M, D]   keys and values of one or more layers, with room for M tokens
[layers, S, M, 2, K, D]  the same in the layout of fixed_cache.py
[2, K, N, D]             keys and values of one layer in a pool of key_pool.py, which has no axis of slots

A prefill returns such a list too, with prompts instead of slots and never in the layout of fixed_cache.py.
"""

from torch import Tensor

from fixed_cache import heads_first
from key_pool import empty_pool, is_pool
from layers import temporary_values


def empty_slots(prompts: Tensor, slots: int, tokens: int, fixed: bool) -> Tensor:
    """Zeros that can hold a prefill's entry in each slot. Masked values are multiplied by 0, so they must not be NaN."""
    if prompts.dim() == 2:
        return prompts.new_zeros([slots, prompts.size(1)])
    if is_pool(prompts):
        return empty_pool(prompts, 0)
    halves, K, D = prompts.size(0), prompts.size(2), prompts.size(4)
    return prompts.new_zeros([halves // 2, slots, tokens, 2, K, D] if fixed else [halves, slots, K, tokens, D])


def copy_slots(source: Tensor, target: Tensor, rows: Tensor, used: int) -> None:
    """Copies rows[0] of an entry to rows[1] of another, or of the same one: all are read before any is written.

    used: tokens whose keys and values are copied. Those in a pool belong to no row, and stay.
    """
    if target.dim() == 2:
        target.index_copy_(0, rows[1], source.index_select(0, rows[0]))
    elif not is_pool(target):
        source, target = heads_first(source)[:, :, :, :used], heads_first(target)[:, :, :, :used]
        # A few layers at a time, since a copy of all could be as large as the cache.
        layers = max(1, temporary_values() // max(1, rows.size(1) * source[0, 0].numel()))
        for start in range(0, source.size(0), layers):
            target[start : start + layers].index_copy_(1, rows[1], source[start : start + layers].index_select(1, rows[0]))
