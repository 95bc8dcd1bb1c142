"""Prints how far a GPU's attention is from dense attention in float32 on random batches, as JSON. See scripted.py."""

import json
import random

import torch

from attention import Attention
from attention_sinks import Sinks
from flash_calls import window_calls
from gpu_attention import attention_type, gpu_attention, gpu_attention_backward
from query_blocks import query_blocks

SIZE = 16


def random_rows(generator, branching):
    """Returns the lengths of the roots, and each branch's root and length. Some batches need several calls."""
    most = generator.choice([1, 3, 40])
    roots = [generator.randint(1, most) for _ in range(generator.choice([1, 4, 70 if most < 40 else 6]))]
    counts = [generator.choice([0, 1, 2, 5]) if branching else 0 for _ in roots]
    return roots, [(root, generator.randint(1, most)) for root, count in enumerate(counts) for _ in range(count)]


def dense_attention(qkv, sinks, positions, rows, roots_of_rows, how, causal):
    q, k, v = qkv.transpose(0, 1).split([how.heads, how.kv_heads, how.kv_heads])
    k, v = (x.repeat_interleave(how.heads // how.kv_heads, 0) for x in (k, v))
    visible = (rows == rows[:, None]) | (rows == roots_of_rows[rows][:, None])
    distance = positions[:, None] - positions
    if causal:
        visible &= (distance >= 0) & (distance < (how.window or len(rows)))
    scores = (q @ k.mT * how.scale).masked_fill(~visible, -torch.inf)
    weights = torch.cat([scores, sinks.view(-1, 1, 1).expand(-1, len(rows), 1)], -1).softmax(-1)[..., :-1]
    return (weights @ v).transpose(0, 1).flatten(1)


def error(actual, expected):
    return float((actual.cpu().float() - expected).abs().max() / expected.abs().max())


def case(seed, dtype):
    generator = random.Random(seed)
    torch.manual_seed(seed)
    causal = seed % 5 > 0
    roots, branches = random_rows(generator, causal and seed % 3 > 0)
    how = Attention(4, generator.choice([1, 2, 4]), 0.3, generator.choice([0, 0, 1, 5, 100]), 0.0, None)
    spans = [(0, length) for length in roots] + [(roots[root], roots[root] + length) for root, length in branches]
    positions = torch.cat([torch.arange(*span) for span in spans])
    rows = torch.repeat_interleave(torch.tensor([end - start for start, end in spans]))
    parents = torch.tensor([root for root, _ in branches], dtype=torch.long)
    qkv = torch.randn(len(rows), how.heads + 2 * how.kv_heads, SIZE).bfloat16()
    dout = torch.randn(len(rows), how.heads * SIZE).bfloat16()

    has_sinks = seed % 2 == 1
    sinks = (torch.randn(how.heads) + 1 if has_sinks else torch.full([how.heads], -torch.inf)).requires_grad_()
    if has_sinks:
        how = how._replace(sinks=Sinks(sinks.detach().cuda(), torch.zeros(how.heads).cuda()))

    leaf = qkv.float().requires_grad_()
    expected = dense_attention(leaf, sinks, positions, rows, torch.cat([torch.arange(len(roots)), parents]), how, causal)
    expected.backward(dout.float())

    blocks = query_blocks(positions, rows, parents, len(roots), qkv.cuda())
    given = qkv.cuda().to(attention_type(qkv.cuda().to(dtype), SIZE, how))
    result = gpu_attention(given, blocks, how, causal)
    gradient = gpu_attention_backward(given, result, dout.cuda(), blocks, how, causal)
    return {
        "bfloat16": dtype == torch.bfloat16,
        "fused": given.dtype == torch.bfloat16,
        "slides": causal and 0 < how.window < blocks.longest,
        "own calls": len(blocks.calls.own),
        "shared calls": len(blocks.calls.shared),
        "window calls": len(window_calls(blocks.calls, how.window, given)),
        "result": error(result[0], expected.detach()),
        "gradient": error(gradient, leaf.grad),
        # It sums a term of either sign for each token, so its rounding grows with the root of their number.
        "sink gradient": float((how.sinks.gradient.cpu() - sinks.grad).abs().max()) / len(rows) ** 0.5 if has_sinks else None,
    }


print(json.dumps([case(seed, dtype) for dtype in (torch.bfloat16, torch.float32) for seed in range(60)]))
