"""Llama and the families that differ from it only in settings, biases and norms of heads, over packed tokens [T, H]."""

from torch import Tensor

from batch import Batch
from blocks import rms
from layers import scaled
from sublayers import feed_forward, normed, self_attention
from tape import Net, lookup, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return scaled(lookup(batch.ids, net, "model.embed_tokens"), setting(net, "embedding_scale"))


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    x = plus(x, self_attention(normed(x, net, prefix + "input_layernorm"), net, prefix + "self_attn", i, batch), net)
    return plus(x, feed_forward(normed(x, net, prefix + "post_attention_layernorm"), net, prefix + "mlp"), net)


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def plus(x: Tensor, y: Tensor, net: Net) -> Tensor:
    """Adds y to the residual stream. Granite scales it first."""
    factor = setting(net, "residual_scale")
    return x + y if factor == 1.0 else x + y.float() * factor
