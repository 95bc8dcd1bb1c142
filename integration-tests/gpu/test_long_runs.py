"""Lanes share one GPU, and its memory does not grow from step to step."""

import pytest

from gpu.comparison import assert_same_training, on_gpu
from gpu.emulator.gpus import REAL
from gpu.recipes import KL, LORA, OPTIMIZER, rl

LANES = {"lanes": 2, "rollout-lanes": 2, "shards": 3, "slots": 4}


@pytest.mark.parametrize("fixture", [pytest.param("computing", marks=pytest.mark.slice), "capturing"])
@pytest.mark.real_gpu
def test_two_lanes_on_one_gpu_train_as_on_the_cpu(request, fixture):
    machine = request.getfixturevalue(fixture)
    recipe = rl(engine=LANES, policy=LORA, sampler={"settings": {"max-tokens": 12}}, phase={"problems": 6, "steps": 3})

    run = assert_same_training(machine, recipe)

    # Spark starts as many of a stage's tasks as it has cores.
    assert machine.spark.sparkContext().defaultParallelism() == 2
    assert REAL or len(run.outcome.counts.of("backward_pass").calls) >= 2 * 3


@pytest.mark.parametrize(("fixture", "steps"), [("computing", 200), ("capturing", 60)])
def test_memory_does_not_grow_from_step_to_step(request, fixture, steps):
    # With so few tokens, completions end early and at random, so that the sizes of the tensors vary.
    model = {"type": "random-llama", "alphabet": "0123456789+=", "hidden-size": 32, "layers": 1, "intermediate-size": 64}
    phase = KL | {"steps": steps, "problems": 2, "optimizer": OPTIMIZER | {"learning-rate": 1e-5}}
    recipe = rl(phase=phase, sampler={"settings": {"max-tokens": 6}}, models={"policy": model}, checkpoints={"every": "never"})

    updates = on_gpu(request.getfixturevalue(fixture), recipe).outcome.counts.of("update").calls

    assert len(updates) == steps
    early, late = updates[10 : steps // 4], updates[steps // 4 :]
    assert max(call.allocated_bytes for call in late) <= max(call.allocated_bytes for call in early)
    assert max(call.reserved_bytes for call in late) <= max(call.reserved_bytes for call in early)
