"""Prints what the engine's scripts make of the known faults of kernels, as JSON. Runs in the emulator's own PyTorch."""

import json

import torch

from attention import Attention, causal_mask, eager_attention, position_mask, prompt_attention
from sampling import inverse_cdf
from spans import suffix_attention

HEADS = 4


def heads(count, tokens, size, dtype):
    return torch.randn(count, tokens, size).to(dtype)


def error(actual, q, k, v, mask, how):
    """Returns the largest difference from attention in float32 on the CPU."""
    return float((actual.cpu().float() - eager_attention(q[None].float(), k[None], v[None], mask, how)[0]).abs().max())


def append_error(tokens, size, how, dtype):
    cached = 20
    q, k, v = heads(HEADS, tokens, size, dtype), *(heads(how.kv_heads, cached + tokens, size, dtype) for _ in range(2))
    positions = torch.arange(cached + tokens)
    mask = position_mask(positions[cached:], positions, how.window, q)
    return error(suffix_attention(q.cuda(), k.cuda(), v.cuda(), how), q, k, v, mask, how)


def prefill_error(tokens, size, how, dtype):
    q, k, v = (heads(count, tokens, size, dtype) for count in (HEADS, how.kv_heads, how.kv_heads))
    out = prompt_attention(q[None].cuda(), k[None].cuda(), v[None].cuda(), how)
    return error(out.view(tokens, HEADS, size).transpose(0, 1), q, k, v, causal_mask(tokens, how.window, q), how)


def largest_error(error_of, dtype):
    return max(
        error_of(tokens, size, Attention(HEADS, keys, size**-0.5, window, 0.0, None), dtype)
        for tokens, size in [(64, 64), (65, 64), (193, 64), (33, 256), (97, 256)]
        for keys in (1, 2, HEADS)
        for window in (0, 24)
    )


def error_with_shared_keys(tokens):
    q, k = heads(HEADS, tokens, 64, torch.float32), heads(1, tokens, 64, torch.float32)
    shared, mask = k.cuda().expand(1, HEADS, -1, -1), causal_mask(tokens, 0, q)
    out = torch.nn.functional.scaled_dot_product_attention(q[None].cuda(), shared, shared, mask.cuda())
    return error(out[0], q, k, k, mask, Attention(HEADS, 1, 1 / 8, 0, 0.0, None))


def draws():
    """Draws at the borders between the tokens that a filter has left, and a few roundings to either side."""
    vocabulary, kept = 20000, 40
    weights = torch.zeros(vocabulary).index_put_([torch.randperm(vocabulary)[:kept]], torch.rand(kept) + 0.01)
    ends = (weights.double().cumsum(0) / weights.double().sum())[weights > 0]
    u = (ends[:, None] + torch.arange(-4, 5) * 2.0**-25).float().clamp(max=1 - 2.0**-24)
    tokens = inverse_cdf(weights.expand(u.numel(), -1).cuda(), u.view(-1, 1).cuda()).cpu().view_as(u)
    allowed = weights.nonzero()
    is_beside = (tokens == allowed) | (tokens == torch.cat([allowed[1:], allowed[-1:]]))
    return {"wrong draws": int((~is_beside).sum()), "sums fall": bool((weights.cuda().cumsum(0).diff() < 0).any())}


torch.manual_seed(0)
errors = {
    f"{name} in {precision}": largest_error(error_of, getattr(torch, precision))
    for name, error_of in [("append", append_error), ("prefill", prefill_error)]
    for precision in ("float32", "bfloat16")
}
print(json.dumps(errors | draws() | {f"{tokens} queries that share keys": error_with_shared_keys(tokens) for tokens in (64, 65)}))
