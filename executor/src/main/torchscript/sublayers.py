"""The usual parts of a decoder's layer, in less work than the same from blocks.py, over packed tokens [T, H].

Their projections are joined where Block.Builder.join declares it, and their gradients are written by hand. They take any
dtype, and return that of the weights. Add a result to the float32 residual stream, or pass it to a norm, a linear layer or
another function here. Do not change it in place.
"""

from typing import List

import torch
from torch import Tensor

from batch import Batch
from blocks import attend_joined, attention_dtype, heads
from gates import gated
from norms import recorded_rms
from rotated_heads import rotated_heads
from tape import Net, dense, has, multiply


def normed(x: Tensor, net: Net, module: str, offset: float = 0.0) -> Tensor:
    """RMSNorm over the last axis, scaled by offset + weight."""
    return recorded_rms(x, net, module, offset, False)


def self_attention(x: Tensor, net: Net, module: str, i: int, batch: Batch, offset: float = 0.0) -> Tensor:
    """The causal attention of layer i, with its RoPE, of the submodules q_proj, k_proj, v_proj and o_proj.

    It also uses the RMSNorms q_norm and k_norm of each head, with an offset, and the sinks, if the module has those.
    """
    qkv = heads(projections(x, net, module, ["q_proj", "k_proj", "v_proj"]), net, i)
    qkv = rotated_heads(qkv, net, module, i, batch, offset, attention_dtype(qkv, net, i, batch))
    sinks = module + ".sinks" if has(net, module + ".sinks") else ""
    return multiply(attend_joined(qkv, net, i, batch, sinks, False), net, module + ".o_proj", "dense", False)


def feed_forward(x: Tensor, net: Net, module: str) -> Tensor:
    """A gated feed-forward layer (arXiv:2002.05202) of the submodules gate_proj, up_proj and down_proj."""
    return multiply(gated(projections(x, net, module, ["gate_proj", "up_proj"]), net), net, module + ".down_proj", "dense", False)


def projections(x: Tensor, net: Net, module: str, names: List[str]) -> Tensor:
    """The outputs of some linear submodules side by side: from one product, if they are joined."""
    joined = module + "." + "+".join(names)
    if has(net, joined + ".weight"):
        return multiply(x, net, joined, "dense", False)
    return torch.cat([dense(x, net, module + "." + name) for name in names], 1)
