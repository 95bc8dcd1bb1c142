"""Guided decoding from logits [R, V]: the candidates for each row's next token, and sampling with a logit bias."""

from typing import NamedTuple

import torch
from torch import Tensor

from cpu_kernels import has_kernels, kernel_score
from sampling import Sampling, sample_rows


class Rules(NamedTuple):
    """See LogitRules.java."""

    repeated: Tensor  # [2, n] on the CPU: distinct (row, token) pairs that get the repetition penalty
    penalty: float
    suppressed: Tensor  # [2, m] on the CPU: pairs that are never drawn


def list_candidates(logits: Tensor, temperature: float, named: Tensor, top: Tensor, named_logp: Tensor, entropy: Tensor) -> None:
    """Writes log-probabilities under softmax(logits / temperature).

    top [2, R, k] receives the k most likely tokens and their log-probabilities, named_logp [n] those of the (row, token) pairs
    in named [2, n], and entropy [R] each row's.
    """
    logp = (logits / temperature).log_softmax(-1)
    values, tokens = logp.topk(top.size(2), -1)
    top[0].copy_(tokens)
    top[1].copy_(values)
    rows, columns = named.to(device=logits.device).unbind(0)
    named_logp.copy_(logp[rows, columns])
    if has_kernels(logits):
        # libtorch splits the sum of a lone row among its threads, which rounds differently.
        scores = logits.new_empty([3, logits.size(0)])
        kernel_score(scores, logits, rows.new_zeros([logits.size(0)]), 1.0, 0.0, temperature)
        entropy.copy_(scores[1])
    else:
        entropy.copy_(-(logp.exp() * logp).sum(-1))


def bias_of(logits: Tensor, others: Tensor, named: Tensor, shifts: Tensor) -> Tensor:
    """A bias [R, V] with shifts [n] at the (row, token) pairs in named [2, n], and others [R] at all other tokens."""
    bias = others.to(device=logits.device).unsqueeze(1).expand_as(logits).clone()
    if named.size(1) > 0:
        rows, columns = named.to(device=logits.device).unbind(0)
        bias.index_put_([rows, columns], shifts.to(device=logits.device))
    return bias


def apply_rules(bias: Tensor, logits: Tensor, rules: Rules, temperature: float) -> None:
    """Adds what the rules would do to logits / temperature to the bias. The logits stay, since they give the policy's scores."""
    if rules.repeated.size(1) > 0:
        rows, columns = rules.repeated.to(device=logits.device).unbind(0)
        z = logits[rows, columns]
        penalized = torch.where(z < 0, z * rules.penalty, z / rules.penalty)
        bias.index_put_([rows, columns], bias[rows, columns] + (penalized - z) / temperature)
    if rules.suppressed.size(1) > 0:
        rows, columns = rules.suppressed.to(device=logits.device).unbind(0)
        bias.index_put_([rows, columns], bias.new_full([rows.size(0)], -float("inf")))


def sample_biased(logits: Tensor, bias: Tensor, feed: Tensor, how: Sampling, out: Tensor) -> None:
    """Samples as a step does, with a bias [R, V]."""
    device = logits.device
    fed = feed.to(device=device)
    drawn = torch.empty([4, logits.size(0)], dtype=torch.float32, device=device)
    drawn[0].copy_(sample_rows(logits, bias, fed[4], fed[3].long(), how, drawn[1:]))
    out.copy_(drawn)
