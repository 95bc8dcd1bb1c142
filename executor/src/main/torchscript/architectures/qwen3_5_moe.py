"""Qwen3.5-MoE's text model: the layers of Qwen3.5, with Qwen3-MoE's experts and a shared expert in place of the MLP."""

import torch.nn.functional as F
from torch import Tensor

from batch import Batch
from blocks import rms
from expert_products import is_step
from qwen3_5 import gated_attention, gated_delta_net
from qwen3_moe import mixture
from sublayers import feed_forward, normed
from tape import Net, dense, has, layer_setting, lookup


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = normed(x, net, prefix + "input_layernorm", 1.0)
    if has(net, prefix + "linear_attn.A_log"):
        x = x + gated_delta_net(h, net, prefix + "linear_attn.", i, batch)
    else:
        x = x + gated_attention(h, net, prefix + "self_attn.", i, batch)
    h = rms(x, net, prefix + "post_attention_layernorm", 1.0)
    routed = mixture(h, net, prefix + "mlp", int(layer_setting(net, "experts_per_token", i)), is_step(batch))
    return x + (routed + shared_expert(h, net, prefix + "mlp.shared_expert"))


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm", 1.0)


def shared_expert(h: Tensor, net: Net, module: str) -> Tensor:
    """[T, H] -> [T, H]: an MLP for all tokens, weighted by a gate with one output."""
    # As in gated_delta_net(), rows of eight values keep a token's rounding independent of its batch.
    gate = F.pad(dense(h, net, module + "_gate"), [0, 7]).sigmoid()[:, :1]
    return gate * feed_forward(h, net, module)
