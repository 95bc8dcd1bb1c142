"""LFM2, over packed tokens [T, H]: most layers mix tokens by a short gated convolution, and the others by attention."""

from torch import Tensor

from batch import Batch
from blocks import attend, heads, rms, rope
from recurrent import causal_conv
from sublayers import feed_forward, normed
from tape import Net, dense, has, lookup, param


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = normed(x, net, prefix + "operator_norm")
    if has(net, prefix + "conv.conv.weight"):
        x = x + gated_convolution(h, net, prefix + "conv.", batch)
    else:
        x = x + self_attention(h, net, prefix + "self_attn.", i, batch)
    return x + feed_forward(normed(x, net, prefix + "ffn_norm"), net, prefix + "feed_forward")


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.embedding_norm")


def gated_convolution(h: Tensor, net: Net, prefix: str, batch: Batch) -> Tensor:
    """[T, H] -> [T, H]: out_proj(C * conv(B * x)), where in_proj gives B, C and x."""
    input_gate, output_gate, x = dense(h, net, prefix + "in_proj").chunk(3, 1)
    mixed = causal_conv(input_gate * x, param(net, prefix + "conv.weight"), batch)
    if has(net, prefix + "conv.bias"):
        mixed = mixed + param(net, prefix + "conv.bias")
    return dense(output_gate * mixed, net, prefix + "out_proj")


def self_attention(h: Tensor, net: Net, prefix: str, i: int, batch: Batch) -> Tensor:
    """[T, H] -> [T, H], with a norm of each query and key head."""
    q, k, v = [heads(dense(h, net, prefix + name), net, i) for name in ["q_proj", "k_proj", "v_proj"]]
    q = rope(rms(q, net, prefix + "q_layernorm"), net, i, batch)
    k = rope(rms(k, net, prefix + "k_layernorm"), net, i, batch)
    return dense(attend(q, k, v, net, i, batch), net, prefix + "out_proj")
