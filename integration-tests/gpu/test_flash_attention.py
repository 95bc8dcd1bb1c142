"""FlashAttention over shared prompts against dense attention, on seeded random mixes of lengths, windows and heads."""

import pytest

from gpu.scripted import printed_by

pytestmark = pytest.mark.slice


@pytest.fixture(scope="module")
def cases():
    return printed_by("flash_cases.py")


def test_results_and_gradients_are_within_a_few_roundings_of_bfloat16(cases):
    for seed, case in enumerate(cases):
        tolerance = 4 * 2**-8 if case["fused"] else 1e-5
        assert case["result"] < tolerance and case["gradient"] < tolerance, (seed, case)
        assert case["sink gradient"] is None or case["sink gradient"] < tolerance, (seed, case)


def test_every_batch_in_bfloat16_is_fused(cases):
    assert [case["fused"] for case in cases] == [case["bfloat16"] for case in cases]


def test_the_cases_cover_windows_and_batches_of_several_calls(cases):
    fused = [case for case in cases if case["fused"]]

    assert len(fused) < len(cases)
    assert any(case["slides"] and not case["shared calls"] for case in fused)
    assert any(case["slides"] and case["shared calls"] and case["window calls"] > 2 and case["sink gradient"] for case in fused)
    assert {case["fused"] for case in cases if case["sink gradient"] is not None and case["shared calls"]} == {False, True}
    assert any(case["own calls"] > 1 and case["shared calls"] > 1 for case in fused)
