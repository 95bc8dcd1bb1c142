"""Whatever the memory plan accepts, runs: three steps at real size, without values, on a GPU of the planned size."""

import random
import re
from functools import cache

import pytest

from gpu import plans
from gpu.machine import machine
from gpu.models import SHAPES
from gpu.plans import GIB, STEPS, Case
from gpu.workload import Setup
from support.cli import ROOT

MICRO_BATCH_TOKENS = 8192
RESOURCE = 4
# Stands in for the Hub's client: hf download --revision main --cache-dir CACHE -- acme/large FILES
_PYTHON = """#!/bin/sh
PATH=/usr/bin:/bin
cache="$5/models--acme--large"
mkdir -p "$cache/refs" "$cache/snapshots/{commit}"
printf %s {commit} > "$cache/refs/main"
shift 5
for file; do
  echo "$file" >> "{requested}"
  if [ -f "{model}/$file" ]; then ln -sf "{model}/$file" "$cache/snapshots/{commit}/"; fi
done
"""


def random_case(seed: int) -> Case:
    """Returns a run whose step nearly fills a micro-batch, and whose prompts have the planned length."""
    draw = random.Random(seed)
    training = draw.choice(["full", "lora", "lora", "qlora"])
    # Loading weights takes most of a case's time, so small models are drawn more often. Larger ones are not trained in
    # full, because their optimizer state would take more than 10 GB of host memory.
    is_small = training == "full" or draw.random() < 0.6
    shape = draw.choice(["gpt2", "smollm2-135m"] if is_small else [*["qwen2.5-0.5b", "qwen3-0.6b"] * 2, "gemma3-1b"])
    context = SHAPES[shape].get("max_position_embeddings", 1024)
    prompt = draw.choice([tokens for tokens in (900, 1900, 3900) if tokens < context])
    max_tokens = min(draw.choice([2, 2, 256, 1024, 2048]), context - prompt)
    group = draw.choice([4, 8, 16])
    return Case(
        shape,
        training,
        gib=draw.choice([3, 4, 6] if is_small else [4, 6, 8, 11, 16]),
        prompt_tokens=prompt,
        max_tokens=max_tokens,
        problems=MICRO_BATCH_TOKENS // (prompt + group * (max_tokens if max_tokens <= 16 else 1)),
        group=group,
        reference=draw.choice(["none", "none", "initial", "initial" if training == "full" else "base"]),
        reward_model=draw.choice(["", "", "smollm2-135m"]),
    )


RANDOM = [random_case(seed) for seed in range(40)]


@cache
def attempt(sized, seed: int) -> plans.Attempt:
    return plans.train(sized, RANDOM[seed])


@pytest.mark.parametrize(
    "seed", [pytest.param(seed, id=f"{seed}-{case}", marks=[pytest.mark.slice] * (seed < 2)) for seed, case in enumerate(RANDOM)]
)
def test_a_random_plan_runs_unless_it_is_reported_before_the_first_step(sized, seed):
    case, run = RANDOM[seed], attempt(sized, seed)

    if run.is_accepted:
        run.assert_ran_within_plan()
        print(f"\n{case}: {run.peak_bytes / GIB:.2f} of {run.planned_bytes / GIB:.2f} GiB, {run.engine('slots')} slots")
        assert run.metrics[0]["num_tokens"] >= case.problems * case.group * (case.prompt_tokens - 3)
        assert run.metrics[0]["completions/min_length"] == (case.max_tokens if case.max_tokens <= 16 else 1)
    else:
        before_steps = run.text.partition("step 1/")[0]
        assert re.search("(Cannot run|memory may run out).*use a GPU with more memory", before_steps), run.text


def test_most_random_plans_are_accepted_and_fill_their_memory(sized):
    accepted = [run for seed in range(len(RANDOM)) if (run := attempt(sized, seed)).is_accepted]

    assert len(accepted) >= 0.75 * len(RANDOM)
    assert sum(run.peak_bytes >= run.planned_bytes / 2 for run in accepted) >= len(accepted) / 2


@pytest.mark.slice
def test_a_reward_model_does_not_keep_the_freed_kv_cache_from_being_reused(sized):
    run = plans.train(sized, Case("qwen3-0.6b", "lora", 22, 64, 1024, problems=16, reward_model="qwen3-0.6b"))

    run.assert_ran_within_plan()
    assert run.peak_bytes > 14 * GIB


@pytest.mark.slice
def test_cuda_graphs_stay_within_the_plan_and_survive_running_out_of_memory(tmp_path):
    case = Case("qwen3-0.6b", "lora", 6, 16, 4, problems=32, thin=True)
    crowded = Case("qwen3-0.6b", "lora", 3, 16, 4, problems=160, settings={"engine.slots": 1280}, thin=True)
    with machine(plans.gpus(graphs=True), tmp_path) as capturing:
        run = plans.train(capturing, case)
        failed = plans.train(capturing, crowded)
        again = plans.train(capturing, case)

    run.assert_ran_within_plan()
    assert run.engine("slots") == 256
    reserved = [call.reserved_bytes for call in run.outcome.counts.of("replay_step").calls]
    # Of four tokens, the first is not fed, and the second is decoded without a graph.
    assert len(reserved) == 2 * (STEPS + 1)
    assert reserved[-1] == reserved[3] <= run.planned_bytes
    assert "the GPU is out of memory" in failed.text
    again.assert_ran_within_plan()


def test_full_fine_tuning_that_cannot_fit_is_refused_before_anything_is_loaded(sized):
    run = plans.train(sized, Case("qwen3-8b", "full", 44, 1024, 512, problems=32))

    assert run.outcome.code == RESOURCE
    assert "its weights and gradients need 45.8 GiB of GPU memory, the GPU has 44.0 (train a LoRA adapter" in run.text
    assert not run.outcome.counts.calls


def test_a_hub_model_that_cannot_fit_is_refused_before_its_weights_are_requested(sized, tmp_path):
    case = Case("qwen3-8b", "full", 44, 1024, 512, problems=32, settings={"models.policy.path": "acme/large"})
    (tmp_path / "python3").write_text(_PYTHON.format(model=case.model(), requested=tmp_path / "requested", commit="a" * 40))
    (tmp_path / "python3").chmod(0o755)
    variables = sized.jvm.java.util.HashMap()
    variables.update({"PATH": str(tmp_path), "HF_HOME": str(tmp_path)})
    environment = sized.jvm.org.waggle.common.storage.UserEnvironment
    environment.use(variables, "")
    try:
        run = plans.train(sized, case)
    finally:
        environment.use(sized.jvm.java.lang.System.getenv(), "")

    assert run.outcome.code == RESOURCE
    assert "its weights and gradients need 45.8 GiB of GPU memory, the GPU has 44.0 (train a LoRA adapter" in run.text
    assert not [file for file in (tmp_path / "requested").read_text().split() if file.endswith(".safetensors")]


def manual_cells() -> list:
    """Returns the settings in the manual's table up to 8B, which GpuFitTest compares with the planner's choices."""
    cells = []
    manual = (ROOT / "docs/deploy/gpu.md").read_text()
    for model, training, rest in re.findall(r"(?m)^\| (Qwen3-(?:0\.6|8)B) \| (Full|LoRA|QLoRA) \| (.*)", manual):
        for gib, cell in zip((22, 44, 79), rest.split(" | "), strict=False):
            if found := re.match(r"(\d+) slots(?: in (\d+) MiB)?(?:, (\d+) tokens)?(?:, `(\w+)`)?;", cell):
                setup = Setup(
                    model.lower(),
                    lora=0 if training == "Full" else 16,
                    quantization="nf4" if training == "QLoRA" else "none",
                    offload=found[4] or "none",
                    micro_batch_tokens=int(found[3] or MICRO_BATCH_TOKENS),
                    gpu=plans.gpu_of(gib),
                )
                cells.append(pytest.param(setup, int(found[1]), int(found[2] or 0), gib, id=f"{model}-{training}-{gib}g"))
    assert len(cells) >= 10
    return cells


@pytest.mark.parametrize(("setup", "slots", "cache_mib", "gib"), manual_cells())
def test_the_manuals_settings_fit_their_gpu(sized, setup, slots, cache_mib, gib):
    """Makes the engine's calls of three steps, because a whole run of these takes minutes or 100 GB of host memory."""
    completions = max(1, (setup.micro_batch_tokens - 1024) // 512)
    with setup.open(sized) as workload:
        for _ in range(STEPS):
            rollout = workload.rollout(slots, 1024, 1536, cache_mib)
            workload.training([(1024, [512] * completions)])

    assert rollout.peak_bytes > gib * GIB / 2


def test_the_manuals_small_model_trains_with_its_state_on_the_gpu(sized):
    run = plans.train(sized, Case("qwen3-0.6b", "full", 79, 1024, 512, problems=8, group=32))

    run.assert_ran_within_plan()
    assert run.engine("slots") == 256
    assert run.outcome.counts.of("update").calls
