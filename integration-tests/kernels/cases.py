"""Random calls of each operator. A case returns the outputs, and a function that computes them in float64."""

import hashlib

import torch

import references
from draws import FLOAT_TYPES, NONE, Draw
from library import ops

SEEDS = range(40)


def stored_weight(draw: Draw, rows: int, columns: int, dtype: torch.dtype, levels: torch.Tensor = references.NF4):
    """The arguments `weight`, `scales` and `levels`, and the matrix that they stand for."""
    if dtype != torch.uint8:
        weight = draw.either_way(draw.values(rows, columns).to(dtype))
        return (weight, NONE, NONE), weight.float()
    size = draw.choice([64, 32])
    blocks = -(-rows * columns // size)
    codes, scales = draw.integers(256, blocks, size // 2, dtype=torch.uint8), draw.values(blocks, 1).abs()
    return (codes, scales, levels), references.dequantized(codes, scales, levels, rows, columns)


def product(draw: Draw, R: int = 0, N: int = 0, M: int = 0):
    R, N, M = R or draw.size(draw.choice([9, 220])), N or draw.size(200), M or draw.size(400)
    dtype, transposed, add = draw.choice([*FLOAT_TYPES, torch.uint8]), draw.flag(), draw.flag()
    if draw.flag():
        # The usual row length, for which codes and few rows have their own code.
        step = draw.choice([64, 64, 32])
        N, M = (N, M + -M % step) if transposed else (N + -N % step, M)
    stored, matrix = stored_weight(draw, *((N, M) if transposed else (M, N)), dtype)
    x, old = draw.either_way(draw.values(R, M)), draw.values(R, N)
    bias = draw.floats(N, dtype=draw.choice(FLOAT_TYPES)) if draw.flag() else NONE
    out = draw.place(old) if add else draw.output(R, N)
    ops.product(out, x, *stored, bias, transposed, add)
    start = old.double() * add + (bias if len(bias) else 0)
    return [out], lambda: [start + x.double() @ (matrix.t() if transposed else matrix).double()]


def deep_product(draw: Draw):
    """More inputs than are packed at once."""
    return product(draw, draw.size(20), draw.size(40), 2040 + draw.size(300))


def heads(draw: Draw) -> tuple[int, int, int]:
    """Q, K and D."""
    K, group = draw.choice([(1, 1), (1, 3), (2, 2), (3, 1), (2, 5), (4, 1), (1, 7), (1, 50)])
    return K * group, K, draw.size(6 if group == 50 else 80)


def attention_settings(draw: Draw, heads: int) -> tuple[torch.Tensor, float, int, float]:
    """The sinks, scale, window and soft cap."""
    sinks = 3 * draw.values(heads) if draw.flag() else NONE
    return sinks, draw.choice([0.125, 0.3, 1.0]), draw.choice([0, 0, 1, 5, 40]), draw.choice([0.0, 0.0, 2.0, 50.0])


def packed_tokens(draw: Draw):
    """Returns q, k, v, the table and the settings. Sequences may be empty, and have padding between them."""
    Q, K, D = heads(draw)
    (sinks, scale, window, cap), causal = attention_settings(draw, Q), draw.random() < 0.8
    table, T = [], 0
    for i in range(draw.randint(1, 4)):
        roots = [j for j, row in enumerate(table) if row[2] < 0 and causal]
        length = 0 if i > 0 and draw.random() < 0.1 else draw.size(draw.choice([20, 20 if Q == 50 else 150]))
        table.append([T, length, draw.choice([-1, *roots, *roots])])
        T += length + draw.choice([0, 0, 2])
    qkv = draw.floats(T, Q + 2 * K, D).split([Q, K, K], 1) if draw.flag() else [draw.floats(T, n, D) for n in (Q, K, K)]
    return *qkv, table, (sinks, scale, window * causal, cap, causal)


def attention(draw: Draw):
    q, k, v, table, settings = packed_tokens(draw)
    out = draw.output(*q.shape)
    ops.attention(out, q, k, v, draw.spaced(torch.tensor(table)), *settings)
    return [out], lambda: [references.attention(q.double(), k.double(), v.double(), table, *settings)]


def attention_backward(draw: Draw):
    q, k, v, table, settings = packed_tokens(draw)
    counts, dout = [x.size(1) for x in (q, k, v)], draw.floats(*q.shape)
    joined = draw.output(len(q), sum(counts), q.size(2)).split(counts, 1)
    outputs = joined if draw.flag() else [draw.output(*x.shape) for x in (q, k, v)]
    sinks, *others = settings
    dsinks = draw.output(*q.shape[:2]) if len(sinks) > 0 else NONE
    ops.attention_backward(*outputs, dsinks, dout, q, k, v, torch.tensor(table), *settings)

    def attend(q, k, v, own=NONE):
        return references.attention(q, k, v, table, own, *others)

    if len(sinks) == 0:
        return outputs, lambda: references.gradients(attend, [q, k, v], dout)
    return [*outputs, dsinks.double().sum(0).float()], lambda: references.gradients(attend, [q, k, v, sinks], dout)


def cached_attention(draw: Draw):
    Q, K, D = heads(draw)
    settings, table, places = attention_settings(draw, Q), [], draw.size(100)
    prompt_places = places
    for _ in range(draw.randint(1, 3)):
        first = draw.choice([0, draw.randrange(prompt_places)])
        prefix = [first, draw.choice([0, draw.size(prompt_places - first)])]
        for _ in range(draw.randint(1, 4)):
            start, cached, fed = places, draw.choice([0, draw.size(100)]), draw.choice([1, 1, 9])
            table += [[*prefix, start, start + cached + token + 1] for token in range(fed)]
            places += cached + fed
    pool, out = draw.floats(2, K, places, D), draw.output(len(table), Q, D)
    q, k, v = [draw.floats(len(table), count, D) for count in (Q, K, K)]
    filled = pool.double()
    filled[:, :, [end - 1 for *_, end in table]] = torch.stack([k, v]).transpose(1, 2).double()
    ops.cached_attention(out, pool, q, k, v, draw.spaced(torch.tensor(table)), *settings)

    def expected(query, prefix, length, start, end):
        kv = torch.cat([filled[:, :, prefix : prefix + length], filled[:, :, start:end]], 2).transpose(1, 2)
        return references.last_queries(query.double(), *kv, *settings)

    return [out, pool], lambda: [torch.cat([expected(query, *row) for query, row in zip(q.split(1), table, strict=True)]), filled]


def norm_arguments(draw: Draw):
    T, N = draw.matrix(90, 600)
    x = draw.floats(T, draw.choice([1, 1, 3]), N, scale=4.0)
    settings = draw.choice([1e-2, 0.5]), draw.choice([0.0, 1.0]), draw.flag()
    return x, draw.floats(x.size(2), dtype=draw.choice(FLOAT_TYPES)), settings


def norm(draw: Draw):
    x, weight, settings = norm_arguments(draw)
    bias = draw.floats(x.size(2), dtype=draw.choice(FLOAT_TYPES)) if draw.flag() else NONE
    out, given = x if draw.in_place() else draw.output(*x.shape, dtype=draw.stored), x.double()
    ops.norm(out, x, weight, bias, *settings)
    return [out], lambda: [references.norm(given, weight.double(), bias if len(bias) else 0, *settings)]


def norm_backward(draw: Draw):
    x, weight, settings = norm_arguments(draw)
    dout, dx = draw.activations(*x.shape), draw.output(*x.shape)
    outputs = [dx, *(draw.floats(x.size(2)) if draw.random() < 0.7 else NONE for _ in range(2))]
    olds = [out.double().nan_to_num() for out in outputs]
    ops.norm_backward(*outputs, dout, x, weight, *settings)

    def expected():
        found = references.gradients(lambda *leaves: references.norm(*leaves, *settings), [x, weight, weight], dout)
        return [old + new if len(old) else old for old, new in zip(olds, found, strict=True)]

    return outputs, expected


def rotary_angles(draw: Draw):
    (T, n), factor = draw.matrix(300, 70), draw.choice([1.0, 1.25])
    positions, frequencies = draw.spaced(draw.integers(draw.choice([100, 1 << 22]), T)), draw.floats(n)
    outputs = [draw.output(T, 2 * n) for _ in range(2)]
    ops.rotary_angles(*outputs, positions, frequencies, factor)
    angles = (positions.float().unsqueeze(1) * frequencies).double()
    return outputs, lambda: [angles.cos().repeat(1, 2) * factor, torch.cat([-angles.sin(), angles.sin()], 1) * factor]


def rotate(draw: Draw):
    (T, n), back = draw.matrix(100, 70), draw.flag()
    x = draw.activations(T, draw.size(3), 2 * n + draw.choice([0, draw.size(30)]))
    cos, sin = draw.floats(T, 2 * n), draw.floats(T, 2 * n)
    out, given = x if draw.in_place() else draw.output(*x.shape), x.double()
    ops.rotate(out, x, cos, sin, back)
    return [out], lambda: [references.rotate(given, cos.double(), -sin.double() if back else sin.double())]


def activation_arguments(draw: Draw):
    """The gate, up, the function's number, and the formula."""
    R, N = draw.matrix(100, 500)
    gate, up = draw.activations(R, 2 * N, scale=draw.choice([1.0, 8.0, 128.0])).chunk(2, 1)
    number, gated = draw.randrange(4), draw.random() < 0.7
    return gate, up if gated else NONE, number, lambda x, y: references.ACTIVATIONS[number](x) * (y if gated else 1)


def activate(draw: Draw):
    gate, up, number, formula = activation_arguments(draw)
    out, given = gate if draw.flag() else draw.output(*gate.shape, dtype=draw.stored), [gate.double(), up.double()]
    ops.activate(out, gate, up, number)
    return [out], lambda: [formula(*given)]


def activate_backward(draw: Draw):
    gate, up, number, formula = activation_arguments(draw)
    dout, given = draw.activations(*gate.shape), [gate.double(), up.double()]
    outputs = [gate, up] if draw.flag() else [draw.output(*x.shape, dtype=draw.stored) for x in (gate, up)]
    ops.activate_backward(*outputs, dout, gate, up, number)
    return outputs, lambda: references.gradients(formula, given, dout)


def logits(draw: Draw):
    """Products [R, V], and the scale, soft cap and temperature."""
    products = draw.activations(*draw.matrix(24, draw.choice([200, 3000])), scale=draw.choice([2.0, 8.0]))
    return products, (draw.choice([1.0, 0.125]), draw.choice([0.0, 0.0, 5.0]), draw.choice([1.0, 0.7, 2.0]))


def scored(draw: Draw):
    products, settings = logits(draw)
    R, V = products.shape
    targets = draw.spaced(torch.where(draw.integers(3, R) == 0, products.argmax(1), draw.integers(V, R)))
    scores = draw.either_way(torch.full([3, R], torch.nan))
    ops.score(scores, products, targets, *settings)
    return scores, products, targets, settings, lambda x: references.scores(references.log_probabilities(x, *settings), targets)


def score(draw: Draw):
    scores, products, _, _, formula = scored(draw)
    return list(scores), lambda: list(formula(products.double()))


def score_backward(draw: Draw):
    scores, products, targets, settings, formula = scored(draw)
    dscores, given = draw.floats(*scores.shape), products.double()
    out = products if draw.flag() else draw.output(*products.shape, dtype=draw.stored)
    ops.score_backward(out, dscores, scores, products, targets, *settings)
    return [out], lambda: references.gradients(formula, [given], dscores)


def sample(draw: Draw):
    (products, settings), greedy = logits(draw), draw.random() < 0.2
    R, V = products.shape
    # Token 0 is never excluded.
    ends = draw.spaced(draw.integers(V - 1, 3) + 1) if V > 1 and draw.flag() else NONE.long()
    bias = draw.values(R, V, scale=4.0)
    bias[:, 1:].masked_fill_(draw.integers(2, R, V - 1) == 0, -torch.inf)
    bias = draw.place(bias) if draw.flag() else NONE
    uniforms, too_short, out = draw.spaced(draw.values(R).abs()), draw.spaced(draw.integers(2, R)), draw.output(4, R)
    ops.sample(out, products, bias, uniforms, too_short, ends, *settings, greedy)

    def expected():
        logp, tokens = references.log_probabilities(products.double(), *settings), out[0].long()
        kept = logp + (bias if len(bias) else 0)
        kept[:, ends] = kept[:, ends].masked_fill(too_short.unsqueeze(1) > 0, -torch.inf)
        kept = kept.log_softmax(1)
        own, upper = kept[range(R), tokens], kept.exp().cumsum(1)[range(R), tokens]
        if greedy:
            assert (own >= kept.amax(1) - 1e-5).all()
        else:
            assert ((upper - own.exp() - 1e-6 <= uniforms) & (uniforms <= upper + 1e-6)).all()
        return [tokens.double(), torch.zeros_like(own) if greedy else own, *references.scores(logp, tokens)[:2]]

    return list(out), expected


CASES = [product, deep_product, attention, attention_backward, cached_attention, norm, norm_backward, rotary_angles, rotate]
CASES += [activate, activate_backward, score, score_backward, sample]
BFLOAT16_CASES = [norm, norm_backward, rotate, activate, activate_backward, score, score_backward]


def digest(case, dtype: torch.dtype = torch.float32) -> str:
    """A hash of a case's outputs for all seeds."""
    result = hashlib.sha256()
    for seed in SEEDS:
        for out in case(Draw(seed, dtype, dtype))[0]:
            result.update(out.float().numpy().tobytes())
    return result.hexdigest()[:16]


def digests() -> dict[str, str]:
    in_bfloat16 = {f"{case.__name__} in bfloat16": digest(case, torch.bfloat16) for case in BFLOAT16_CASES}
    return {case.__name__: digest(case) for case in CASES} | in_bfloat16
