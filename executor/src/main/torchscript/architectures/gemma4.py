"""Gemma 4, over packed tokens [T, H]. A model has some of: per-layer embeddings, shared keys and values, and experts."""

import torch
from torch import Tensor

from batch import Batch
from blocks import activate, attend, heads, rms, rope
from expert_products import is_step
from expert_routing import gated_mixture
from shared_tensors import attend_and_share, attend_shared, share, shared
from sublayers import feed_forward, normed
from tape import Net, dense, has, layer_setting, lookup, param, setting


def embed(net: Net, batch: Batch) -> Tensor:
    x = lookup(batch.ids, net, "model.embed_tokens")
    x = x * float(x.size(1) ** 0.5)
    if setting(net, "per_layer_width") > 0:
        for i, own in enumerate(per_layer_inputs(x, net, batch).unbind(1)):
            share(own, i, net, batch)
    return x


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = self_attention(normed(x, net, prefix + "input_layernorm"), net, prefix + "self_attn.", i, batch)
    x = x + rms(h, net, prefix + "post_attention_layernorm")
    h = feed_forward(normed(x, net, prefix + "pre_feedforward_layernorm"), net, prefix + "mlp")
    if setting(net, "experts_per_token") > 0:
        h = rms(h, net, prefix + "post_feedforward_layernorm_1")
        h = h + rms(mixture(x, net, prefix, is_step(batch)), net, prefix + "post_feedforward_layernorm_2")
    x = x + rms(h, net, prefix + "post_feedforward_layernorm")
    if setting(net, "per_layer_width") > 0:
        gate = activate(dense(x, net, prefix + "per_layer_input_gate"), net)
        h = dense(gate * shared(i, net, batch), net, prefix + "per_layer_projection")
        x = x + rms(h, net, prefix + "post_per_layer_input_norm")
    return x * net.weights[prefix + "layer_scalar"].float()


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def per_layer_inputs(x: Tensor, net: Net, batch: Batch) -> Tensor:
    """[T, layers, P]: each token's embedding for each layer, plus a projection of its ordinary embedding x [T, H]."""
    width = int(setting(net, "per_layer_width"))
    own = lookup(batch.ids, net, "model.embed_tokens_per_layer") * float(width**0.5)
    projected = dense(x, net, "model.per_layer_model_projection") * float(x.size(1) ** -0.5)
    projected = rms(torch.unflatten(projected, 1, [-1, width]), net, "model.per_layer_projection_norm")
    return (projected + own.view_as(projected)) * float(0.5**0.5)


def self_attention(h: Tensor, net: Net, prefix: str, i: int, batch: Batch) -> Tensor:
    """[T, H] -> [T, H]. A layer without v_proj takes its values from k_proj, and one without k_proj from an earlier layer."""
    q = rope(rms(heads(dense(h, net, prefix + "q_proj"), net, i), net, prefix + "q_norm"), net, i, batch)
    if not has(net, prefix + "k_proj.weight"):
        return dense(attend_shared(q, net, i, batch), net, prefix + "o_proj")
    k = heads(dense(h, net, prefix + "k_proj"), net, i)
    v = heads(dense(h, net, prefix + "v_proj"), net, i) if has(net, prefix + "v_proj.weight") else k
    k, v = rope(rms(k, net, prefix + "k_norm"), net, i, batch), unit_rms(v, net)
    if layer_setting(net, "shares_keys", i) > 0:
        return dense(attend_and_share(q, k, v, net, i, batch), net, prefix + "o_proj")
    return dense(attend(q, k, v, net, i, batch), net, prefix + "o_proj")


def mixture(x: Tensor, net: Net, prefix: str, step: bool = False) -> Tensor:
    """The weighted sum of each token's most probable experts, [T, H]. The router and the experts have separate norms."""
    h = unit_rms(x, net) * param(net, prefix + "router.scale") * float(x.size(1) ** -0.5)
    probabilities = dense(h, net, prefix + "router.proj").softmax(-1)
    shares, chosen = probabilities.topk(int(setting(net, "experts_per_token")))
    # Each token gathers from its own row, so no index repeats and the backward pass sums in a fixed order.
    scales = param(net, prefix + "router.per_expert_scale").expand_as(probabilities).gather(1, chosen)
    h, shares = rms(x, net, prefix + "pre_feedforward_layernorm_2"), shares / shares.sum(-1, keepdim=True) * scales
    return gated_mixture(h, chosen, shares, net, prefix + "experts", probabilities.size(1), step)


def unit_rms(x: Tensor, net: Net) -> Tensor:
    """RMSNorm over the last axis, without a weight."""
    return x * torch.rsqrt((x * x).mean(-1, keepdim=True) + setting(net, "eps"))
