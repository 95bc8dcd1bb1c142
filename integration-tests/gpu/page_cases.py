"""Prints how far paged_cache.py is from dense attention in float32, as JSON. Runs in the emulator's own PyTorch."""

import json
import random

import torch

from attention import Attention
from attention_sinks import Sinks
from paged_cache import attend_pages, page_tables

# The log has a row for what happens between two calls of TorchScript.
mark = torch.jit.CompilationUnit("def mark(x: int):\n  return x\n").mark


def dense_attention(q, keys, how):
    k, v = keys[-how.window :].float().repeat_interleave(how.heads // how.kv_heads, 2).permute(1, 2, 0, 3)
    scores = (k @ q.float().unsqueeze(2)).squeeze(2) * how.scale
    scores = how.cap * (scores / how.cap).tanh() if how.cap else scores
    sinks = how.sinks.scores.cpu() if how.sinks else torch.full([how.heads], -torch.inf)
    return (torch.cat([sinks.unsqueeze(1), scores], 1).softmax(1)[:, None, 1:] @ v).flatten()


def step_error(lengths, page, width, size, how):
    """Feeds the last token of each sequence, whose other keys are in scattered pages. Unwritten places hold large numbers."""
    sequences = [torch.randn(length, 2, how.kv_heads, size).bfloat16() for length in lengths]
    free = (torch.randperm(sum(-(-length // page) for length in lengths)) + 1).tolist()
    pages = torch.full([len(free) + 1, page, 2 * how.kv_heads * size], 99.0).bfloat16()
    table = torch.zeros(len(lengths), width, dtype=torch.long)
    for row, keys in enumerate(sequences):
        first = max(0, len(keys) - how.window) // page if how.window else 0
        for column, start in enumerate(range(first * page, len(keys), page)):
            table[row, column] = free.pop()
            written = keys[:-1][start : start + page].flatten(1)
            pages[table[row, column], : len(written)] = written
    q, last = 2 * torch.randn(len(lengths), how.heads, size).bfloat16(), torch.stack([keys[-1] for keys in sequences])
    on_gpu = [q.cuda(), *last.cuda().unbind(1), pages.cuda()]
    tables, positions = page_tables({str(how.window): table}, on_gpu[0]), (torch.tensor(lengths) - 1).cuda()
    mark(0)
    actual = attend_pages(*on_gpu, tables, positions, how).cpu()
    mark(0)
    expected = torch.stack([dense_attention(q[row], keys, how) for row, keys in enumerate(sequences)])
    return float(((actual - expected).norm(dim=1) / expected.norm(dim=1)).max())


def random_case(draw):
    keys, group, size = draw.choice([1, 2]), draw.choice([1, 4, 7]), draw.choice([16, 128, 256, 512])
    sinks = Sinks(torch.randn(keys * group).cuda(), None) if draw.random() < 0.3 else None
    how = Attention(keys * group, keys, 0.8 * size**-0.5, draw.choice([0, 0, 1, 25]), draw.choice([0.0, 0.0, 0.0, 3.0]), sinks)
    return step_error([draw.randint(1, 96) for _ in range(5)], 16, 6, size, how)


def long_case(draw, limit, rows, group):
    """Lengths are log-normal around a quarter of the limit. The table has the width of the limit, as in the largest graph."""
    finals = [min(limit - 256, draw.lognormvariate(0, 0.8) * limit / 4) for _ in range(1000)]
    # A batch holds each sequence for as many steps as it has tokens.
    lengths = [256 + int(draw.random() * final) for final in draw.choices(finals, finals, k=rows)]
    error = step_error(lengths, 512, limit // 512, 128, Attention(group, 1, 128**-0.5, 0, 0.0, None))
    return {"error": error, "live bytes": sum(lengths) * 2 * 128 * 2}


torch.manual_seed(0)
errors = [random_case(random.Random(seed)) for seed in range(40)]
long = [long_case(random.Random(0), *shape) for shape in [(4096, 64, 4), (32768, 32, 4), (4096, 64, 7)]]
print(json.dumps({"errors": errors, "long": long}))
