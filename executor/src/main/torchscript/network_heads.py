"""From the output of an architecture's finish() to scores, and back."""

from typing import Dict, Optional

import torch
from torch import Tensor

from head import Head
from matrix import plain
from operands import head_matrix
from scoring import Heads, Scored, add_rows, heads_backward, heads_forward, write_scores
from tape import Net, has, setting


def lm_head(net: Net) -> Head:
    matrix, kept = head_matrix(net.operands, net.weights["lm_head.weight"]), net.operands.extras.get("logits")
    return Head(matrix, setting(net, "logit_scale"), setting(net, "logit_cap"), kept)


def decoder_heads(net: Net) -> Heads:
    return with_value_head(lm_head(net) if has(net, "lm_head.weight") else None, net, net.weights)


def head_gradients(net: Net, gradients: Dict[str, Tensor]) -> Heads:
    """Where the gradients of decoder_heads() are added; empty for frozen weights."""
    return with_value_head(Head(plain(gradients.get("lm_head.weight", torch.empty([0]))), 1.0, 0.0, None), net, gradients)


def with_value_head(lm: Optional[Head], net: Net, tensors: Dict[str, Tensor]) -> Heads:
    values = tensors.get("score.weight", torch.empty([0]))
    return Heads(lm, values, tensors.get("score.bias"), int(setting(net, "head.chunk")))


def scored_rows(out: Tensor, net: Net, scored: Scored) -> Tensor:
    """The hidden states [N, H] that a decoder's heads read."""
    return out.index_select(0, scored.rows).to(net.dtype)


def scores_forward(out: Tensor, net: Net, scored: Scored) -> Tensor:
    """Scores [3 + n, N] as in heads_forward(). An encoder's values are the logits of the sequences scored.rows."""
    if setting(net, "head.encoder") > 0:
        return torch.cat([out.new_zeros([3, scored.rows.size(0)]), out.index_select(0, scored.rows).t()])
    return heads_forward(scored_rows(out, net, scored), decoder_heads(net), scored)


def write_outputs(target: Tensor, scores: Tensor, out: Tensor, net: Net, scored: Scored) -> None:
    """As write_scores(); gathers the hidden states only if target has rows for them."""
    write_scores(target, scores, scored_rows(out, net, scored) if target.size(0) > scores.size(0) else out)


def scores_backward(
    out: Tensor, net: Net, scored: Scored, scores: Tensor, dscores: Tensor, gradients: Dict[str, Tensor]
) -> Tensor:
    """Adds the gradients of a decoder's heads and returns dL/dout, given dscores [3 + n, N] on the CPU."""
    if setting(net, "head.encoder") > 0:
        drows = dscores[3:].to(device=out.device, non_blocking=True).t()
    else:
        heads, dheads = decoder_heads(net), head_gradients(net, gradients)
        drows = heads_backward(scored_rows(out, net, scored), heads, dheads, scored, scores, dscores)
    dout = torch.zeros_like(out)
    add_rows(dout, scored.rows, drows.float())
    return dout
