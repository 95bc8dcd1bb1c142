"""Each operator against float64, on odd shapes and strides, and at the edges of its range."""

import pytest
import torch

import references
from cases import BFLOAT16_CASES, CASES, SEEDS
from draws import NAN, NONE, Draw, same_bits
from library import ops, threads

pytestmark = pytest.mark.slice

# Of an output's largest value, or of 1. This is 17 units in the last place of float32.
TOLERANCE = 2e-6
NO_ENDS = NONE.long()


@pytest.mark.parametrize("case", CASES)
def test_an_operator_agrees_with_float64_and_writes_only_its_outputs(case):
    for seed in SEEDS:
        draw = Draw(seed)
        with threads(1 + seed % 4):
            outputs, expected = case(draw)

        draw.assert_nothing_written_outside()
        for actual, exact in zip(outputs, expected(), strict=True):
            bound = TOLERANCE * max(1.0, float(exact.abs().max()) if exact.numel() else 0)
            torch.testing.assert_close(actual.double(), exact, rtol=0, atol=bound, msg=lambda text, s=seed: f"seed {s}: {text}")


@pytest.mark.parametrize("case", BFLOAT16_CASES)
def test_a_result_in_bfloat16_is_the_rounded_result_in_float32(case):
    for seed in SEEDS:
        draw = Draw(seed, torch.bfloat16, torch.bfloat16)
        with threads(1 + seed % 4):
            outputs = case(draw)[0]

        draw.assert_nothing_written_outside()
        for actual, wide in zip(outputs, case(Draw(seed, torch.bfloat16, torch.float32))[0], strict=True):
            assert same_bits(actual, wide.to(actual.dtype)), f"seed {seed}"


def test_rounding_to_bfloat16_breaks_ties_to_even_and_keeps_nan():
    uppers, lowers = torch.arange(-(1 << 15), 1 << 15) << 16, torch.tensor([0, 1, 0x7FFF, 0x8000, 0x8001, 0xFFFF])
    values = (uppers.unsqueeze(1) + lowers).int().view(torch.float32).flatten()
    out = torch.empty(1, 1, len(values), dtype=torch.bfloat16)

    # The norm of a row of ones is its weight.
    ops.norm(out, torch.ones(out.shape), values, NONE, 0.0, 0.0, False)

    torch.testing.assert_close(out[0, 0], values.bfloat16(), rtol=0, atol=0, equal_nan=True)


@pytest.mark.parametrize("dtype", [torch.bfloat16, torch.float16])
@pytest.mark.parametrize("transposed", [False, True])
def test_every_16_bit_weight_is_expanded_exactly(dtype, transposed):
    weights = torch.arange(-(1 << 15), 1 << 15, dtype=torch.int16).view(dtype)
    out = torch.empty(1, 1 << 16)

    ops.product(out, torch.ones(1, 1), weights.view([-1, 1] if transposed else [1, -1]), NONE, NONE, NONE, transposed, False)

    torch.testing.assert_close(out[0], weights.float(), rtol=0, atol=0, equal_nan=True)


def test_a_product_without_inputs_is_its_bias_or_zero():
    out, bias = torch.full([2, 3], NAN), torch.tensor([1.0, 2.0, 3.0])

    ops.product(out, torch.empty(2, 0), torch.empty(3, 0), NONE, NONE, NONE, True, False)
    assert out.tolist() == [[0, 0, 0]] * 2
    ops.product(out, torch.empty(2, 0), torch.empty(3, 0), NONE, NONE, bias, True, True)
    assert out.tolist() == [[1, 2, 3]] * 2


def test_a_broadcast_input_is_read_in_place():
    out, x, weight = torch.empty(20, 5), torch.tensor([[1.0, 2.0]]).expand(20, 2), torch.tensor([[3.0, 4.0]]).expand(5, 2)

    ops.product(out, x, weight, NONE, NONE, NONE, True, False)

    assert (out == 11).all()


@pytest.mark.parametrize("number", range(4))
def test_an_activation_is_accurate_for_each_value_and_keeps_nan(number):
    x = torch.cat([torch.linspace(-12, 12, 4001), torch.tensor([-1e6, -100, 100, 1e6, NAN])]).unsqueeze(0)
    out = torch.empty_like(x)

    ops.activate(out, x, NONE, number)

    torch.testing.assert_close(out.double(), references.ACTIVATIONS[number](x.double()), rtol=5e-7, atol=5e-7, equal_nan=True)


def drawn(products, uniforms, too_short=0, ends=NO_ENDS, greedy=False):
    R = len(uniforms)
    out, logits = torch.empty(4, R), torch.tensor([products]).expand(R, -1)
    ops.sample(out, logits, NONE, torch.tensor(uniforms), torch.full([R], too_short), ends, 1.0, 0.0, 1.0, greedy)
    return out


def test_a_token_without_probability_is_never_drawn():
    out = drawn([-torch.inf] * 600 + [0.0, 0.0] + [-torch.inf] * 600, [0.0, 0.49, 0.5, 1.0])

    assert out[0].tolist() == [600, 600, 601, 601]
    torch.testing.assert_close(out[3], torch.full([4], 2.0).log())


def test_a_short_row_goes_on_even_if_the_end_token_has_all_the_probability():
    out = drawn([0.0, 500.0, 0.0], [0.2, 0.8], too_short=1, ends=torch.tensor([1]))

    assert out[0].tolist() == [0, 2]
    torch.testing.assert_close(out[1:3], torch.tensor([[-0.6931472] * 2, [-500.0] * 2]))


def test_greedy_decoding_takes_the_first_of_equal_tokens():
    assert drawn([1.0, 3.0, 3.0], [0.9], greedy=True)[:2, 0].tolist() == [1, 0]


@pytest.mark.parametrize("greedy", [False, True])
@pytest.mark.parametrize("products", [[0.0, NAN, 1.0], [NAN] * 3, [0.0, torch.inf, 1.0], [-torch.inf] * 3])
def test_invalid_logits_give_a_token_of_the_vocabulary_and_nan_scores(products, greedy):
    out = drawn(products, [0.0, 0.5, 1.0], greedy=greedy)

    assert set(out[0].tolist()) <= {0, 1, 2}
    assert out[2:].isnan().all()
