"""GPUs before Ampere work, and one that libtorch has no kernels for gets an explanation."""

import pytest

from gpu.comparison import assert_consistent_in_bfloat16, assert_near_in_bfloat16
from gpu.emulator.gpus import Gpus
from gpu.machine import machine
from gpu.models import reference
from gpu.recipes import LORA, rl, supervised


@pytest.fixture(scope="module", params=[Gpus(capability=70), Gpus(capability=75, graphs=True)], ids=["V100", "T4 with graphs"])
def old(request, tmp_path_factory):
    with machine(request.param, tmp_path_factory.mktemp("old")) as started:
        yield started


def test_an_old_gpu_passes_the_self_test(old, tmp_path):
    output = old.on_spark("doctor", "--run", tmp_path).succeeded().out

    assert "GPU 0, float32: matches the CPU reference" in output
    assert "GPU 0, bfloat16: matches the CPU reference" in output


def test_an_old_gpu_trains_in_the_default_precision(old):
    assert_consistent_in_bfloat16(old, rl(model="qwen3-yarn", policy=LORA, sampler={"settings": {"max-tokens": 8}}), gpu=0)
    assert_near_in_bfloat16(old, supervised("sft", model="qwen3-yarn"), gpu=0)


def test_missing_kernels_are_reported_with_a_remedy(tmp_path):
    with machine(Gpus(kernels=False), tmp_path) as unsupported:
        doctor = unsupported.on_spark("doctor", "--run", tmp_path / "run")
        generate = unsupported.execute("generate", reference("llama"), "1+2=")

    assert (doctor.code, generate.code) == (4, 4), doctor.out + generate.err
    assert "no kernel image" in doctor.out
    (message,) = generate.err.splitlines()
    assert "no kernel image" in message
    assert "docs/deploy/gpu.md" in message or "waggle " in message.removeprefix("waggle: ")
    assert len(message) < 500
