"""The usual parts of a decoder's layer, in less work than the same from blocks.py, over packed tokens [T, H].

Their projections are joined where Block.Builder.join declares it, and their gradients are written by hand. They take any
dtype, and return that of the weights. Add a result to the float32 residual stream, or pass it to a norm, a linear layer or
another function here. Do not change it in place.
"""

import torch
from torch import Tensor

from batch import Batch
from blocks import attend_decoded, attend_joined, attention_of, stored_sinks
from gates import gated
from norms import recorded_rms
from rotated_heads import decoded_heads, rotated_heads
from tape import Net, multiply, with_dtypes


def normed(x: Tensor, net: Net, module: str, offset: float = 0.0) -> Tensor:
    """RMSNorm over the last axis, scaled by offset + weight."""
    return recorded_rms(x, net, module, offset, False)


def self_attention(x: Tensor, net: Net, module: str, i: int, batch: Batch, offset: float = 0.0) -> Tensor:
    """The causal attention of layer i, with its RoPE, of the submodules q_proj, k_proj, v_proj and o_proj.

    It also uses the RMSNorms q_norm and k_norm of each head, with an offset, and the sinks, if the module has those.
    """
    own = net if net.heads_dtype == net.dtype else with_dtypes(net, net.heads_dtype, net.heads_dtype)
    qkv, cache = projections(x, own, module, "q_proj+k_proj+v_proj"), batch.cache
    sinks = module + ".sinks" if module + ".sinks" in net.weights else ""
    if cache is None:
        attended = attend_joined(rotated_heads(qkv, net, module, i, batch, offset), net, i, batch, sinks, False)
    else:
        how = attention_of(net, i, None if sinks == "" else stored_sinks(net, sinks))
        qkv = decoded_heads(qkv, net, module, i, batch, offset, how)
        q, k, v = qkv.split([how.heads, how.kv_heads, how.kv_heads], 1)
        attended = attend_decoded(q, k, v, net, cache, how, qkv[:, how.heads :])
    return multiply(attended, net, module + ".o_proj", "dense", False)


def feed_forward(x: Tensor, net: Net, module: str) -> Tensor:
    """A gated feed-forward layer (arXiv:2002.05202) of the submodules gate_proj, up_proj and down_proj."""
    return multiply(gated(projections(x, net, module, "gate_proj+up_proj"), net), net, module + ".down_proj", "dense", False)


def projections(x: Tensor, net: Net, module: str, names: str) -> Tensor:
    """The outputs of the linear submodules A+B side by side: from one product, if they are joined."""
    joined = module + "." + names
    if joined + ".weight" in net.weights:
        return multiply(x, net, joined, "dense", False)
    return torch.cat([multiply(x, net, module + "." + name, "dense", False) for name in names.split("+")], 1)
