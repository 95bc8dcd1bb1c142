"""Generation on a GPU, where a step costs what it launches and each wait for it: few kernels a layer, and no wait.

The cache [layers, S slots, M places, 2, K, D] holds the keys of a place and then its values, so that one kernel writes both.
It has its whole length from the start, where a recorded step finds it again.
"""

from typing import List

import torch
from torch import Tensor

from attention import Attention, cache_attention, cache_masks, layer_attention
from flash import has_flash
from layers import feed_forward, head_norms, rotary_angles, rotate_back_into
from matrix import product
from model import Decoder


def decode_into(cache: Tensor, ids: Tensor, positions: Tensor, used: int, flash: bool, model: Decoder) -> Tensor:
    """decode_tokens() of decoding.py with a cache of fixed length.

    flash: attention reads what each slot has, not all places up to used; ignored where has_flash() is false.
    """
    config = model.config
    R, H, M = ids.size(0), model.embeddings.size(1), cache.size(2)
    Q, K, D = config.heads, config.kv_heads, config.head_size
    device = cache.device
    # The last column adds eps to what a norm sums up.
    x = torch.full([R, H + 1], (H * config.eps) ** 0.5, dtype=torch.float32, device=device)
    stream = x[:, :H]
    stream.copy_(torch.embedding(model.embeddings, ids))
    if config.embedding_scale != 1.0:
        stream.mul_(config.embedding_scale)
    zero = torch.zeros([1], dtype=torch.float32, device=device)
    cos, sin = rotary_angles(positions, model.frequencies, config.rotary_scale)
    opposite = -sin
    places = torch.arange(R, device=device) * M + positions
    flash = flash and has_flash(D, cache)
    sequences = varying_lengths(positions, M) if flash else []
    masks = cache_masks(positions, used, config.windows, cache)
    for i, w in enumerate(model.layers):
        qkv = product(stream_norm(x, w.input_norm, zero), w.qkv, w.qkv_bias).view(R, Q + 2 * K, D)
        qk = qkv[:, : Q + K]
        rotate_back_into(qk, head_norms(qk, w, config), cos, opposite, config.rotates[i])
        how = layer_attention(config, i)
        own = cache[i]
        own.view(-1, 2 * K, D).index_copy_(0, places, qkv[:, Q:])
        if flash:
            attended = flash_attention(qkv[:, :Q], own, sequences, how)
        else:
            k, v = own[:R, :used].permute(2, 0, 3, 1, 4).unbind(0)
            attended = cache_attention(qkv[:, :Q], k, v, masks[how.window], how)
        stream.add_(product(attended, w.output, w.output_bias), alpha=config.residual_scale)
        stream.add_(feed_forward(stream_norm(x, w.post_norm, zero), w), alpha=config.residual_scale)
    return stream_norm(x, model.norm, zero)


def stream_norm(x: Tensor, weight: Tensor, zero: Tensor) -> Tensor:
    """RMSNorm of a stream x [R, H + 1], by three kernels: its norm is sqrt(H) rms."""
    size = weight.size(0)
    norm = torch.ops.aten.linalg_vector_norm(x, 2, [-1], True)
    out = torch.empty([x.size(0), size], dtype=weight.dtype, device=x.device)
    return torch.addcdiv(zero, x[:, :size] * weight, norm, value=size**0.5, out=out)


def varying_lengths(positions: Tensor, places: int) -> List[Tensor]:
    """What FlashAttention asks of R sequences that lie M places apart: where queries and keys begin, how many keys count."""
    first = torch.arange(positions.size(0) + 1, device=positions.device).int()
    return [first, first * places, (positions + 1).int()]


def flash_attention(q: Tensor, cache: Tensor, sequences: List[Tensor], how: Attention) -> Tensor:
    """FlashAttention-2 (arXiv:2307.08691) of queries [R, Q, D] over a layer [S, M, 2, K, D] of the cache; [R, Q D].

    It has no soft cap. Its window counts the keys on either side of the query, which it aligns with a slot's last key.
    """
    k, v = cache[: q.size(0)].flatten(0, 1).unbind(1)
    slides = how.window > 0 and how.window < cache.size(1)
    return torch.ops.aten._flash_attention_forward(
        q, k, v, sequences[0], sequences[1], 1, cache.size(1), 0.0, False, False,
        scale=how.scale,
        window_size_left=how.window - 1 if slides else None,
        window_size_right=0 if slides else None,
        seqused_k=sequences[2],
    )[0].flatten(1)  # fmt: skip


def heads_first(cache: Tensor) -> Tensor:
    """A cache of either kind as [layers, S, heads, M, D]."""
    return cache if cache.dim() == 5 else cache.flatten(3, 4).transpose(2, 3)


def layer_cache(cache: Tensor, layer: int) -> Tensor:
    """A layer's keys and values in a cache of either kind, as a view [2, S, K, M, D]."""
    return cache[2 * layer : 2 * layer + 2] if cache.dim() == 5 else cache[layer].permute(2, 0, 3, 1, 4)


def like_cache(prompts: Tensor, cache: Tensor) -> Tensor:
    """Prompts [2 layers, B, K, T, D] in the order of heads_first(cache)."""
    if cache.dim() < 6:
        return prompts
    return prompts.unflatten(0, [-1, 2]).transpose(1, 2).flatten(2, 3)
