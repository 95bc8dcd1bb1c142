"""Qwen3-MoE, over packed tokens [T, H]: Qwen3's attention, and a router that sends each token to a few experts."""

from torch import Tensor

from batch import Batch
from blocks import attend, gated_mlp, heads, rms, rope
from expert_products import before_experts, is_step
from expert_routing import gated_mixture
from tape import Net, dense, layer_setting, lookup, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = rms(x, net, prefix + "input_layernorm")
    q, k, v = [heads(dense(h, net, prefix + "self_attn." + name), net, i) for name in ["q_proj", "k_proj", "v_proj"]]
    q, k = rms(q, net, prefix + "self_attn.q_norm"), rms(k, net, prefix + "self_attn.k_norm")
    h = attend(rope(q, net, i, batch), rope(k, net, i, batch), v, net, i, batch)
    x = before_experts(x + dense(h, net, prefix + "self_attn.o_proj"), net)
    h = rms(x, net, prefix + "post_attention_layernorm")
    per_token = int(layer_setting(net, "experts_per_token", i))
    return x + (
        mixture(h, net, prefix + "mlp", per_token, is_step(batch)) if per_token > 0 else gated_mlp(h, net, prefix + "mlp")
    )


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def mixture(x: Tensor, net: Net, module: str, per_token: int, step: bool = False) -> Tensor:
    """Returns the weighted sum of each token's most probable experts, [T, H]."""
    probabilities = dense(x, net, module + ".gate").softmax(-1)
    shares, chosen = probabilities.topk(per_token)
    if setting(net, "normalize_shares") > 0:
        shares = shares / shares.sum(-1, keepdim=True)
    return gated_mixture(x, chosen, shares, net, module + ".experts", probabilities.size(1), step)
