"""BERT, and under its names DistilBERT, RoBERTa and XLM-RoBERTa."""

import torch
from torch import Tensor

from attention import attention
from batch import Batch, packed_rows
from blocks import attend_unpadded, attention_of, heads
from encoder import after_attention, embeddings, first_tokens, head_rows, padding_mask, unpadded
from packed_attention import has_packed_attention
from tape import Net, dense, for_tokens, setting


def embed(net: Net, batch: Batch) -> Tensor:
    padding = int(setting(net, "padding_position"))
    return embeddings(batch.positions if padding < 0 else positions_after(padding, batch), net, batch)


def positions_after(padding: int, batch: Batch) -> Tensor:
    """RoBERTa's positions [T] start after the padding token's id, and skip that token even inside a text."""
    counted = (batch.ids != padding).long()
    total = counted.cumsum(0)
    starts = torch.arange(total.size(0), device=total.device) - batch.positions
    return (total - (total - counted).index_select(0, starts)) * counted + padding


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    return after_attention(x, self_attention(x, net, i, batch), net, i, batch)


def self_attention(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    modules = ["encoder.layer." + str(i) + ".attention.self." + name for name in ["query", "key", "value"]]
    packed = packed_rows(batch)
    if has_packed_attention(packed):
        qkv = torch.cat([dense(x, net, module) for module in modules], 1)
        return attend_unpadded(heads(qkv, net, i), net, i, packed, "bidirectional")
    q, k, v = [head_rows(x, net, module, i, batch) for module in modules]
    return unpadded(attention(q, k, v, padding_mask(batch), attention_of(net, i)), batch)


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    """First tokens [R, H] -> logits [R, labels]."""
    net = for_tokens(net, first_tokens(batch))
    pooled = dense(x, net, "pooler.dense")
    return dense(pooled.relu() if setting(net, "relu_pooler") > 0 else pooled.tanh(), net, "classifier")
