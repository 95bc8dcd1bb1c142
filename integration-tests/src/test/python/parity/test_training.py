"""Waggle trains on the tokens that TRL trains on, and makes the same updates."""

import pytest

from parity.methods import METHODS
from support.reference import STEPS

pytestmark = pytest.mark.parametrize("method", METHODS, ids=lambda method: method.name)


def test_token_ids_and_loss_masks_equal_trls(compare, method, family):
    comparison = compare(method, family, lora=False)

    assert len(comparison.trl_examples) >= len(method.rows)
    assert comparison.waggle_examples == comparison.trl_examples


def test_first_losses_and_gradient_norms_equal_trls(compare, method, family, lora):
    comparison = compare(method, family, lora=lora)
    trl, waggle = comparison.by_trl.metrics, comparison.by_waggle.metrics

    expected = {(step, name): trl[step][trl_name] for step in range(STEPS) for name, trl_name in method.metrics.items()}
    assert {(step, name): waggle[step][name] for step, name in expected} == pytest.approx(expected, rel=1e-4, abs=1e-5)
    assert waggle[-1]["loss"] < waggle[0]["loss"]
