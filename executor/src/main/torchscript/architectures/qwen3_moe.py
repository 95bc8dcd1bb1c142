"""Qwen3-MoE, over packed tokens [T, H]: Qwen3's attention, and a router that sends each token to a few experts."""

from typing import List

import torch
from torch import Tensor

from batch import Batch
from blocks import attend, branches, gated_mlp, heads, rms, rope
from tape import Net, dense, for_tokens, layer_setting, lookup, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    h = rms(x, net, prefix + "input_layernorm")
    q, k, v = [heads(dense(h, net, prefix + "self_attn." + name), net, i) for name in ["q_proj", "k_proj", "v_proj"]]
    q, k = rms(q, net, prefix + "self_attn.q_norm"), rms(k, net, prefix + "self_attn.k_norm")
    h = attend(rope(q, net, i, batch), rope(k, net, i, batch), v, net, i, batch)
    x = x + dense(h, net, prefix + "self_attn.o_proj")
    h = rms(x, net, prefix + "post_attention_layernorm")
    per_token = int(layer_setting(net, "experts_per_token", i))
    return x + (mixture(h, net, prefix + "mlp", per_token) if per_token > 0 else gated_mlp(h, net, prefix + "mlp"))


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def mixture(x: Tensor, net: Net, module: str, per_token: int) -> Tensor:
    """Returns the weighted sum of each token's most probable experts, [T, H]."""
    shares, chosen = dense(x, net, module + ".gate").softmax(-1).topk(per_token)
    if setting(net, "normalize_shares") > 0:
        shares = shares / shares.sum(-1, keepdim=True)
    # Copies of the tokens are permuted, so no index repeats and the backward pass sums in a fixed order.
    order = chosen.flatten().argsort(stable=True)
    routed = x.unsqueeze(1).expand(-1, per_token, -1).flatten(0, 1).index_select(0, order)
    counts: List[int] = torch.bincount(chosen.flatten().cpu()).tolist()
    tokens = torch.floor_divide(order, per_token).split(counts)
    outputs: List[Tensor] = []
    for expert, rows in enumerate(branches(routed, counts, net)):
        count = rows.size(0)
        if count > 0:
            # Products of fewer than four rows round differently, which would make a token depend on its batch.
            padded = torch.constant_pad_nd(rows, [0, 0, 0, -count % 4])
            own = (
                net if net.operands.row_keys is None else for_tokens(net, torch.constant_pad_nd(tokens[expert], [0, -count % 4]))
            )
            outputs.append(gated_mlp(padded, own, module + ".experts." + str(expert))[:count])
    by_token = torch.cat(outputs).index_select(0, order.argsort()).view(x.size(0), per_token, -1)
    return (by_token * shares.unsqueeze(2)).sum(1)
