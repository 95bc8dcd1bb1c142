"""DeBERTa-v2 and v3 (arXiv:2006.03654): attention also compares each token's content with relative positions."""

import torch
import torch.nn.functional as F
from torch import Tensor

from batch import Batch
from blocks import attention_of, heads, layer_norm
from encoder import after_attention, embeddings, first_tokens, head_rows, is_padding, padded, padding_mask, still_needed, unpadded
from tape import Net, dense, for_entries, for_tokens, has, lookup, param, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return embeddings(batch.positions, net, batch)


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "encoder.layer." + str(i) + ".attention.self."
    q, k, v = [head_rows(x, net, prefix + name, i, batch) for name in ["query_proj", "key_proj", "value_proj"]]
    scores = q @ k.transpose(2, 3)
    positional = prefix if setting(net, "shared_projections") > 0 else prefix + "pos_"
    if setting(net, "c2p") > 0:
        scores = scores + position_scores(q, 1, net, positional + "key_proj", i)
    if setting(net, "p2c") > 0:
        scores = scores + position_scores(k, -1, net, positional + "query_proj", i).transpose(2, 3)
    weights = (scores * attention_of(net, i).scale + padding_mask(batch)).softmax(-1)
    out = after_attention(x, unpadded((weights @ v).transpose(1, 2).reshape(-1, x.size(1)), batch), net, i, batch)
    if i == 0 and has(net, "encoder.conv.conv.weight"):
        out = layer_norm(out + still_needed(convolved(x, net, batch), net, i, batch), net, "encoder.conv.LayerNorm")
    return out


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    """First tokens [R, H] -> logits [R, labels]."""
    net = for_tokens(net, first_tokens(batch))
    return dense(gelu_or_tanh(dense(x, net, "pooler.dense"), net, "pooler_hidden_act"), net, "classifier")


def position_scores(content: Tensor, sign: int, net: Net, module: str, i: int) -> Tensor:
    """[R, heads, P, D] -> [R, heads, P, P]: at (a, b), token a times the projected embedding of the distance sign (a - b)."""
    P = content.size(2)
    entries = buckets(sign * (P - 1 - torch.arange(2 * P)), net)
    table = lookup(entries.to(content.device), net, "encoder.rel_embeddings")
    if has(net, "encoder.LayerNorm.weight"):
        table = layer_norm(table, net, "encoder.LayerNorm")
    by_distance = content @ heads(dense(table, for_entries(net, entries), module), net, i).permute(1, 2, 0)
    # Rows that are one value shorter shift row a by a columns. Unlike gather, this has a deterministic gradient on a GPU.
    return torch.unflatten(by_distance.flatten(2).narrow(2, P - 1, P * (2 * P - 1)), 2, [P, 2 * P - 1]).narrow(3, 0, P)


def buckets(distances: Tensor, net: Net) -> Tensor:
    """The embedding's row for each distance. With buckets, those beyond half the span share rows on a logarithmic scale."""
    span = int(setting(net, "span"))
    if setting(net, "bucketed") > 0:
        half = span // 2
        widest = torch.full([1], (setting(net, "max_distance") - 1) / half).log()
        far = ((distances.abs().clamp(min=half) / half).log() / widest * (half - 1)).ceil().long() + half
        distances = torch.where(distances.abs() <= half, distances, far * distances.sign())
    return (distances + span).clamp(0, 2 * span - 1)


def convolved(x: Tensor, net: Net, batch: Batch) -> Tensor:
    """DeBERTa-v2's convolution over neighboring embeddings, [T, H] -> [T, H], as a product with each token's window."""
    kernel = param(net, "encoder.conv.conv.weight")
    width = kernel.size(2)
    rows = F.pad(padded(x, batch).masked_fill(is_padding(batch).unsqueeze(2), 0.0), [0, 0, width // 2, width // 2])
    windows = unpadded(rows.unfold(1, width, 1).flatten(2).flatten(0, 1), batch)
    return gelu_or_tanh(F.linear(windows, kernel.flatten(1), param(net, "encoder.conv.conv.bias")), net, "conv_act")


def gelu_or_tanh(x: Tensor, net: Net, key: str) -> Tensor:
    return F.gelu(x) if setting(net, key + "_is_gelu") > 0 else x.tanh()
