"""Qwen3.5's text model: Gated DeltaNet layers, interleaved with attention layers that gate their output."""

import torch
import torch.nn.functional as F
from torch import Tensor

from batch import Batch
from blocks import activate, attend, heads, rms, rope
from recurrent import causal_conv, delta_rule
from sublayers import feed_forward, normed
from tape import Net, dense, has, layer_setting, lookup, param


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = normed(x, net, prefix + "input_layernorm", 1.0)
    if has(net, prefix + "linear_attn.A_log"):
        x = x + gated_delta_net(h, net, prefix + "linear_attn.", i, batch)
    else:
        x = x + gated_attention(h, net, prefix + "self_attn.", i, batch)
    return x + feed_forward(normed(x, net, prefix + "post_attention_layernorm", 1.0), net, prefix + "mlp")


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm", 1.0)


def gated_attention(h: Tensor, net: Net, prefix: str, i: int, batch: Batch) -> Tensor:
    """[T, H] -> [T, H]. In q_proj, each query head is followed by the gate of its output."""
    q, k, v = [heads(dense(h, net, prefix + name), net, i) for name in ["q_proj", "k_proj", "v_proj"]]
    q, gate = torch.unflatten(q, 1, [-1, 2]).unbind(2)
    q = rope(rms(q, net, prefix + "q_norm", 1.0), net, i, batch)
    k = rope(rms(k, net, prefix + "k_norm", 1.0), net, i, batch)
    return dense(attend(q, k, v, net, i, batch) * gate.sigmoid().flatten(1), net, prefix + "o_proj")


def gated_delta_net(h: Tensor, net: Net, prefix: str, i: int, batch: Batch) -> Tensor:
    """[T, H] -> [T, H]. Its norm is the only one without an offset."""
    qkv, gate, a, b = [dense(h, net, prefix + "in_proj_" + name) for name in ["qkv", "z", "a", "b"]]
    qkv = activate(causal_conv(qkv, param(net, prefix + "conv1d.weight"), batch), net)
    qk, v = torch.split(qkv, [qkv.size(1) - gate.size(1), gate.size(1)], 1)
    qk = torch.unflatten(qk, 1, [2, int(layer_setting(net, "linear_key_heads", i)), -1])
    q, k = (qk * torch.rsqrt((qk * qk).sum(-1, keepdim=True) + 1e-6)).unbind(1)
    # Four rows of eight values fill AVX-512's loop; its remainder would round differently, depending on the batch.
    count = a.size(1)
    a, b = [F.pad(x, [0, -count % 8]) for x in [a + param(net, prefix + "dt_bias"), b]]
    g = -param(net, prefix + "A_log").exp() * F.softplus(a)[:, :count]
    out = delta_rule(q * q.size(2) ** -0.5, k, torch.unflatten(v, 1, [count, -1]), g, b.sigmoid()[:, :count], batch)
    return dense(rms(out, net, prefix + "norm").flatten(1) * F.silu(gate), net, prefix + "out_proj")
