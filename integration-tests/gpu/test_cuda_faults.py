"""Runs survive what real drivers do: captures beside other GPUs' work, fatal errors, and GPUs that cannot map memory."""

import pytest

from gpu.emulator.gpus import Gpus
from gpu.machine import cluster, machine
from gpu.models import reference
from gpu.recipes import rl
from support.cli import shared_jvm

# Once the file `armed` exists, the next wait for a GPU after the second step's rewards meets an illegal memory access.
REWARD = """
from contextlib import suppress
from pathlib import Path


def digits(completions, trainer_state, **columns):
    if trainer_state.global_step == 1:
        with suppress(FileNotFoundError):
            Path({folder!r}, "armed").rename(Path({folder!r}, "log/illegal-access"))
    return [sum(map(ord, str(completion))) % 7 for completion in completions]
"""


def faulting(folder):
    (folder / "reward.py").write_text(REWARD.format(folder=str(folder)))
    return rl(phase={"steps": 3}, rewards={"digits": {"type": "trl", "file": str(folder / "reward.py"), "function": "digits"}})


def test_lanes_capture_graphs_while_other_gpus_compute(capturing):
    recipe = rl(phase={"steps": 4}, sampler={"settings": {"max-tokens": 12}})

    run = capturing.train(recipe, "--set", "engine.rollout-lanes=2", "--set", "engine.lanes=2", gpu="all")

    assert run.outcome.counts.of("prepare_capture").gpus == {(0,), (1,)}


def test_an_executor_exits_after_a_fatal_error_and_the_run_ends_with_the_same_weights(driver, tmp_path):
    recipe = faulting(tmp_path)

    with cluster(driver, 1, 1, tmp_path) as executors:
        undisturbed = executors.train(recipe)
        (tmp_path / "armed").touch()
        disturbed = executors.train(recipe)

    assert len(executors.log.by_process()) == 2
    assert disturbed.weights == undisturbed.weights


def test_a_command_explains_a_fatal_error_in_one_line(tmp_path):
    (tmp_path / "armed").touch()

    with (
        machine(Gpus(), tmp_path) as local,
        pytest.raises(AssertionError, match=r"(?s)exit code 4.*illegal memory access was encountered \(continue in a new"),
    ):
        local.train(faulting(tmp_path))


@pytest.mark.parametrize(("variables", "code"), [({}, 0), ({"PYTORCH_CUDA_ALLOC_CONF": "expandable_segments:True"}, 4)])
def test_a_gpu_without_virtual_memory_gets_expandable_segments_only_from_the_user(tmp_path, variables, code):
    with shared_jvm(tmp_path, **Gpus(virtual_memory=False).environment(), **variables) as waggle:
        found, _, err = waggle.execute(["generate", str(reference("llama")), "1+2=", "--max-tokens", "2"], b"")

    assert found == code, err
    assert ("expandable_segments:False" in err) == bool(variables)
