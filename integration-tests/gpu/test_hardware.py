"""GPUs before Ampere work. One that libtorch has no kernels for, and a full MIG slice, get an explanation."""

import pytest

from gpu.comparison import BFLOAT16, assert_consistent_in_bfloat16, assert_near_in_bfloat16, numbers, on_cpu, on_gpu
from gpu.emulator.gpus import Gpus
from gpu.machine import cluster, machine
from gpu.models import real_size, reference
from gpu.recipes import LORA, QLORA, SHORT, images, rl, supervised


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


@pytest.fixture(scope="module")
def pascal(tmp_path_factory):
    with machine(Gpus(capability=60), tmp_path_factory.mktemp("pascal")) as started:
        yield started


def without_precision(recipe):
    return recipe | {"engine": {key: value for key, value in recipe["engine"].items() if key != "precision"}}


def test_a_gpu_without_bfloat16_products_defaults_to_float32(pascal):
    run = on_gpu(pascal, without_precision(rl()), gpu=0)

    assert "\n  precision: float32\n" in (run.folder / "recipe.yaml").read_text()


def test_so_does_a_cluster_of_them(driver, tmp_path):
    with cluster(driver, 1, 1, tmp_path, gpus=Gpus(capability=60)) as executor:
        run = executor.train(without_precision(rl()))

    assert "\n  precision: float32\n" in (run.folder / "recipe.yaml").read_text()


ASKING_FOR_BFLOAT16 = {
    "all weights": lambda: supervised("sft"),
    "an offloaded base": lambda: supervised("sft", policy=QLORA, engine={"offload": "base"}),
    "diffusion": lambda: images("ddpm", phase={"steps": 1}),
}


@pytest.mark.parametrize("name", ASKING_FOR_BFLOAT16)
def test_asked_for_bfloat16_it_computes_in_float32_on_the_rounded_weights(pascal, name):
    recipe = ASKING_FOR_BFLOAT16[name]()

    run = on_gpu(pascal, recipe, "--set", "engine.precision=bfloat16", gpu=0)

    assert numbers(run) == pytest.approx(numbers(on_cpu(pascal, recipe)), **BFLOAT16)


def test_so_do_a_judge_by_default_and_the_self_test(pascal, tmp_path):
    judge = {"type": "judge", "model": reference("llama"), "question": "Right?", "prompt": "{question}{completion}"}
    # A random judge gives no verdict, so it only evaluates.
    evaluators = {"judged": {"type": "mean-score", "problems": 4, "samples": 1, "sampling": SHORT}}
    phase = {"steps": 1, "rewards": {"luck": "random"}, "evaluate-every": 1, "failed-rewards": "drop"}

    run = pascal.train(rl(rewards={"judge": judge | {"sampling": SHORT}}, phase=phase, evaluators=evaluators))
    doctor = pascal.on_spark("doctor", "--run", tmp_path).succeeded()

    assert 4 in [value for row in run.metrics for key, value in row.items() if key.endswith("judged/dropped")]
    assert "GPU 0, bfloat16: matches the CPU reference" in doctor.out


def test_a_full_mig_slice_is_reported_as_a_lack_of_memory(tmp_path):
    # The context takes what the plan counts on.
    with machine(Gpus(memory_mib=(8192,), context_mib=8000, values=False, mig=True), tmp_path) as full:
        outcome = full.execute("generate", real_size("qwen3-0.6b"), "1+2=")

    assert outcome.code == 4, outcome.err
    assert "Cannot continue: the GPU is out of memory (" in outcome.err
    assert "INTERNAL ASSERT" not in outcome.err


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
