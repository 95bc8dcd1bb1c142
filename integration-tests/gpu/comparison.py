"""Trains a recipe on a GPU and on the CPU, and compares the runs."""

import re

import pyarrow.parquet
import pytest

from gpu.emulator.gpus import REAL
from gpu.machine import CPU, Machine, Trained
from support.cli import Row

# The second GPU, because a tensor that is put on the default one is then an error.
GPU = 0 if REAL else 1
COMPARED = re.compile(r"loss|grad.*norm|entropy|reward$|reward/mean")
FLOAT32 = {"rel": 1e-3, "abs": 1e-5}
# As `doctor` allows for log-probabilities in nats, and for gradients.
BFLOAT16_ERROR = 0.15
BFLOAT16 = {"rel": BFLOAT16_ERROR, "abs": 0.01}
SAMPLER_ERROR = "sampling/logp_difference/mean"


def numbers(run: Trained) -> dict[tuple[int, str], float]:
    return {(row["step"], key): value for row in run.metrics for key, value in row.items() if COMPARED.search(key)}


def completions(run: Trained, *columns: str) -> list[Row]:
    if not any(run.folder.glob("rollouts/**/*.parquet")):
        return []
    table = pyarrow.parquet.read_table(
        run.folder / "rollouts", columns=["step", "group_id", "sample", "completion_tokens", *columns]
    )
    return sorted(table.to_pylist(), key=str)


def on_gpu(machine: Machine, recipe: Row, *options: object, gpu: int = GPU) -> Trained:
    """Trains a recipe, and asserts that the GPU computed gradients, and generated if anything was sampled."""
    run = machine.train(recipe, *options, gpu=gpu)
    methods = {call.method for call in run.outcome.counts.calls if call.launches}
    assert f"computes on GPU {gpu}" in run.outcome.out + run.outcome.err
    assert REAL or any("backward" in method for method in methods), methods
    assert REAL or not any(SAMPLER_ERROR in row for row in run.metrics) or methods & {"prefill", "infer"}, methods
    assert any(row.get("grad_norm", 0) > 0 for row in run.metrics)
    return run


def on_cpu(machine: Machine, recipe: Row, *options: object) -> Trained:
    run = machine.train(recipe, "--set", "engine.precision=float32", *options, gpu=CPU)
    assert run.outcome.counts.launches == 0
    return run


def assert_same_training(machine: Machine, recipe: Row, gpu: int = GPU) -> Trained:
    """Compares losses, gradient norms, entropies and rewards in float32. Returns the GPU's run."""
    # A random number can fall so close to the border between two tokens that rounding decides. A fault shows with any seed.
    for seed in (1, 2, 3):
        actual, expected = on_gpu(machine, recipe, "--seed", seed, gpu=gpu), on_cpu(machine, recipe, "--seed", seed)
        if _is_diffusion(recipe) or completions(actual) == completions(expected):
            assert numbers(actual) == pytest.approx(numbers(expected), **FLOAT32)
            return actual
    raise AssertionError("The GPU and the CPU sample different tokens with every seed")


def assert_near_in_bfloat16(machine: Machine, recipe: Row, gpu: int = GPU) -> Trained:
    """Compares a supervised run with float32 on the CPU. In bfloat16 the devices would sample different tokens."""
    actual = on_gpu(machine, recipe, "--set", "engine.precision=bfloat16", gpu=gpu)
    assert REAL or sum(call.flops16 for call in actual.outcome.counts.calls) > 0
    assert numbers(actual) == pytest.approx(numbers(on_cpu(machine, recipe)), **BFLOAT16)
    return actual


def assert_consistent_in_bfloat16(machine: Machine, recipe: Row, gpu: int = GPU) -> Trained:
    """Compares the log-probabilities of a run's decoding with those of its training pass, which is other code."""
    run = on_gpu(machine, recipe, "--set", "engine.precision=bfloat16", gpu=gpu)
    assert REAL or sum(call.flops16 for call in run.outcome.counts.calls) > 0
    assert max(row[SAMPLER_ERROR] for row in run.metrics if SAMPLER_ERROR in row) < BFLOAT16_ERROR
    return run


def _is_diffusion(recipe: Row) -> bool:
    return (recipe["models"]["policy"]["path"] / "model_index.json").exists()
