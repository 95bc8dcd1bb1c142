"""Qwen3-MoE, over packed tokens [T, H]: Qwen3's attention, and a router that sends each token to a few experts."""

from torch import Tensor

from batch import Batch
from blocks import rms
from expert_products import is_step
from expert_routing import gated_mixture
from sublayers import feed_forward, normed, self_attention
from tape import Net, dense, layer_setting, lookup, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    x = x + self_attention(normed(x, net, prefix + "input_layernorm"), net, prefix + "self_attn", i, batch)
    norm, per_token = prefix + "post_attention_layernorm", int(layer_setting(net, "experts_per_token", i))
    if per_token == 0:
        return x + feed_forward(normed(x, net, norm), net, prefix + "mlp")
    return x + mixture(rms(x, net, norm), net, prefix + "mlp", per_token, is_step(batch))


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def mixture(x: Tensor, net: Net, module: str, per_token: int, step: bool = False) -> Tensor:
    """Returns the weighted sum of each token's most probable experts, [T, H]."""
    probabilities = dense(x, net, module + ".gate").softmax(-1)
    shares, chosen = probabilities.topk(per_token)
    if setting(net, "normalize_shares") > 0:
        shares = shares / shares.sum(-1, keepdim=True)
    return gated_mixture(x, chosen, shares, net, module + ".experts", probabilities.size(1), step)
