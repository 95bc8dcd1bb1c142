"""From the output of an architecture's finish() to scores, and back."""

from typing import Dict, Optional

import torch
from torch import Tensor

from head import Head
from matrix import plain
from scoring import Heads, Scored, add_rows, heads_backward, heads_forward, write_scores
from tape import Net, has, setting


def lm_head(net: Net, tensors: Dict[str, Tensor]) -> Head:
    """The LM head among a model's weights or gradients; empty if it is absent."""
    matrix = net.operands.copies.get("lm_head", plain(tensors.get("lm_head.weight", torch.empty([0]))))
    return Head(matrix, setting(net, "logit_scale"), setting(net, "logit_cap"))


def decoder_heads(net: Net, tensors: Dict[str, Tensor]) -> Heads:
    lm: Optional[Head] = lm_head(net, tensors) if has(net, "lm_head.weight") else None
    values = tensors.get("score.weight", torch.empty([0]))
    return Heads(lm, values, tensors.get("score.bias"), int(setting(net, "head.chunk")))


def scored_rows(out: Tensor, net: Net, scored: Scored) -> Tensor:
    """The hidden states [N, H] that a decoder's heads read."""
    return out.index_select(0, scored.rows).to(net.dtype)


def scores_forward(out: Tensor, net: Net, scored: Scored) -> Tensor:
    """Scores [3 + n, N] as in heads_forward(). An encoder's values are the logits of the sequences scored.rows."""
    if setting(net, "head.encoder") > 0:
        return torch.cat([out.new_zeros([3, scored.rows.size(0)]), out.index_select(0, scored.rows).t()])
    return heads_forward(scored_rows(out, net, scored), decoder_heads(net, net.weights), scored)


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
        heads, dheads = decoder_heads(net, net.weights), decoder_heads(net, gradients)
        drows = heads_backward(scored_rows(out, net, scored), heads, dheads, scored, scores, dscores)
    dout = torch.zeros_like(out)
    add_rows(dout, scored.rows, drows.float())
    return dout
