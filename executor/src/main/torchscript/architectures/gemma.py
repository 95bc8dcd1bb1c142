"""Gemma 2 and 3, over packed tokens [T, H]: scaled embeddings, and a norm with weight 1 + w before and after each block."""

from torch import Tensor

from batch import Batch
from blocks import rms
from sublayers import feed_forward, normed, self_attention
from tape import Net, lookup


def embed(net: Net, batch: Batch) -> Tensor:
    x = lookup(batch.ids, net, "model.embed_tokens")
    return x * float(x.size(1) ** 0.5)


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = self_attention(normed(x, net, prefix + "input_layernorm", 1.0), net, prefix + "self_attn", i, batch, 1.0)
    x = x + normed(h, net, prefix + "post_attention_layernorm", 1.0)
    h = feed_forward(normed(x, net, prefix + "pre_feedforward_layernorm", 1.0), net, prefix + "mlp")
    return x + normed(h, net, prefix + "post_feedforward_layernorm", 1.0)


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm", 1.0)
