"""Generation with a cache of keys and values [2 layers, S slots, K, M places, D]: keys of layer i at 2 i, values at 2 i + 1.

The CPU kernels use a pool for each layer instead (key_pool.py), and GPUs mostly pages (paged_cache.py).
"""

from typing import Dict, List, Optional, Tuple

import torch
from torch import Tensor

from attention import Runs, cache_masks, layer_attention, prompt_attention, runs_attention
from cached import append_cache, attend_cached, step_cache
from cpu_kernels import has_kernels, kernel_rotate
from gpu_decoding import decode_into
from head import lm_head
from key_pool import attend_pool, attend_prompts, is_pool, prompt_table
from layers import head_norms, rms_norm, rotary_angles, rotate, scaled, swiglu
from matrix import product
from model import Config, Decoder, Layer
from products import plus_scaled
from reuse import keep_input, keep_row
from sampling import Sampling, sample_next
from slots import by_layer
from spans import Span, store_last


def layer_heads(
    x: Tensor, w: Layer, config: Config, i: int, cos: Tensor, sin: Tensor, row: Optional[List[Tensor]] = None
) -> Tuple[Tensor, Tensor, Tensor]:
    """The stream x [T, H] -> queries [T, Q, D], keys and values [T, K, D] of layer i. row: see keep_input()."""
    qkv = torch.unflatten(product(rms_norm(x, w.input_norm, config.eps), w.qkv, w.qkv_bias), -1, [-1, config.head_size])
    qk, v = qkv.split([config.heads + config.kv_heads, config.kv_heads], -2)
    if row is not None and w.q_norm is not None:
        row.append(qk.flatten(1))
    qk = head_norms(qk, w, config)
    if config.rotates[i] and has_kernels(qk):
        kernel_rotate(qk, qk, cos.squeeze(1), sin.squeeze(1), False)
    elif config.rotates[i]:
        qk = rotate(qk, cos, sin)
    if row is not None:
        row.extend([qk.flatten(1), v.flatten(1)])
    q, k = qk.type_as(v).split([config.heads, config.kv_heads], -2)
    return q, k, v


def layer_output(x: Tensor, attended: Tensor, w: Layer, config: Config, row: Optional[List[Tensor]] = None) -> Tensor:
    """The stream [T, H] after a layer, given the stream x before it and its attention [T, Q D]. row: see keep_input()."""
    x = plus_scaled(x, product(attended, w.output, w.output_bias), config.residual_scale)
    gate_up = product(rms_norm(x, w.post_norm, config.eps), w.gate_up, w.gate_up_bias)
    if row is not None:
        row.extend([attended, x, gate_up])
    return plus_scaled(x, product(swiglu(gate_up), w.down, w.down_bias), config.residual_scale)


def prefill_prompts(ids: Tensor, lengths: Tensor, model: Decoder) -> Tuple[Tensor, Tensor]:
    """Prompts [B, T], padded on the right, of lengths [B] -> their cache [2 layers, B, K, T, D] and the hidden state of
    the last token of each [B, H].
    """
    config = model.config
    B, T = ids.size(0), ids.size(1)
    kv_heads, device = config.kv_heads, model.embeddings.device
    cache = torch.empty([2 * len(model.layers), B, kv_heads, T, config.head_size], dtype=model.norm.dtype, device=device)
    tokens = ids.to(device=device, non_blocking=True).flatten()
    x = scaled(torch.embedding(model.embeddings, tokens).float(), config.embedding_scale)
    cos, sin = rotary_angles(torch.arange(T, device=device).repeat(B), model.frequencies, config.rotary_scale)
    for i, w in enumerate(model.layers):
        q, k, v = layer_heads(x, w, config, i, cos, sin)
        q, k, v = [torch.unflatten(heads, 0, [B, T]).transpose(1, 2) for heads in [q, k, v]]
        cache[2 * i].copy_(k)
        cache[2 * i + 1].copy_(v)
        x = layer_output(x, prompt_attention(q, k, v, layer_attention(config, i)).flatten(0, 1), w, config)
    last = torch.arange(B, device=device) * T + lengths.to(device=device, non_blocking=True) - 1
    return cache, rms_norm(x, model.norm, config.eps).index_select(0, last)


def prefill_pools(ids: Tensor, lengths: Tensor, model: Decoder) -> List[Tensor]:
    """prefill_prompts() that computes no padding, and returns a pool for each layer before the hidden states."""
    config = model.config
    tokens = (torch.arange(ids.size(1)) < lengths.unsqueeze(1)).nonzero()
    x = scaled(torch.embedding(model.embeddings, ids[tokens[:, 0], tokens[:, 1]]).float(), config.embedding_scale)
    cos, sin = rotary_angles(tokens[:, 1].contiguous(), model.frequencies, config.rotary_scale)
    table = prompt_table(lengths)
    pools: List[Tensor] = []
    for i, w in enumerate(model.layers):
        row = keep_input(model, i, x)
        q, k, v = layer_heads(x, w, config, i, cos, sin, row)
        x = layer_output(x, attend_prompts(q, k, v, pools, table, layer_attention(config, i)), w, config, row)
        keep_row(model, i, row)
    keep_input(model, len(model.layers), x)
    return pools + [rms_norm(x.index_select(0, lengths.cumsum(0) - 1), model.norm, config.eps)]


def feed_pools(ids: Tensor, positions: Tensor, pools: List[Tensor], table: Tensor, model: Decoder) -> Tensor:
    """Feeds the tokens [n] of a step or an append, with their table for attend_pool(). Returns their hidden states [n, H]."""
    config = model.config
    x = scaled(torch.embedding(model.embeddings, ids).float(), config.embedding_scale)
    cos, sin = rotary_angles(positions, model.frequencies, config.rotary_scale)
    for i, w in enumerate(model.layers):
        row = keep_input(model, i, x)
        q, k, v = layer_heads(x, w, config, i, cos, sin, row)
        x = layer_output(x, attend_pool(q, k, v, pools[i], table, layer_attention(config, i)), w, config, row)
        keep_row(model, i, row)
    keep_input(model, len(model.layers), x)
    return rms_norm(x, model.norm, config.eps)


def append_tokens(tokens: Tensor, spans: List[Span], tables: Dict[str, Tensor], entries: List[Tensor], model: Decoder) -> None:
    """Feeds packed tokens to the slots of a cache of any layout: see append() of api.py."""
    config, cache, last = model.config, entries[0], entries[-1]
    ids, positions = tokens.to(device=cache.device, non_blocking=True).unbind(0)
    if is_pool(cache):
        store_last(last, feed_pools(ids, positions, entries, tables["pool"], model), spans)
        return
    layers = append_cache(by_layer(entries[:-1]), spans, positions, tables)
    x = scaled(torch.embedding(model.embeddings, ids).float(), config.embedding_scale)
    cos, sin = rotary_angles(positions, model.frequencies, config.rotary_scale)
    for i, w in enumerate(model.layers):
        q, k, v = layer_heads(x, w, config, i, cos, sin)
        x = layer_output(x, attend_cached(q, k, v, layers, layer_attention(config, i)), w, config)
    store_last(last, rms_norm(x, model.norm, config.eps), spans)


def decode_tokens(
    ids: Tensor, positions: Tensor, advancing: Tensor, cache: Tensor, used: int, runs: Runs, model: Decoder
) -> Tensor:
    """Feeds a token to each of the first R slots, ids [R] at positions [R]: writes their keys and values to the cache, and
    returns their hidden states [R, H].

    advancing [R]: False for idle slots, which attend to their first key.
    used: no position from there on is read.
    """
    config = model.config
    R, K, D = ids.size(0), config.kv_heads, config.head_size
    device = cache.device
    x = scaled(torch.embedding(model.embeddings, ids).float(), config.embedding_scale)
    cos, sin = rotary_angles(positions, model.frequencies, config.rotary_scale)
    heads = torch.arange(R * K, device=device).view(R, K)
    places = (heads * cache.size(3) + positions.unsqueeze(1)).flatten()
    masks = cache_masks(positions * advancing, used, config.windows, cache)
    for i, w in enumerate(model.layers):
        q, k, v = layer_heads(x, w, config, i, cos, sin)
        keys, values = cache[2 * i], cache[2 * i + 1]
        keys.view(-1, D).index_copy_(0, places, k.reshape(-1, D))
        values.view(-1, D).index_copy_(0, places, v.reshape(-1, D))
        how = layer_attention(config, i)
        attended = runs_attention(q, keys[:R, :, :used], values[:R, :, :used], masks[how.window], runs, how)
        x = layer_output(x, attended, w, config)
    return rms_norm(x, model.norm, config.eps)


def feed_tokens(
    feed: Tensor, entries: List[Tensor], used: int, runs: Runs, tables: Dict[str, Tensor], model: Decoder
) -> Tensor:
    """Feeds the first R slots, and returns the hidden states [R, H] that predict their next tokens. See step()."""
    ids, positions, keep = feed[:3].long().unbind(0)
    cache, now = entries[0], entries[-1][: feed.size(1)]
    if used > 0 and is_pool(cache):
        fed = (keep == 0).nonzero().squeeze(1)
        hidden = feed_pools(ids.index_select(0, fed), positions.index_select(0, fed), entries, tables["pool"], model)
        now.index_copy_(0, fed, hidden)
    elif used > 0:
        if cache.dim() == 5 and not cache.is_cuda:
            hidden = decode_tokens(ids, positions, keep == 0, cache, used, runs, model)
        else:
            hidden = decode_into(step_cache(by_layer(entries[:-1]), positions, keep == 0, used, runs, tables), ids, model)
        now.copy_(torch.where((keep > 0).unsqueeze(1), now, hidden))
    return now


def next_tokens(
    feed: Tensor, entries: List[Tensor], used: int, runs: Runs, tables: Dict[str, Tensor], model: Decoder, how: Sampling
) -> Tensor:
    """A step of the first R slots, without a wait for a GPU: see step()."""
    now = feed_tokens(feed, entries, used, runs, tables, model)
    return sample_next(now, lm_head(model), feed[4], feed[3].long(), how)
