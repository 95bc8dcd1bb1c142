"""Counts what a step asks of a GPU, beside transformers with PEFT. These are not times. `pytest -s` prints the figures.

Both train the shapes of real models with rank-16 LoRA on all linear layers, in bfloat16 and with gradient checkpointing.
"""

import os
import subprocess
from importlib.metadata import version
from pathlib import Path

import pytest

from gpu.cache import cached
from gpu.emulator import build
from gpu.emulator.gpus import Gpus
from gpu.emulator.log import Counts, Log
from gpu.models import real_size
from gpu.recipes import dataset

ROWS, PROMPT, COMPLETION = 8, 500, 500
ALTERNATING_REWARD = "def reward(completions, **kwargs):\n    return [float(i % 2) for i in range(len(completions))]\n"


def peer_step(shape, method):
    """Returns the counts of transformers, which are cached because they depend on none of Waggle's code."""
    script = Path(__file__).with_name("peer.py")
    gpus = Gpus(memory_mib=(81920,), values=False)
    arguments = [str(value) for value in (real_size(shape), method, ROWS, PROMPT, COMPLETION)]

    def make(out):
        subprocess.run([build.python(), script, *arguments], env=os.environ | gpus.environment(out), check=True)

    libraries = [version("transformers"), version("peft"), build.site().name]
    folder = cached(f"peer-{shape}-{method}", [script, repr(gpus), *arguments, *libraries], make)
    return Counts(Log(folder).take().of("(Java)").calls[-1:], [])


def train(machine, model, column, tokens, phase, **sections):
    rows = dataset([{column: chr(65 + n) + "~" * (tokens - 1)} for n in range(3 * ROWS)])
    recipe = {
        "models": {"policy": {"path": model, "prompts": "plain", "adapter": "lora"}},
        "task": {"path": rows, "held-out": 0},
        "evaluators": {},
        "phases": [phase],
    }
    return machine.train(recipe | sections).outcome.counts


def sample_and_update(machine, model, prompt, completion):
    (machine.folder / "alternating.py").write_text(ALTERNATING_REWARD)
    phase = {"type": "grpo", "steps": 1, "problems": 1, "allocator": ROWS, "sampler": {"settings": {"max-tokens": completion}}}
    return train(machine, model, "prompt", prompt, phase, rewards={"r": {"type": "trl", "file": "alternating.py"}})


def starts_of_passes(counts):
    return [index for index, call in enumerate(counts.calls) if call.method == "forward_pass"]


def sft_step(machine, model):
    counts = train(machine, model, "text", PROMPT + COMPLETION, {"type": "sft", "batch-size": ROWS, "steps": 3})
    _, second, third = starts_of_passes(counts)
    return Counts(counts.calls[second:third], [])


def ratios(name, ours, theirs):
    found = {}
    for what in ("launches", "traffic_bytes", "peak_bytes"):
        found[what] = getattr(ours, what) / getattr(theirs, what)
        print(f"{name} {what}: {getattr(ours, what):,} against {getattr(theirs, what):,}, {found[what]:.2f} times")
    print(ours.table())
    return found


@pytest.mark.parametrize("shape", [pytest.param("qwen3-0.6b", marks=pytest.mark.slice), "gemma3-1b"])
def test_an_sft_step_does_less_work_than_transformers_in_half_the_memory(counting, shape):
    step = sft_step(counting, real_size(shape))
    found = ratios(f"SFT of {shape}", step, peer_step(shape, "sft"))
    assert found["launches"] <= 0.7
    assert found["traffic_bytes"] <= 0.7
    assert found["peak_bytes"] <= 0.5
    assert [call.waits for call in step.of("backward_pass").calls] == [0]


def test_layers_that_are_not_standard_train_qwen3_in_at_most_a_tenth_more_work(counting):
    # Without experts, Qwen3-MoE is Qwen3.
    other = real_size("qwen3-0.6b", model_type="qwen3_moe", num_experts=0)
    found = ratios("SFT of Qwen3-MoE without experts", sft_step(counting, other), sft_step(counting, real_size("qwen3-0.6b")))
    assert max(found.values()) <= 1.1


def test_a_grpo_update_moves_fewer_bytes_because_its_prompt_is_computed_once(counting):
    counts = sample_and_update(counting, real_size("qwen3-0.6b"), PROMPT, COMPLETION)
    assert len(counts.of("step").calls) == COMPLETION
    (first,) = starts_of_passes(counts)
    found = ratios("GRPO", Counts(counts.calls[first:], []), peer_step("qwen3-0.6b", "grpo"))
    assert found["traffic_bytes"] <= 0.7


@pytest.mark.slice
def test_a_decoding_step_launches_few_kernels_for_each_layer(counting):
    def launches(layers):
        model = real_size("qwen3-0.6b", num_hidden_layers=layers)
        return sample_and_update(counting, model, 16, 4).of("step").calls[-1].launches

    per_layer = (launches(3) - launches(1)) / 2
    print(f"Decoding: {per_layer} launches per layer")
    assert per_layer <= 39
