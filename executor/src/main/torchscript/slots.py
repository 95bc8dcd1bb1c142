"""The cache of a decoding session: a list of tensors with an axis of S slots. An entry's rank gives its layout.

[S, n]                   state of fixed size; the last entry is the hidden state that predicts each slot's next token
[2 layers, S, K, M, D]   keys and values of one or more layers, with room for M tokens
[2, K, N, D]             keys and values of one layer in a pool of key_pool.py, which has no axis of slots
[N, P, 2 K D]            the same in the pages of paged_cache.py

A prefill returns such a list too, with prompts instead of slots and never in pages.

Steps and appends get tables that say where their keys are: that of attend_pool() under the name "pool", or those of
PageTables under their windows. Keys in rows need none.
"""

from typing import List

from torch import Tensor

from key_pool import empty_pool, is_pool
from layers import temporary_values
from paged_cache import is_paged


def has_rows(entry: Tensor) -> bool:
    return not (is_pool(entry) or is_paged(entry))


def by_layer(entries: List[Tensor]) -> List[Tensor]:
    """Views in which no entry has more than one layer."""
    single: List[Tensor] = []
    for entry in entries:
        single.extend(list(entry.chunk(entry.size(0) // 2)) if entry.dim() == 5 else [entry])
    return single


def empty_slots(prompts: Tensor, slots: int, tokens: int) -> Tensor:
    """Zeros that can hold a prefill's entry in each slot. Masked values are multiplied by 0, so they must not be NaN."""
    if prompts.dim() == 2:
        return prompts.new_zeros([slots, prompts.size(1)])
    if is_pool(prompts):
        return empty_pool(prompts, 0)
    halves, K, D = prompts.size(0), prompts.size(2), prompts.size(4)
    return prompts.new_zeros([halves, slots, K, tokens, D])


def copy_slots(source: Tensor, target: Tensor, rows: Tensor, used: int) -> None:
    """Copies rows[0] of an entry to rows[1] of another, or of the same one: all are read before any is written.

    used: tokens whose keys and values are copied. Those in a pool or in pages belong to no row, and stay.
    """
    if target.dim() == 2:
        target.index_copy_(0, rows[1], source.index_select(0, rows[0]))
    elif has_rows(target):
        source, target = source[:, :, :, :used], target[:, :, :, :used]
        # A few layers at a time, since a copy of all could be as large as the cache.
        layers = max(1, temporary_values() // max(1, rows.size(1) * source[0, 0].numel()))
        for start in range(0, source.size(0), layers):
            target[start : start + layers].index_copy_(1, rows[1], source[start : start + layers].index_select(1, rows[0]))
