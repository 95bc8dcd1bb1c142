"""A paged KV cache (arXiv:2309.06180) from libtorch's own operators.

Each layer has N pages [N, P, 2 K D] of P tokens: a token's keys, then its values. A sequence's page i holds its positions from
i P on. PagePool.java assigns the pages, and layers with the same window share a table of them. Page 0 pads the tables, and
takes what idle rows write.

libtorch's FlashAttention takes no table, but its sequences may start anywhere. So each page that a row reads is a sequence of
its own, and a softmax over their log-sum-exps joins the results.
"""

from typing import Dict, List, NamedTuple, Optional

import torch
from torch import Tensor

from attention import Attention, cache_attention, cache_mask
from flash import has_flash
from layers import temporary_values
from spans import Span, suffix_attention


class PageReads(NamedTuple):
    """What the R rows of a step read and write, in M pages each."""

    table: Tensor  # [R, M]: from the page with a row's first visible key
    positions: Tensor  # [R]: of the fed tokens, counted from the start of that page
    written: Tensor  # [R]: their places among all N P
    queries: Tensor  # [M R + 1], int32: multiples of the number of query heads that share a key
    starts: Tensor  # [M R + 1], int32: the first place that is read in each page; the last value is unused
    lengths: Tensor  # [M R], int32: 0 for padding
    padding: Tensor  # [M, R, 1]


class PageTables(NamedTuple):
    """The pages of one call."""

    by_window: Dict[str, Tensor]  # in a step: see PageReads.table; in an append [n, M]: all pages of each span's sequence
    reads: Dict[str, PageReads]  # filled on first use, and shared by the layers


def is_paged(entry: Tensor) -> bool:
    """Whether an entry of a cache (slots.py) has pages."""
    return entry.dim() == 3


def page_tables(tables: Dict[str, Tensor], beside: Tensor) -> PageTables:
    reads: Dict[str, PageReads] = {}
    return PageTables({key: table.to(device=beside.device, non_blocking=True) for (key, table) in tables.items()}, reads)


def by_place(pages: Tensor, how: Attention) -> Tensor:
    """A view [N P, 2, K, D]."""
    return pages.view(pages.size(0) * pages.size(1), 2, how.kv_heads, -1)


def page_reads(table: Tensor, positions: Tensor, size: int, how: Attention) -> PageReads:
    """The reads of tokens at positions [R] of their sequences, in pages of a size."""
    first = (positions - (how.window - 1)).clamp(min=0) if how.window > 0 else torch.zeros_like(positions)
    hidden = first % size
    own = positions - first + hidden
    written = table.gather(1, torch.floor_divide(own, size).unsqueeze(1)).squeeze(1) * size + own % size
    offsets = torch.arange(table.size(1), device=table.device).unsqueeze(1) * size
    skipped = (hidden - offsets).clamp(min=0)
    lengths = (own + 1 - offsets).clamp(0, size) - skipped
    starts = torch.constant_pad_nd((table.t() * size + skipped).flatten(), [0, 1])
    queries = torch.arange(starts.size(0), device=table.device) * (how.heads // how.kv_heads)
    return PageReads(table, own, written, queries.int(), starts.int(), lengths.flatten().int(), (lengths == 0).unsqueeze(2))


def attend_pages(
    q: Tensor,
    k: Tensor,
    v: Tensor,
    pages: Tensor,
    tables: PageTables,
    positions: Tensor,
    how: Attention,
    kv: Optional[Tensor] = None,
) -> Tensor:
    """A step: writes k and v [R, K, D] at positions [R], and returns the attention [R, Q D] of q [R, Q, D].

    kv [R, 2 K, D]: both, if they lie side by side, so that one kernel writes them.
    """
    key = str(how.window) + " " + str(how.heads // how.kv_heads)
    if key not in tables.reads:
        tables.reads[key] = page_reads(tables.by_window[str(how.window)], positions, pages.size(1), how)
    reads = tables.reads[key]
    places = by_place(pages, how)
    if kv is None:
        places[:, 0].index_copy_(0, reads.written, k)
        places[:, 1].index_copy_(0, reads.written, v)
    else:
        places.flatten(1, 2).index_copy_(0, reads.written, kv)
    # A CUDA grid has room for 65,535 sequences.
    if q.is_cuda and how.cap == 0 and reads.table.numel() < 1 << 16 and has_flash(q.size(2), q):
        return flash_pages(q, pages, reads, how)
    return gathered_pages(q, pages, reads, how)


def flash_pages(q: Tensor, pages: Tensor, reads: PageReads, how: Attention) -> Tensor:
    """Attention that reads each visible key once, where it lies."""
    R, M = reads.table.size()
    K, G, D = how.kv_heads, how.heads // how.kv_heads, q.size(2)
    # The query heads of a key become a sequence of queries. Given one query, libtorch would do that itself, and the layout
    # of the log-sum-exp would then depend on a heuristic.
    folded = torch.unflatten(q, 1, [K, G]).transpose(1, 2).expand(M, R, G, K, D).contiguous().view(-1, K, D)
    keys, values = by_place(pages, how).unbind(1)
    out, log_sums, _, _, _ = torch.ops.aten._flash_attention_forward(
        folded, keys, values, reads.queries, reads.starts, max(G, 2), pages.size(1), 0.0, False, False,
        scale=how.scale, seqused_k=reads.lengths,
    )  # fmt: skip
    # A sequence without keys gets zeros, and a log-sum-exp of +inf.
    log_sums = log_sums.view(K, M, R, G).masked_fill_(reads.padding, -float("inf"))
    shares, sinks = log_sums.softmax(1), how.sinks
    if sinks is not None:
        shares.mul_((log_sums.logsumexp(1, True) - sinks.scores.view(K, 1, 1, G)).sigmoid_())
    weights = q.new_empty([R, G, K, M]).copy_(shares.permute(2, 3, 0, 1))
    joined = torch.bmm(weights.view(-1, 1, M), out.view(M, -1, D).transpose(0, 1))
    return joined.view(R, G, K, D).transpose(1, 2).flatten(1)


def gathered_pages(q: Tensor, pages: Tensor, reads: PageReads, how: Attention) -> Tensor:
    """Plain attention on a copy of a few rows' pages at a time, for soft caps and heads that FlashAttention does not take."""
    length = reads.table.size(1) * pages.size(1)
    rows = max(1, temporary_values() // (length * pages.size(2)))
    parts: List[Tensor] = []
    for start in range(0, q.size(0), rows):
        copies = pages.index_select(0, reads.table[start : start + rows].flatten())
        k, v = torch.unflatten(by_place(copies, how), 0, [-1, length]).permute(2, 0, 3, 1, 4).unbind(0)
        mask = cache_mask(reads.positions[start : start + rows], length, how.window, pages)
        parts.append(cache_attention(q[start : start + rows], k, v, mask, how))
    return torch.cat(parts)


def span_places(pages: Tensor, tables: PageTables, span: int, how: Attention) -> Tensor:
    """In an append: the place of each position of a span's sequence, [M P]."""
    own = tables.by_window[str(how.window)][span].unsqueeze(1)
    return torch.arange(pages.size(1), device=pages.device).add(own, alpha=pages.size(1)).flatten()


def keys_at(pages: Tensor, places: Tensor, how: Attention) -> Tensor:
    """A copy [2, K, n, D] of the keys and values in places [n]."""
    return by_place(pages, how).index_select(0, places).permute(1, 2, 0, 3)


def attend_page_spans(
    q: Tensor, k: Tensor, v: Tensor, pages: Tensor, tables: PageTables, spans: List[Span], how: Attention
) -> Tensor:
    """An append: attend_spans() on pages."""
    out, new = q.new_zeros(q.size()), torch.stack([k, v], 1)
    for i, span in enumerate(spans):
        places = span_places(pages, tables, i, how)[: span.offset + span.end - span.start]
        by_place(pages, how).index_copy_(0, places[span.offset :], new[span.start : span.end])
        first = max(0, span.offset - how.window + 1) if how.window > 0 else 0
        own, queries = keys_at(pages, places[first:], how), q[span.start : span.end].transpose(0, 1)
        out[span.start : span.end].copy_(suffix_attention(queries, own[0], own[1], how).transpose(0, 1))
    return out.flatten(1)


def paging_error(q: Tensor, pages: Tensor, table: Tensor, positions: Tensor, window: int) -> float:
    """The largest difference between flash_pages() and gathered_pages()."""
    how = Attention(q.size(1), pages.size(2) // (2 * q.size(2)), float(q.size(2) ** -0.5), window, 0.0, None)
    reads = page_reads(table, positions, pages.size(1), how)
    return float((flash_pages(q, pages, reads, how) - gathered_pages(q.float(), pages.float(), reads, how)).abs().max())
