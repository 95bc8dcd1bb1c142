"""Guided decoding from logits [R, V]: the candidates for each row's next token, and sampling with a logit bias."""

import torch
from torch import Tensor

from cpu_kernels import has_kernels, kernel_score
from sampling import Sampling, sample_rows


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


def sample_biased(
    logits: Tensor, others: Tensor, named: Tensor, shifts: Tensor, feed: Tensor, how: Sampling, out: Tensor
) -> None:
    """Samples as a step does, with shifts [n] at the (row, token) pairs in named [2, n], and others [R] at all other tokens."""
    device = logits.device
    bias = others.to(device=device).unsqueeze(1).expand_as(logits).clone()
    rows, columns = named.to(device=device).unbind(0)
    bias.index_put_([rows, columns], shifts.to(device=device))
    fed = feed.to(device=device)
    drawn = torch.empty([4, logits.size(0)], dtype=torch.float32, device=device)
    drawn[0].copy_(sample_rows(logits, bias, fed[4], fed[3].long(), how, drawn[1:]))
    out.copy_(drawn)
