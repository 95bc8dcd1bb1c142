"""Activations that generation keeps, so that training on its samples need not repeat the forward pass (decision 0054).

They are one tensor [N, layers + 1, W], with a row for each token; RolloutActivations.java knows which. A layer's part of
it is either its input alone, or all of row_widths(). The last part begins with the input of the final norm.
"""

from typing import List, Optional

import torch
from torch import Tensor

from matrix import output_count
from model import Config, Decoder, Layer, Reused


def keeping(model: Decoder, rows: Tensor) -> Decoder:
    """A model whose next decoding call writes the activations of its n tokens to rows [n, layers + 1, W]."""
    return Decoder(
        model.embeddings, model.layers, model.norm, model.head, model.values, model.value_bias, model.frequencies,
        model.config, model.offload, rows, None,
    )  # fmt: skip


def row_widths(w: Layer, config: Config) -> List[int]:
    """The widths of what Saved (training.py) has as x, qk, qkv, attended, middle and gate_up. Without head norms, qk has none."""
    hidden, size = w.input_norm.size(0), config.head_size
    rotated = (config.heads + config.kv_heads) * size
    before_norms = 0 if w.q_norm is None else rotated
    return [hidden, before_norms, rotated + config.kv_heads * size, config.heads * size, hidden, output_count(w.gate_up.parts)]


def keep_input(model: Decoder, index: int, x: Tensor) -> Optional[List[Tensor]]:
    """Keeps the input x [n, H] of a layer, if the model keeps anything.

    If it keeps whole rows, this instead returns the start of one, for the layer to extend and keep_row() to write.
    """
    kept = model.keeps
    if kept is None:
        return None
    if kept.size(2) > x.size(1) and index < len(model.layers):
        return [x]
    kept[:, index, : x.size(1)].copy_(x)
    return None


def keep_row(model: Decoder, index: int, row: Optional[List[Tensor]]) -> None:
    kept = model.keeps
    if kept is not None and row is not None:
        torch.cat(row, 1, out=kept[:, index])


def reused_rows(reused: Reused, index: int) -> Tensor:
    """The rows [T, W] of a batch's tokens in a layer."""
    return reused.values[:, index].index_select(0, reused.rows)
