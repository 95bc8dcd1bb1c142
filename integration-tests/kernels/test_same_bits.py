"""A result depends on neither threads, nor the other rows of a call, nor storage, nor the path that a token takes."""

import pytest
import torch

import cases
from draws import NAN, NONE, Draw, same_bits
from library import ops, threads
from references import FP4, NF4

pytestmark = pytest.mark.slice


@pytest.mark.parametrize("case", cases.CASES)
def test_threads_change_no_bit(case):
    alone = cases.digest(case)

    for count in (2, 5):
        with threads(count):
            assert cases.digest(case) == alone, f"{count} threads"


def multiplied(x, stored, bias, transposed):
    out = torch.full([len(x), len(bias)], NAN)
    ops.product(out, x, *stored, bias, transposed, False)
    return out


@pytest.mark.parametrize(
    ("dtype", "levels"),
    [(torch.float32, NONE), (torch.bfloat16, NONE), (torch.float16, NONE), (torch.uint8, NF4), (torch.uint8, FP4)],
)
@pytest.mark.parametrize("transposed", [False, True])
@pytest.mark.parametrize(("N", "M"), [(64, 704), (37, 320), (45, 131)])
def test_a_row_of_a_product_depends_on_neither_other_rows_nor_storage(dtype, levels, transposed, N, M):
    draw = Draw(N)
    stored, matrix = cases.stored_weight(draw, *((N, M) if transposed else (M, N)), dtype, levels)
    x, bias = draw.values(401, M), draw.values(N)
    whole = multiplied(x, ((matrix.t() if transposed else matrix).contiguous(), NONE, NONE), bias, False)

    for rows in [*range(1, 15), 65, 193, 401]:
        with threads(3):
            assert same_bits(multiplied(x[-rows:], stored, bias, transposed), whole[-rows:]), f"{rows} rows"


def attended(q, k, v, table, settings):
    out = torch.full(q.shape, NAN)
    ops.attention(out, q, k, v, torch.tensor(table), *settings, True)
    return out


@pytest.mark.parametrize("seed", range(20))
def test_training_prefill_appending_and_decoding_attend_alike(seed):
    draw = Draw(seed)
    Q, K, D = cases.heads(draw)
    settings, P, L = cases.attention_settings(draw, Q), draw.size(70), draw.size(30)
    q, k, v = draw.values(P + L, Q + 2 * K, D).split([Q, K, K], 1)
    whole = attended(q, k, v, [[0, P + L, -1]], settings)

    assert same_bits(attended(q, k, v, [[0, P, -1], [P, L, 0]], settings), whole)
    assert same_bits(attended(q[:P], k[:P], v[:P], [[0, P, -1]], settings), whole[:P])
    for shared in (0, P):
        table = torch.tensor([[0, shared, shared, end + 1] for end in range(P, P + L)])
        for rows in (1, L):
            out, pool = torch.full([L, Q, D], NAN), torch.full([2, K, P + L, D], NAN)
            pool[:, :, :P] = torch.stack([k[:P], v[:P]]).transpose(1, 2)
            for own, *fed in zip(*(x.split(rows) for x in (out, q[P:], k[P:], v[P:], table)), strict=True):
                ops.cached_attention(own, pool, *fed, *settings)
            assert same_bits(out, whole[P:]), f"{rows} rows a call, {shared} shared keys"


def test_decoding_reads_no_place_outside_its_table():
    draw = Draw(0)
    pool, out = torch.full([2, 2, 90, 24], NAN), torch.empty(2, 4, 24)
    for start, end in [(2, 21), (30, 32), (50, 71)]:
        pool[:, :, start:end] = draw.values(2, 2, end - start, 24)
    table = torch.tensor([[2, 19, 30, 33], [2, 19, 50, 72]])

    ops.cached_attention(out, pool, *draw.values(2, 8, 24).split([4, 2, 2], 1), table, NONE, 0.2, 0, 0.0)

    assert out.isfinite().all()


@pytest.mark.parametrize("seed", range(20))
def test_a_sampled_token_has_the_scores_that_training_gives_it(seed):
    draw = Draw(seed)
    products, settings = cases.logits(draw)
    R, V = products.shape
    sampled, scores, ends = torch.empty(4, R), torch.empty(3, R), torch.arange(V // 2)
    for r in range(R):
        arguments = [NONE, draw.values(1).abs(), draw.integers(2, 1), ends, *settings, False]
        ops.sample(sampled[:, r : r + 1], products[r : r + 1], *arguments)

    ops.score(scores, products, sampled[0].long(), *settings)

    assert same_bits(scores[:2], sampled[2:])


ROW_OPERATORS = {
    "norm": lambda out, x, y, w: ops.norm(out[:, None], x[:, None], w, w, 1e-5, 0.0, True),
    "norm_backward": lambda out, x, y, w: ops.norm_backward(out[:, None], NONE, NONE, y[:, None], x[:, None], w, 1e-5, 0.0, True),
    "rotate": lambda out, x, y, w: ops.rotate(out[:, None], x[:, None], y, x, False),
    "activate": lambda out, x, y, w: ops.activate(out, x, y, 0),
    "activate_backward": lambda out, x, y, w: ops.activate_backward(out, torch.empty_like(out), y, x, y, 1),
}


@pytest.mark.parametrize("name", ROW_OPERATORS)
def test_a_row_depends_on_no_other_row(name):
    draw = Draw(0)
    x, y, w, whole, single = draw.values(7, 74), draw.values(7, 74), draw.values(74), torch.empty(7, 74), torch.empty(7, 74)

    ROW_OPERATORS[name](whole, x, y, w)
    for rows in zip(single.split(1), x.split(1), y.split(1), strict=True):
        ROW_OPERATORS[name](*rows, w)

    assert same_bits(single, whole)
