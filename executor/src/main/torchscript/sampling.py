"""Draws tokens from logits [R, V], one a row, by uniform numbers that are given: the same ones draw the same tokens."""

from typing import NamedTuple, Optional

import torch
from torch import Tensor

from cpu_kernels import has_kernels, kernel_sample
from head import Head, head_logits, rows_at_once
from layers import scaled, soft_cap
from matrix import product


class Sampling(NamedTuple):
    ends: Tensor  # [E]: tokens that end a completion; [0] if every row may end
    filters: Tensor  # [3] on the CPU: top-k (V: off), 1 - top-p (negative: off), min-p (0: off)
    temperature: float
    greedy: bool  # takes the most likely token
    filtered: bool  # whether a filter is on


def sample_next(hidden: Tensor, head: Head, uniforms: Tensor, too_short: Tensor, how: Sampling) -> Tensor:
    """sample() from hidden states [R, H]. Returns float32 [4, R]: the tokens, then their three scores."""
    if has_kernels(hidden):
        return kernel_draw(product(hidden, head.matrix, None), head.scale, head.cap, None, uniforms, too_short, how)
    out = torch.empty([4, hidden.size(0)], dtype=torch.float32, device=hidden.device)
    out[0].copy_(sample(head_logits(hidden, head), uniforms, too_short, how, out[1:]))
    return out


def kernel_draw(
    products: Tensor, scale: float, cap: float, bias: Optional[Tensor], uniforms: Tensor, too_short: Tensor, how: Sampling
) -> Tensor:
    """sample_next() with the CPU kernels, from the head's products [R, V]. They take the filters as a bias of -infinity."""
    if how.filtered:
        z = soft_cap(scaled(products, scale), cap) / how.temperature
        z.sub_(z.amax(-1, keepdim=True))
        if bias is not None:
            z.add_(bias)
        forbid(z, too_short, how.ends, -float("inf"))
        excluded = filter_scores(z, how.filters) == -float("inf")
        bias = (torch.zeros_like(z) if bias is None else bias).masked_fill(excluded, -float("inf"))
    out = products.new_empty([4, products.size(0)])
    kernel_sample(out, products, bias, uniforms, too_short, how.ends, scale, cap, how.temperature, how.greedy)
    return out


def sample(logits: Tensor, uniforms: Tensor, too_short: Tensor, how: Sampling, out: Tensor) -> Tensor:
    """Tokens [R] for uniforms [R] in [0, 1). Where too_short [R] is positive none that ends is drawn.

    out [3, R] gets each token's log-probability under the distribution that it was drawn from, its log-probability under
    softmax(logits / temperature), and the entropy of the latter.
    """
    rows = rows_at_once(logits.size(1), logits)
    tokens = torch.empty_like(too_short)
    for z, u, short, own, scores in zip(
        logits.split(rows), uniforms.split(rows), too_short.split(rows), tokens.split(rows), out.split(rows, 1)
    ):
        own.copy_(sample_rows(z, None, u, short, how, scores))
    return tokens


def sample_rows(
    logits: Tensor, bias: Optional[Tensor], uniforms: Tensor, too_short: Tensor, how: Sampling, out: Tensor
) -> Tensor:
    """With z = logits / temperature - max, w = e^z and W = sum(w): log p = z - log W, entropy = log W - sum(w z) / W.

    bias [R, V] is added to z before the filters, and changes only the distribution that tokens are drawn from.
    """
    if has_kernels(logits):
        drawn = kernel_draw(logits, 1.0, 0.0, bias, uniforms, too_short, how)
        out.copy_(drawn[1:])
        return drawn[0].long()
    z = logits / how.temperature
    z.sub_(z.amax(-1, keepdim=True))
    w = torch.exp(z)
    log_total = torch.log(w.sum(-1))
    out[2].copy_(log_total - (w * z).sum(-1) / torch.exp(log_total))
    kept_z, kept_w, log_kept = z, w, log_total
    if bias is not None:
        kept_z = z + bias
        kept_z.sub_(kept_z.amax(-1, keepdim=True))
        kept_w = torch.exp(kept_z)
        log_kept = torch.log(kept_w.sum(-1))
    if how.ends.size(0) > 0:
        forbid(kept_z, too_short, how.ends, -float("inf"))
        forbid(kept_w, too_short, how.ends, 0.0)
        log_kept = torch.log(kept_w.sum(-1))
    if how.filtered:
        kept_z = filter_scores(kept_z, how.filters)
        kept_w = torch.exp(kept_z)
        log_kept = torch.log(kept_w.sum(-1))
    token = kept_z.argmax(-1, keepdim=True) if how.greedy else inverse_cdf(kept_w, uniforms.unsqueeze(1))
    out[0].copy_(kept_z.gather(1, token).squeeze(1) - log_kept)
    out[1].copy_(z.gather(1, token).squeeze(1) - log_total)
    if how.greedy:
        out[0].zero_()
    return token.squeeze(1)


def forbid(x: Tensor, too_short: Tensor, ends: Tensor, value: float) -> None:
    """Writes a value to the columns of ends in the rows [R, V] that are too short."""
    columns = ends.expand(x.size(0), -1)
    x.scatter_(1, columns, x.gather(1, columns).masked_fill(too_short.unsqueeze(1) > 0, value))


def filter_scores(scores: Tensor, filters: Tensor) -> Tensor:
    """Scores [R, V] with -infinity for what top-k, top-p and min-p exclude, in this order, as in transformers."""
    z = scores
    k, dropped, least = int(filters[0]), filters[1], filters[2]
    if k < z.size(1):
        z = z.masked_fill(z < z.topk(k, -1)[0][:, -1:], -float("inf"))
    if float(dropped) >= 0:
        ordered, tokens = z.sort(-1)
        drop = ordered.softmax(-1).cumsum(-1) <= dropped
        drop[:, -1].fill_(0)  # an assignment would copy from the CPU, which graph capture forbids
        z = z.masked_fill(drop.scatter(1, tokens, drop), -float("inf"))
    if float(least) > 0:
        p = z.softmax(-1)
        best = p.amax(-1, keepdim=True)
        z = z.masked_fill((p < best * least) & (p < best), -float("inf"))
    return z


def inverse_cdf(weights: Tensor, u: Tensor) -> Tensor:
    """The first token [R, 1] at which the running sum of weights [R, V] passes the share u [R, 1] of the whole.

    First the block of tokens where that is, then the place in there: a running sum over the whole vocabulary takes as long
    as all the rest of a draw.
    """
    size = 128
    missing = -weights.size(1) % size
    if missing > 0:
        weights = torch.constant_pad_nd(weights, [0, missing], 0)
    blocks = weights.view(weights.size(0), -1, size)
    sums = blocks.sum(-1)
    ends = sums.cumsum(-1)
    block = first_beyond(ends, sums, u)
    own = sums.gather(1, block)
    share = (u * ends[:, -1:] - (ends.gather(1, block) - own)) / own
    inside = blocks.gather(1, block.unsqueeze(2).expand(-1, 1, size)).squeeze(1)
    # Rounding may take the share out of [0, 1).
    return block * size + first_beyond(inside.cumsum(-1), inside, share.clamp(0, 1 - 2.0**-22))


def first_beyond(sums: Tensor, weights: Tensor, u: Tensor) -> Tensor:
    """The first place [R, 1] with a weight at which the running sums of weights [R, n] pass the share u [R, 1] of the whole."""
    # A GPU adds as a tree, so a sum may differ from the one before it even where the weight is 0 (PyTorch issue 21780).
    reached = sums * weights.sign()
    return (reached > u * reached.amax(-1, keepdim=True)).max(-1, keepdim=True)[1]
