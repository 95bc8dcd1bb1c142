"""The cache of a decoding session: a list of tensors with an axis of S slots. An entry's rank gives its layout.

[S, n]                   state of fixed size; the last entry is the hidden state that predicts each slot's next token
[2, S, K, M, D]          keys and values of one layer, with room for M tokens
[2, K, N, D]             the same in a pool of key_pool.py, which has no axis of slots
[N, P, 2 K D]            the same in the pages of paged_cache.py

A prefill returns such a list too, with prompts instead of slots and never in pages.

Steps and appends get tables that say where their keys are: that of attend_pool() under the name "pool", or those of
PageTables under their windows. Keys in rows need none.
"""

from torch import Tensor

from key_pool import empty_pool, is_pool
from paged_cache import is_paged


def has_rows(entry: Tensor) -> bool:
    return not (is_pool(entry) or is_paged(entry))


def empty_slots(prompts: Tensor, slots: int, tokens: int) -> Tensor:
    """Zeros that can hold a prefill's entry in each slot. Masked values are multiplied by 0, so they must not be NaN."""
    if prompts.dim() == 2:
        return prompts.new_zeros([slots, prompts.size(1)])
    if is_pool(prompts):
        return empty_pool(prompts, 0)
    return prompts.new_zeros([2, slots, prompts.size(2), tokens, prompts.size(4)])


def copy_slots(source: Tensor, target: Tensor, rows: Tensor, used: int) -> None:
    """Copies rows[0] of an entry to rows[1] of another, or of the same one: all are read before any is written.

    used: tokens whose keys and values are copied. Those in a pool or in pages belong to no row, and stay.
    """
    if target.dim() == 2:
        target.index_copy_(0, rows[1], source.index_select(0, rows[0]))
    elif has_rows(target):
        source, target = source[:, :, :, :used], target[:, :, :, :used]
        target.index_copy_(1, rows[1], source.index_select(1, rows[0]))
