"""From final hidden states to the scores of tokens, and back: the LM head and the value head together."""

from typing import Dict, List, NamedTuple, Optional

import torch
from torch import Tensor

from divergence import Teacher, divergence_backward, divergence_forward, teacher_in
from head import Head, head_backward, head_forward
from products import add_column_sums, matmul


class Scored(NamedTuple):
    """Which tokens are scored, and how."""

    rows: Tensor  # [N]: tokens whose hidden states predict
    targets: Tensor  # [N]: ids that they are to predict
    temperature: float
    teacher: Optional[Teacher]  # whose distributions they are compared with


class Heads(NamedTuple):
    """A model's heads, or their gradients. The gradient of a frozen weight is empty."""

    lm: Optional[Head]  # None in a reward model
    values: Tensor  # [n, H]; n is 0 without a value head
    value_bias: Optional[Tensor]  # [n]
    chunk: int  # tokens whose logits exist at once


def scored(selected: Tensor, temperature: float, extras: Dict[str, Tensor]) -> Scored:
    rows, targets = selected.to(device=extras["dtype"].device, non_blocking=True).unbind(0)
    return Scored(rows, targets, temperature, teacher_in(extras))


def heads_forward(h: Tensor, heads: Heads, scored: Scored) -> Tensor:
    """Scores [3 + n, N] of hidden states [N, H]: those of head_forward() (0 without an LM head), then values.

    With a teacher, those of divergence_forward() come first instead, which have two more rows.
    """
    lm, bias, teacher = heads.lm, heads.value_bias, scored.teacher
    if lm is not None and teacher is not None:
        scores = divergence_forward(h, lm, teacher, scored.targets, scored.temperature, heads.chunk)
    elif lm is not None:
        scores = head_forward(h, lm, scored.targets, scored.temperature, heads.chunk)
    else:
        scores = torch.zeros([3, h.size(0)], device=h.device)
    if heads.values.size(0) > 0:
        values = matmul(heads.values.float(), h.float().t())
        if bias is not None:
            values = values + bias.float().unsqueeze(1)
        scores = torch.cat([scores, values])
    return scores


def write_scores(out: Tensor, scores: Tensor, h: Tensor) -> None:
    """Writes scores [3 + n, N] to out. If that has H more rows, they get the hidden states [N, H]."""
    out.copy_(scores if out.size(0) == scores.size(0) else torch.cat([scores, h.float().t()]))


def heads_backward(h: Tensor, heads: Heads, dheads: Heads, scored: Scored, scores: Tensor, dscores: Tensor) -> Tensor:
    """Adds the heads' gradients to dheads and returns dL/dh. dscores, on the CPU, has the rows of write_scores()."""
    lm, dlm, teacher = heads.lm, dheads.lm, scored.teacher
    if lm is not None and dlm is not None and teacher is not None:
        dh = divergence_backward(h, lm, dlm.matrix.weight, teacher, scored.targets, dscores[:5], scored.temperature, heads.chunk)
    elif lm is not None and dlm is not None:
        dh = head_backward(h, lm, dlm.matrix.weight, scored.targets, scores, dscores, scored.temperature, heads.chunk)
    else:
        dh = torch.zeros_like(h)
    if heads.values.size(0) > 0:
        dvalues = dscores[scores.size(0) - heads.values.size(0) : scores.size(0)].to(device=h.device, non_blocking=True)
        values_backward(h, heads.values, dheads.values, dheads.value_bias, dvalues, dh)
    if dscores.size(0) > scores.size(0):
        dh.add_(dscores[scores.size(0) :].t().to(dh))
    return dh


def values_backward(h: Tensor, w: Tensor, dw: Tensor, dbias: Optional[Tensor], dvalues: Tensor, dh: Tensor) -> None:
    """For values = w hᵀ + bias [n, N]: adds dL/dw to dw unless that is empty, dL/dbias to dbias, and dL/dh to dh."""
    dh.add_(matmul(dvalues.t(), w.float()).type_as(dh))
    if dw.numel() > 0:
        dw.add_(matmul(dvalues, h.float()))
    if dbias is not None:
        add_column_sums(dbias, dvalues.t())


def add_rows(total: Tensor, index: Tensor, rows: Tensor) -> None:
    """Adds each row to that of the total which its index names; several may name one."""
    if total.is_cuda:
        # Sorts first: index_add_ adds in whatever order the GPU comes to it, with other last bits each time.
        where: List[Optional[Tensor]] = [index]
        total.index_put_(where, rows, accumulate=True)
    else:
        total.index_add_(0, index, rows)
