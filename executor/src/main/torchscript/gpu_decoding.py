"""The tuned path's decoding step on a GPU, where a step costs what it launches: few kernels a layer, and no wait."""

import torch
from torch import Tensor

from attention import layer_attention
from cached import Cache, attend_cached
from layers import feed_forward, head_norms, rotary_angles, rotate_back_into
from matrix import product
from model import Decoder


def decode_into(cache: Cache, ids: Tensor, model: Decoder) -> Tensor:
    """Feeds the tokens ids [R] to a step's cache, and returns their hidden states [R, H]."""
    config = model.config
    R, H = ids.size(0), model.embeddings.size(1)
    Q, K, D = config.heads, config.kv_heads, config.head_size
    device = ids.device
    # The last column adds eps to what a norm sums up.
    x = torch.full([R, H + 1], (H * config.eps) ** 0.5, dtype=torch.float32, device=device)
    stream = x[:, :H]
    stream.copy_(torch.embedding(model.embeddings, ids))
    if config.embedding_scale != 1.0:
        stream.mul_(config.embedding_scale)
    zero = torch.zeros([1], dtype=torch.float32, device=device)
    cos, sin = rotary_angles(cache.positions, model.frequencies, config.rotary_scale)
    opposite = -sin
    for i, w in enumerate(model.layers):
        qkv = product(stream_norm(x, w.input_norm, zero), w.qkv, w.qkv_bias).view(R, Q + 2 * K, D)
        qk = qkv[:, : Q + K]
        rotate_back_into(qk, head_norms(qk, w, config), cos, opposite, config.rotates[i])
        attended = attend_cached(qkv[:, :Q], qk[:, Q:], qkv[:, Q + K :], cache, layer_attention(config, i))
        stream.add_(product(attended, w.output, w.output_bias), alpha=config.residual_scale)
        stream.add_(feed_forward(stream_norm(x, w.post_norm, zero), w), alpha=config.residual_scale)
    return stream_norm(x, model.norm, zero)


def stream_norm(x: Tensor, weight: Tensor, zero: Tensor) -> Tensor:
    """RMSNorm of a stream x [R, H + 1], by three kernels: its norm is sqrt(H) rms."""
    size = weight.size(0)
    norm = torch.ops.aten.linalg_vector_norm(x, 2, [-1], True)
    out = torch.empty([x.size(0), size], dtype=weight.dtype, device=x.device)
    return torch.addcdiv(zero, x[:, :size] * weight, norm, value=size**0.5, out=out)
