"""GLM-4.7-Flash, over packed tokens [T, H]: the latent attention and the experts of DeepSeek-V3 (arXiv:2412.19437)."""

import torch
import torch.nn.functional as F
from torch import Tensor

from batch import Batch
from blocks import attend, heads, rms, rope
from expert_products import is_step
from expert_routing import gated_mixture
from sublayers import feed_forward, normed
from tape import Net, dense, layer_setting, lookup, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    x = x + latent_attention(normed(x, net, prefix + "input_layernorm"), net, prefix + "self_attn.", i, batch)
    norm, per_token = prefix + "post_attention_layernorm", int(layer_setting(net, "experts_per_token", i))
    if per_token == 0:
        return x + feed_forward(normed(x, net, norm), net, prefix + "mlp")
    h = rms(x, net, norm)
    routed = mixture(h, net, prefix + "mlp", per_token, is_step(batch))
    return x + (routed + feed_forward(h, net, prefix + "mlp.shared_experts"))


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def latent_attention(x: Tensor, net: Net, prefix: str, i: int, batch: Batch) -> Tensor:
    """[T, H] -> [T, H]. Each head's keys and values are expanded before attention, and so before the KV cache.

    Only the last features of queries and keys are rotated, and all heads share those of the keys.
    """
    size, rotated = int(layer_setting(net, "attention.head_size", i)), int(setting(net, "rotated_features"))
    q = heads(expanded(dense(x, net, prefix + "q_a_proj"), net, prefix + "q_"), net, i)
    q_plain, q_pairs = q.split([size - rotated, rotated], 2)
    compressed = dense(x, net, prefix + "kv_a_proj_with_mqa")
    latent, k_pairs = compressed.split([compressed.size(1) - rotated, rotated], 1)
    k_plain, v = torch.unflatten(expanded(latent, net, prefix + "kv_"), 1, [q.size(1), -1]).split([size - rotated, size], 2)
    q = torch.cat([q_plain, rotate_neighbors(q_pairs, net, i, batch)], 2)
    k = torch.cat([k_plain, rotate_neighbors(k_pairs.unsqueeze(1), net, i, batch).expand(-1, q.size(1), -1)], 2)
    return dense(attend(q, k, v, net, i, batch), net, prefix + "o_proj")


def expanded(latent: Tensor, net: Net, prefix: str) -> Tensor:
    """The norm and the up projection of a latent vector [T, rank].

    Transformers gives this norm an epsilon of its own. Scaling the input by c has the effect of dividing epsilon by c².
    """
    scaled = latent * (setting(net, "eps") / setting(net, "latent_eps")) ** 0.5
    return dense(normed(scaled, net, prefix + "a_layernorm"), net, prefix + "b_proj")


def rotate_neighbors(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """rope() of heads [T, n, D] whose pairs are adjacent. The result has the pairs' first features in its first half."""
    return rope(torch.unflatten(x, 2, [-1, 2]).transpose(2, 3).flatten(2), net, i, batch)


def mixture(x: Tensor, net: Net, module: str, per_token: int, step: bool) -> Tensor:
    """The weighted sum of each token's routed experts, [T, H]. The bias affects their choice, but not their shares."""
    bias = net.weights[module + ".gate.e_score_correction_bias"]
    experts = bias.size(0)
    # Rows of a multiple of eight values keep a token's rounding independent of its batch.
    scores = F.pad(dense(x, net, module + ".gate"), [0, -experts % 8]).sigmoid()[:, :experts]
    chosen = (scores.detach() + bias).topk(per_token)[1]
    shares = scores.gather(1, chosen)
    if setting(net, "normalize_shares") > 0:
        shares = shares / (shares.sum(-1, keepdim=True) + 1e-20)
    return gated_mixture(x, chosen, shares * setting(net, "routed_scale"), net, module + ".experts", experts, step)
