"""OLMo 2 and 3, over packed tokens [T, H]: norms follow the blocks, and queries and keys are normalized across all heads."""

from torch import Tensor

from batch import Batch
from blocks import attend, heads, rms, rope
from sublayers import feed_forward
from tape import Net, dense, lookup


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    q = heads(rms(dense(x, net, prefix + "self_attn.q_proj"), net, prefix + "self_attn.q_norm"), net, i)
    k = heads(rms(dense(x, net, prefix + "self_attn.k_proj"), net, prefix + "self_attn.k_norm"), net, i)
    v = heads(dense(x, net, prefix + "self_attn.v_proj"), net, i)
    h = attend(rope(q, net, i, batch), rope(k, net, i, batch), v, net, i, batch)
    x = x + rms(dense(h, net, prefix + "self_attn.o_proj"), net, prefix + "post_attention_layernorm")
    return x + rms(feed_forward(x, net, prefix + "mlp"), net, prefix + "post_feedforward_layernorm")


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")
