"""What a decoding step asks of the GPU: launches, waits, and whether a CUDA graph can capture it."""

import pytest

from gpu.workload import Setup

# Temperature, top-k, top-p, min-p and min-tokens.
SAMPLINGS = {"plain": (1.0, 0, 1.0, 0.0, 0), "filtered": (0.7, 5, 0.1, 0.1, 32), "greedy": (0.0, 0, 1.0, 0.0, 0)}
ADAPTERS = {"full": {}, "LoRA": {"lora": 16}, "QLoRA": {"lora": 16, "quantization": "nf4"}}


def steps(machine, setup, sampling="plain", count=3):
    """Returns the counts of the steps after the first, which feeds no token."""
    settings = machine.jvm.org.waggle.common.data.SamplingSettings(*SAMPLINGS[sampling], 32, machine.jvm.java.util.ArrayList())
    with setup.open(machine) as workload:
        return workload.steps(count + 1, 8, settings)[1:]


def launches_per_layer(machine, shape, **options):
    fewer, more = (steps(machine, Setup(shape, layers, **options))[-1].launches for layers in (2, 3))
    return more - fewer


@pytest.mark.slice
@pytest.mark.parametrize(("shape", "options", "most"), [("tiny", {}, 26), ("qwen3-0.6b", {"lora": 16}, 39)])
def test_a_layer_launches_few_kernels_in_a_step(counting, shape, options, most):
    assert 0 < launches_per_layer(counting, shape, **options) <= most


@pytest.mark.slice
@pytest.mark.parametrize("sampling", SAMPLINGS)
@pytest.mark.parametrize("shape", ["qwen3-0.6b", "gpt2", "gemma2-2b", "qwen3.5-0.8b"])
def test_a_step_waits_for_the_gpu_once(counting, shape, sampling):
    assert [step.waits for step in steps(counting, Setup(shape, layers=4), sampling)] == [1, 1, 1]


@pytest.mark.parametrize("precision", ["float32", "bfloat16"])
@pytest.mark.parametrize("adapter", ADAPTERS)
@pytest.mark.parametrize("sampling", SAMPLINGS)
def test_a_captured_step_is_one_launch_and_one_wait(capturing, sampling, adapter, precision):
    eager, captured, *replayed = steps(capturing, Setup("tiny", 2, precision=precision, **ADAPTERS[adapter]), sampling, 4)

    assert min(eager.launches, captured.launches) > 20
    assert [(step.launches, step.waits) for step in replayed] == [(1, 1), (1, 1)]
