"""Waggle's metrics by TRL's names."""

import math

import pytest
from waggle.trl import _logs


def test_losses_are_averaged_and_the_optimizers_numbers_are_the_latest():
    first = {"step": 1, "loss": 3, "grad_norm": 9, "lr": 0.2, "rewards/accuracies": 0, "num_tokens": 5, "data/epoch": 0.5}
    second = {"step": 2, "loss": 1, "grad_norm": 4, "lr": 0.1, "rewards/accuracies": 1, "num_tokens": 8, "data/epoch": 1}

    entry = _logs.training("reward", [first, second])

    assert entry == {"loss": 2, "grad_norm": 4, "learning_rate": 0.1, "num_tokens": 8, "accuracy": 0.5, "epoch": 1}


def test_an_online_step_without_an_update_keeps_its_rewards_and_logged_metrics():
    line = {"phase": "rloo", "hints": [], "reward/mean": 2, "reward/std": 1, "reward/a": 3, "reward_std/a": 4, "rollout_kl": 5}

    entry = _logs.training("rloo", [line | {"own": 6, "memory/rss": 7}])

    assert entry == {"loss": 0, "grad_norm": 0, "reward": 2, "rewards/a/mean": 3, "rewards/a/std": 4, "kl": 5, "own": 6}


def test_an_evaluation_has_its_prefix_and_no_standard_errors():
    assert _logs.evaluation("grpo", {"eval/held-out/mean-score": 1, "eval/held-out/mean-score_se": 2}, "a") == {"a_reward": 1}
    assert math.isnan(_logs.evaluation("sft", {"eval/loss": "NaN"})["eval_loss"])
    assert _logs.evaluation("sft", {"loss": 1, "time/evaluate": 0.1}) == {}


def test_the_metric_for_the_best_model_must_be_evaluated():
    assert _logs.metric("reward", "accuracy") == _logs.metric("dpo", "eval_rewards/accuracies") == "rewards/accuracies"
    assert _logs.metric("grpo", "eval_rewards/a/mean") == "held-out/rewards/a/mean"
    with pytest.raises(ValueError, match="no metric loss; use one of eval_reward, "):
        _logs.metric("grpo", "loss")
