"""Attention and recurrent state on the decoding cache.

An architecture sees packed tokens [T, ...]: those of B prompts in a prefill, those of some spans in an append (spans.py),
or one for each of B slots in a step. Every call of attend_cached() or slot_state() owns one cache entry. A prefill creates
the entries, and the other calls visit them in the same order, so an architecture declares no cache layout. slots.py
describes the entries' shapes.
"""

from typing import Dict, List, NamedTuple, Optional

import torch
from torch import Tensor

from attention import Attention, Runs, cache_mask, prompt_attention, runs_attention
from key_pool import attend_pool, attend_prompts
from paged_cache import PageTables, attend_page_spans, attend_pages, is_paged, page_tables
from spans import Span, attend_spans


class Cache(NamedTuple):
    """The cache during one call. L is the padded prompt length in a prefill, and 1 in a step. An append has one row."""

    prefill: bool
    valid: Tensor  # [B, L]: False for padding, and for slots that do not advance
    entries: List[Tensor]  # a prefill adds to it, the other calls pop from its front
    to_rows: Tensor  # [B L]: the token at each index of the padded rows; prefill only
    from_rows: Tensor  # [T]: the index of each token in the padded rows; prefill only
    positions: Tensor  # [B]: where a step writes
    length: int  # keys that attention reads
    masks: Dict[int, Tensor]  # by window, shared by the layers
    spans: List[Span]  # empty except in an append
    runs: Runs  # empty except in a step
    prompts: Optional[Tensor]  # in a prefill that returns pools: see prompt_table()
    keys: Optional[Tensor]  # the table of attend_pool(), in a step or an append on pools
    fed: Tensor  # [n]: the tokens that keys describes; the others are padding or idle
    pages: PageTables  # in a step or an append on pages


def no_runs() -> Runs:
    none: List[int] = []
    return Runs(none, none)


def prefill_cache(valid: Tensor, to_rows: Tensor, from_rows: Tensor, prompts: Optional[Tensor]) -> Cache:
    entries: List[Tensor] = []
    masks: Dict[int, Tensor] = {}
    spans: List[Span] = []
    tables: Dict[str, Tensor] = {}
    none, length, pages = to_rows[:0], valid.size(1), page_tables(tables, valid)
    return Cache(True, valid, entries, to_rows, from_rows, none, length, masks, spans, no_runs(), prompts, None, none, pages)


def append_cache(entries: List[Tensor], spans: List[Span], positions: Tensor, tables: Dict[str, Tensor]) -> Cache:
    masks: Dict[int, Tensor] = {}
    valid, none, fed = positions.unsqueeze(0) >= 0, positions[:0], torch.arange(spans[-1].end)
    keys, pages = tables.get("pool"), page_tables(tables, positions)
    return Cache(False, valid, entries, none, none, none, 0, masks, spans, no_runs(), None, keys, fed, pages)


def step_cache(
    entries: List[Tensor], positions: Tensor, advancing: Tensor, length: int, runs: Runs, tables: Dict[str, Tensor]
) -> Cache:
    masks: Dict[int, Tensor] = {}
    spans: List[Span] = []
    valid, none, keys, pages = advancing.unsqueeze(1), positions[:0], tables.get("pool"), page_tables(tables, positions)
    fed = none if keys is None else advancing.nonzero().squeeze(1)
    # An idle row has no page for its next position.
    written = positions * advancing if any([is_paged(entry) for entry in entries]) else positions
    return Cache(False, valid, entries, none, none, written, length, masks, spans, runs, None, keys, fed, pages)


def as_rows(x: Tensor, cache: Cache) -> Tensor:
    """Packed tokens [T, ...] -> rows [B, L, ...]. Padding repeats a token."""
    return torch.unflatten(x.index_select(0, cache.to_rows) if cache.prefill else x, 0, cache.valid.size())


def as_tokens(x: Tensor, cache: Cache) -> Tensor:
    """Rows [B, L, ...] -> packed tokens [T, ...]."""
    rows = x.flatten(0, 1)
    return rows.index_select(0, cache.from_rows) if cache.prefill else rows


def slot_state(cache: Cache, shape: List[int], like: Tensor) -> Tensor:
    """Returns recurrent state [B] + shape, in the dtype of like: zeros in a prefill, the slots' state in a step.

    The caller updates it in place, and must leave it unchanged where cache.valid is False. In an append it has all S slots,
    of which only the spans' may change.
    """
    if len(cache.spans) > 0:
        return cache.entries.pop(0).view([-1] + shape)
    rows = cache.valid.size(0)
    if not cache.prefill:
        return cache.entries.pop(0)[:rows].view([rows] + shape)
    state = torch.zeros([rows] + shape, dtype=like.dtype, device=like.device)
    cache.entries.append(state.view(rows, -1))
    return state


def attend_fed(q: Tensor, k: Tensor, v: Tensor, pool: Tensor, keys: Tensor, fed: Tensor, how: Attention) -> Tensor:
    """attend_pool() of the tokens that are fed. The others get zeros."""
    if fed.size(0) == q.size(0):
        return attend_pool(q, k, v, pool, keys, how)
    out = attend_pool(q.index_select(0, fed), k.index_select(0, fed), v.index_select(0, fed), pool, keys, how)
    return out.new_zeros([q.size(0), out.size(1)]).index_copy_(0, fed, out)


def attend_cached(q: Tensor, k: Tensor, v: Tensor, cache: Cache, how: Attention, kv: Optional[Tensor] = None) -> Tensor:
    """Stores keys and values [T, K, D], and returns the causal attention [T, Q D] of q [T, Q, D]. kv: see attend_pages()."""
    prompts, pooled = cache.prompts, cache.keys
    if prompts is not None:
        return attend_prompts(q, k, v, cache.entries, prompts, how)
    if pooled is not None:
        return attend_fed(q, k, v, cache.entries.pop(0), pooled, cache.fed, how)
    if cache.prefill:
        q, k, v = [as_rows(x, cache).transpose(1, 2) for x in [q, k, v]]
        cache.entries.append(torch.stack([k, v]))
        return as_tokens(prompt_attention(q, k, v, how), cache)
    entry = cache.entries.pop(0)
    if is_paged(entry) and len(cache.spans) > 0:
        return attend_page_spans(q, k, v, entry, cache.pages, cache.spans, how)
    if is_paged(entry):
        return attend_pages(q, k, v, entry, cache.pages, cache.positions, how, kv)
    if len(cache.spans) > 0:
        return attend_spans(q, k, v, entry, cache.spans, how)
    B, K, D = k.size()
    keys, values = entry[:, :B].unbind(0)
    index = cache.positions.view(B, 1, 1, 1).expand(B, K, 1, D)
    keys.scatter_(2, index, k.unsqueeze(2))
    values.scatter_(2, index, v.unsqueeze(2))
    if how.window not in cache.masks:
        # An idle slot attends to its first key.
        cache.masks[how.window] = cache_mask(cache.positions * cache.valid[:, 0], cache.length, how.window, keys)
    keys, values = keys[:, :, : cache.length], values[:, :, : cache.length]
    return runs_attention(q, keys, values, cache.masks[how.window], cache.runs, how)
