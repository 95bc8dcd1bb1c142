"""Attention in which the tokens of an image also see its later tokens, as in Gemma 3 (arXiv:2503.19786).

The causal attention of all tokens is computed as usual, by whichever kernel applies. The functions here compute the images'
queries again, in float32 with libtorch, and those results replace the causal ones. No mask is needed but a sliding window's,
which limits only how far back a query sees. As in blockwise.py, the backward pass computes the weights again.

The extras' image_runs [n, 5] has the ranges of packed tokens for each image: its start and end, the start of its row, and the
start and end of that row's root, which is empty unless the row is a branch.
"""

from typing import List, Tuple

import torch
from torch import Tensor

from attention import Attention
from blockwise import add_block_gradient, block_inputs, grouped, write_block
from cached import Cache, attend_cached
from paged_cache import is_paged, keys_at, span_places
from query_blocks import QueryBlock
from tape import Net


def image_queries() -> int:
    """Queries per block, as many as a prefill's masked attention reads. NetworkActivationMemory.java has the same number."""
    return 128


def has_image_attention(net: Net) -> bool:
    return "image_runs" in net.operands.extras


def image_blocks(net: Net) -> List[QueryBlock]:
    """The images' queries. A block's row ends where its image does."""
    runs: List[List[int]] = net.operands.extras["image_runs"].tolist()
    blocks: List[QueryBlock] = []
    for run in runs:
        for start in range(run[0], run[1], image_queries()):
            blocks.append(QueryBlock(start, min(run[1], start + image_queries()), run[2], run[1], run[3], run[4]))
    return blocks


def image_attention(qkv: Tensor, net: Net, how: Attention) -> Tensor:
    """Packed queries, keys and values [T, Q + 2 K, D] -> [T, Q D] in float32, outside of autograd; 0 for text."""
    qkv = qkv.detach().float()
    out = qkv.new_zeros([qkv.size(0), how.heads * qkv.size(2)])
    for block in image_blocks(net):
        inputs = block_inputs(qkv, block, image_key_spans(block, how.window), how)
        write_block(out, block, inputs, window_mask(block, inputs[1].size(1), how.window, qkv), how)
    return out


def image_attention_backward(qkv: Tensor, dout: Tensor, net: Net, how: Attention) -> Tensor:
    """Returns dL/dqkv, given dout = dL/d(image_attention()) [T, Q D]."""
    exact, dout = qkv.float(), dout.reshape(qkv.size(0), how.heads, -1)
    dqkv = torch.zeros_like(exact)
    for block in image_blocks(net):
        spans = image_key_spans(block, how.window)
        masked = window_mask(block, sum([span[1] - span[0] for span in spans]), how.window, qkv)
        add_block_gradient(dqkv, exact, dout, block, spans, masked, how)
    return dqkv.type_as(qkv)


def attend_cached_images(q: Tensor, k: Tensor, v: Tensor, net: Net, cache: Cache, how: Attention) -> Tensor:
    """attend_cached() in float32, for a prefill or an append that has images."""
    if cache.prefill:
        seen = image_attention(torch.cat([q, k, v], 1), net, how)
        return with_images_replaced(attend_cached(q, k, v, cache, how).float(), seen, net)
    entry = cache.entries[0]
    causal = attend_cached(q, k, v, cache, how).float()
    seen = torch.zeros_like(causal)
    for block in image_blocks(net):
        keys, values = stored_keys(entry, cache, block.rows_end - 1, how).float().unbind(0)
        queries = grouped(q, block, how.kv_heads).flatten(1, 2).float() * how.scale
        write_block(seen, block, (queries, keys, values), window_mask(block, keys.size(1), how.window, q), how)
    return with_images_replaced(causal, seen, net)


def with_images_replaced(causal: Tensor, seen: Tensor, net: Net) -> Tensor:
    """The rows [T, Q D] of causal attention for text, and those of image_attention() for images."""
    return causal.index_fill(0, net.operands.extras["image_tokens"].to(device=causal.device, non_blocking=True), 0.0) + seen


def image_key_spans(block: QueryBlock, window: int) -> List[Tuple[int, int]]:
    """One or two ranges of packed tokens with the end of a block's sequence so far, which contains all its keys."""
    if window > 0 and block.start - window >= block.rows_start:
        return [(block.start - window + 1, block.rows_end)]
    if block.roots_start < block.roots_end:
        return [(block.roots_start, block.roots_end), (block.rows_start, block.rows_end)]
    return [(block.rows_start, block.rows_end)]


def stored_keys(entry: Tensor, cache: Cache, token: int, how: Attention) -> Tensor:
    """In an append: the keys and values [2, K, N, D] of a packed token's sequence up to that token, from a layer's entry."""
    table = cache.keys
    if table is not None:
        places: List[int] = table[token].tolist()
        return torch.cat([entry.narrow(2, places[0], places[1]), entry.narrow(2, places[2], places[3] - places[2])], 2)
    index = 0
    while cache.spans[index].end <= token:
        index += 1
    span = cache.spans[index]
    length = span.offset + token - span.start + 1
    if is_paged(entry):
        return keys_at(entry, span_places(entry, cache.pages, index, how)[:length], how)
    return entry[:, span.row, :, :length]


def window_mask(block: QueryBlock, count: int, window: int, beside: Tensor) -> Tensor:
    """[B, 1, count]: True where a key is before a query's window. The last of the keys is that of the image's last token."""
    keys = torch.arange(count, device=beside.device)
    queries = keys.narrow(0, count - (block.rows_end - block.start), block.end - block.start)
    return keys <= queries.view(-1, 1, 1) - (window if window > 0 else count)
