"""What BERT-like encoders share. A batch has R sequences with T tokens in all; the longest has P tokens."""

import torch
from torch import Tensor

from attention import pick
from batch import Batch, packed_rows
from blocks import activate, heads, layer_norm
from tape import Net, dense, for_tokens, has, lookup, setting


def embeddings(positions: Tensor, net: Net, batch: Batch) -> Tensor:
    """The normalized sum of the word, position and token type embeddings that the model has, [T, H]."""
    x = lookup(batch.ids, net, "embeddings.word_embeddings")
    if has(net, "embeddings.token_type_embeddings.weight"):
        types = batch.types if setting(net, "token_types") > 1 else torch.zeros_like(batch.types)
        x = x + lookup(types, net, "embeddings.token_type_embeddings")
    if has(net, "embeddings.position_embeddings.weight"):
        x = x + lookup(positions, net, "embeddings.position_embeddings")
    return layer_norm(x, net, "embeddings.LayerNorm")


def padded(x: Tensor, batch: Batch) -> Tensor:
    """[T, N] -> [R, P, N]. Padding repeats a sequence's last token."""
    rows = packed_rows(batch)
    return pick(x, rows.to_rows).reshape(rows.roots, rows.root_length, -1)


def unpadded(x: Tensor, batch: Batch) -> Tensor:
    """[R P, N] -> [T, N]."""
    return pick(x, packed_rows(batch).from_rows)


def is_padding(batch: Batch) -> Tensor:
    """[R, P]: true after the end of a sequence."""
    rows = packed_rows(batch)
    positions = batch.positions.index_select(0, rows.to_rows).view(rows.roots, rows.root_length)
    return positions != torch.arange(rows.root_length, device=positions.device)


def padding_mask(batch: Batch) -> Tensor:
    """[R, 1, 1, P]: added to attention scores, so that no query attends to padding."""
    padding = is_padding(batch).unsqueeze(1).unsqueeze(1)
    return torch.zeros(padding.size(), device=padding.device).masked_fill_(padding, -float("inf"))


def head_rows(x: Tensor, net: Net, module: str, i: int, batch: Batch) -> Tensor:
    """Projects [T, H] to the queries, keys or values of layer i, [R, heads, P, D]."""
    return heads(padded(dense(x, net, module), batch), net, i).transpose(1, 2)


def still_needed(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """[T, N] unchanged, or in the last layer [R, N]: the classifier reads only each sequence's first token."""
    return torch.embedding(x, first_tokens(batch)) if is_last(net, i) else x


def is_last(net: Net, i: int) -> bool:
    return i + 1 == int(setting(net, "layers"))


def first_tokens(batch: Batch) -> Tensor:
    """The index of each sequence's first token, [R]."""
    rows = packed_rows(batch)
    return rows.to_rows[:: rows.root_length]


def after_attention(x: Tensor, attended: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """The rest of a post-norm layer, from its input [T, H] and attention's output [T, H], for the tokens still needed."""
    prefix = "encoder.layer." + str(i) + "."
    net = for_tokens(net, first_tokens(batch)) if is_last(net, i) else net
    projected = dense(still_needed(attended, net, i, batch), net, prefix + "attention.output.dense")
    x = layer_norm(still_needed(x, net, i, batch) + projected, net, prefix + "attention.output.LayerNorm")
    expanded = activate(dense(x, net, prefix + "intermediate.dense"), net)
    return layer_norm(x + dense(expanded, net, prefix + "output.dense"), net, prefix + "output.LayerNorm")
