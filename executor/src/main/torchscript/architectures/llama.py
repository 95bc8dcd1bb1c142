"""Llama, Qwen2 and Qwen3 as the text models of multimodal families, over packed tokens [T, H]."""

from torch import Tensor

from batch import Batch
from blocks import rms
from sublayers import feed_forward, normed, self_attention
from tape import Net, lookup


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    x = x + self_attention(normed(x, net, prefix + "input_layernorm"), net, prefix + "self_attn", i, batch)
    return x + feed_forward(normed(x, net, prefix + "post_attention_layernorm"), net, prefix + "mlp")


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")
