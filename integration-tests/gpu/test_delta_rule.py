"""The gated delta rule on a GPU, where only the state is carried from chunk to chunk."""

import pytest

from gpu.scripted import printed_by
from gpu.workload import Setup


@pytest.mark.slice
def test_outputs_states_and_gradients_are_those_of_the_rule_applied_token_by_token():
    for length, errors in printed_by("delta_cases.py").items():
        assert all(error < 1e-5 for error in errors), (length, errors)


def test_a_micro_batch_of_long_completions_trains_in_few_launches(counting):
    # As many layers as Qwen3.5-4B has. The number of launches hardly depends on their width.
    with Setup("qwen3.5-0.8b", layers=32).open(counting) as workload:
        launches = workload.gradient([(256, [3700, 3700])]).launches

    print("Launches:", launches)
    assert 0 < launches <= 65_000
