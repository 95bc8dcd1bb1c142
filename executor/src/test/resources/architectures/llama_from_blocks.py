"""Llama from blocks.py alone, as the architectures in released plugins are written."""

from torch import Tensor

from batch import Batch
from blocks import attend, gated_mlp, heads, rms, rope
from tape import Net, dense, has, lookup


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i)
    h = rms(x, net, prefix + ".input_layernorm")
    q, k, v = [heads(dense(h, net, prefix + ".self_attn." + name), net, i) for name in ["q_proj", "k_proj", "v_proj"]]
    if has(net, prefix + ".self_attn.q_norm.weight"):
        q, k = rms(q, net, prefix + ".self_attn.q_norm"), rms(k, net, prefix + ".self_attn.k_norm")
    attended = attend(rope(q, net, i, batch), rope(k, net, i, batch), v, net, i, batch)
    x = x + dense(attended, net, prefix + ".self_attn.o_proj")
    return x + gated_mlp(rms(x, net, prefix + ".post_attention_layernorm"), net, prefix + ".mlp")


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")
