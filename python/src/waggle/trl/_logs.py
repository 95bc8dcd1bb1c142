"""Translates Waggle's metrics, the parsed lines of metrics.jsonl, into the log entries of TRL's trainers.

A trainer's kind is a key of `CONFIGS`, such as "sft".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from waggle.trl._plan import ONLINE, SAMPLING

Line = Mapping[str, Any]

# The name of the evaluator that scores an online trainer's eval_dataset.
EVALUATOR = "held-out"


def _same(*names: str) -> dict[str, str]:
    return {name: name for name in names}


_TOKENS = _same("loss", "entropy", "mean_token_accuracy")
_PAIRS = _same("rewards/chosen", "rewards/rejected", "rewards/accuracies", "rewards/margins", "logps/chosen", "logps/rejected")

# Waggle's metrics by TRL's names, in validation and, unless the trainer samples, in training.
_OFFLINE = {
    "sft": _TOKENS,
    "dpo": _TOKENS | _PAIRS,
    "kto": _same(
        "loss", "entropy", "kl", "rewards/chosen", "rewards/rejected", "rewards/margins", "logps/chosen", "logps/rejected"
    ),
    "distillation": _same("loss", "entropy", "completions/mean_length", "completions/clipped_ratio"),
    "reward": {"loss": "loss", "accuracy": "rewards/accuracies", "margin": "rewards/margins"},
}
_ONLINE_EVALUATION = {"reward": "mean-score"} | _same(
    "completions/mean_length", "completions/clipped_ratio", "frac_reward_zero_std"
)

# TRL's names by Waggle's. Any other metric of an online step keeps its name, because a reward function may have logged it.
_ONLINE_NAMES = {"reward/mean": "reward", "rollout_kl": "kl", "time/step": "step_time"}
_NOT_IN_TRL = re.compile(
    r"step|phase|node|updates|hints|lr|tokens_per_second|selected_ratio|completions/count|reward/(std|dropped)"
    r"|(eval|time|memory|driver|data|ratio|node)/.*"
)

# These are logged as of the last step, not averaged.
_LATEST = {"grad_norm": "grad_norm", "learning_rate": "lr", "num_tokens": "num_tokens", "epoch": "data/epoch"}


def training(kind: str, lines: Sequence[Line]) -> dict[str, float]:
    """Returns the entry for the steps since the previous entry, of which there must be at least one."""
    steps = [_online(line) if kind in SAMPLING else _offline(kind, line) for line in lines]
    names = dict.fromkeys(name for step in steps for name in step if name not in {"loss", *_LATEST})
    means = {name: _mean(step[name] for step in steps if name in step) for name in names}
    # A step without anything to train on makes no update, and has no loss or learning rate.
    latest = {name: value for line in lines for name, value in _picked(line, _LATEST).items()}
    latest["grad_norm"] = float(lines[-1].get("grad_norm", 0))
    epoch = {"epoch": latest.pop("epoch")} if "epoch" in latest else {}
    return {"loss": mean_loss(lines)} | latest | means | epoch


def evaluation(kind: str, line: Line, prefix: str = "eval") -> dict[str, float]:
    """Returns the entry for a step's evaluation, or for one outside training; empty if nothing was evaluated."""
    start = f"eval/{EVALUATOR}/" if kind in ONLINE else "eval/"
    own = {name.removeprefix(start): float(value) for name, value in line.items() if name.startswith(start)}
    if kind in ONLINE:
        errors = {f"{name}_se" for name in own}
        found = {"reward" if name == "mean-score" else name: value for name, value in own.items() if name not in errors}
    else:
        found = _offline(kind, own)
    if not found:
        return {}
    found |= _picked(line, {"runtime": "time/evaluate", "num_tokens": "num_tokens"})
    return {f"{prefix}_{name}": value for name, value in found.items()} | _picked(line, {"epoch": "data/epoch"})


def evaluations(kind: str, line: Line, sets: Mapping[str, str], prefix: str = "eval") -> list[dict[str, float]]:
    """Returns the entry of each dataset in a step's evaluation; none if nothing was evaluated.

    Args:
        sets: The run's names for the datasets of a dict, by their keys; empty for a single dataset.
    """
    if not sets:
        return [entry] if (entry := evaluation(kind, line, prefix)) else []
    start = f"eval/{EVALUATOR}/" if kind in ONLINE else "eval/"
    common = {name: value for name, value in line.items() if not name.startswith("eval/")}

    def of_set(name: str) -> Line:
        own = f"{start}set/{name}/"
        return common | {start + metric.removeprefix(own): value for metric, value in line.items() if metric.startswith(own)}

    return [entry for key, name in sets.items() if (entry := named_evaluation(kind, of_set(name), f"{prefix}_{key}"))]


def named_evaluation(kind: str, line: Line, prefix: str) -> dict[str, float]:
    """Returns the entry for one dataset of a dict. TRL names the dataset only in the loss and the time; here all do too."""
    unnamed = {name: value for name, value in evaluation(kind, line).items() if name not in ("eval_loss", "eval_runtime")}
    return evaluation(kind, line, prefix) | unnamed


def remainder(kind: str, lines: Sequence[Line]) -> dict[str, float]:
    """Returns what TRL adds to a training's totals: the metrics of the steps since the last entry, but not the optimizer's."""
    entry = training(kind, lines) if lines else {}
    return {name: value for name, value in entry.items() if name not in ("loss", "grad_norm", "learning_rate", "epoch")}


def metric(kind: str, name: str, sets: Mapping[str, str] | None = None) -> str:
    """Returns the value of checkpoints.best for a metric_for_best_model, in which "eval_" is optional.

    Args:
        sets: As for `evaluations`.

    Raises:
        ValueError: If the trainer's evaluation has no such metric.
    """
    bare = name.removeprefix("eval_")
    if kind in ONLINE:
        reward = re.search("rewards/.+/mean$", bare)
        start, known = f"{EVALUATOR}/", _ONLINE_EVALUATION | _same(reward[0] if reward else "rewards/NAME/mean")
    else:
        start, known = "", _OFFLINE[kind]
    if sets:
        named = {f"{key}_{theirs}": f"set/{one}/{ours}" for key, one in sets.items() for theirs, ours in known.items()}
        # As in TRL, a metric without a dataset's name is that of the last dataset.
        last = list(sets)[-1]
        known = named | {theirs: named[f"{last}_{theirs}"] for theirs in known if theirs != "loss"}
    if bare not in known:
        raise ValueError(f"evaluation has no metric {name}; use one of {', '.join(f'eval_{each}' for each in known)}")
    return start + known[bare]


def _offline(kind: str, line: Line) -> dict[str, float]:
    found = _picked(line, _OFFLINE[kind])
    if kind == "reward" and "rewards/chosen" in line:
        found["mean_reward"] = (float(line["rewards/chosen"]) + float(line["rewards/rejected"])) / 2
    return found


def _online(line: Line) -> dict[str, float]:
    found = {
        _online_name(name): float(value)
        for name, value in line.items()
        if name in _ONLINE_NAMES or not _NOT_IN_TRL.fullmatch(name)
    }
    if "clip_ratio/low_mean" in found and "clip_ratio/high_mean" in found:
        found.setdefault("clip_ratio/region_mean", found["clip_ratio/low_mean"] + found["clip_ratio/high_mean"])
    return found


def _online_name(name: str) -> str:
    group, _, channel = name.partition("/")
    statistic = {"reward": "mean", "reward_std": "std"}.get(group)
    return _ONLINE_NAMES.get(name, f"rewards/{channel}/{statistic}" if statistic and channel else name)


def _picked(line: Line, names: Mapping[str, str]) -> dict[str, float]:
    """Values that are not finite are stored as strings, which float parses."""
    return {theirs: float(line[ours]) for theirs, ours in names.items() if ours in line}


def mean_loss(lines: Sequence[Line]) -> float:
    """Returns the mean loss of these steps; 0 if there are none."""
    return _mean(float(line.get("loss", 0)) for line in lines)


def _mean(values: Iterable[float]) -> float:
    listed = list(values)
    return sum(listed) / len(listed) if listed else 0.0
