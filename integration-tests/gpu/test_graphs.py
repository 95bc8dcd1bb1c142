"""With the CUDA graph extension, replayed steps compute what eager ones do."""

import pytest

from architectures.catalog import DECODERS, MODELS
from gpu.comparison import GPU, assert_consistent_in_bfloat16, assert_same_training
from gpu.emulator.gpus import REAL
from gpu.models import reference
from gpu.recipes import FILTERS, KL, LORA, QLORA, episodes, reward_model, rl

pytestmark = pytest.mark.real_gpu

LONGER = {"settings": {"max-tokens": 12}}
IN_FLOAT32 = {
    "LoRA with a KL reference and filters": lambda: rl(
        policy=LORA, phase=KL, sampler={"settings": FILTERS["settings"] | {"max-tokens": 8}}
    ),
    "QLoRA": lambda: rl(policy=QLORA, sampler=LONGER),
    "PPO with a reward model": lambda: rl("ppo", rewards={"model": reward_model("llama-classifier")}, sampler=LONGER),
    "episodes": lambda: episodes(model="qwen3-yarn"),
    "recurrent state": lambda: rl(model="qwen3.5", sampler=LONGER),
}
IN_BFLOAT16 = {
    "full attention": lambda: rl(model="qwen3-yarn", policy=LORA, sampler=LONGER),
    "a sliding window": lambda: rl(model="mistral-window", sampler=LONGER),
    "episodes": lambda: episodes(model="mistral-window"),
}


def replays(run):
    return len(run.outcome.counts.of("replay_step").calls)


@pytest.mark.parametrize("name", IN_FLOAT32)
def test_a_run_with_graphs_trains_as_on_the_cpu(capturing, name):
    assert replays(assert_same_training(capturing, IN_FLOAT32[name]())) > 0 or REAL


@pytest.mark.parametrize("name", IN_BFLOAT16)
def test_flash_attention_in_a_graph_agrees_with_training(capturing, name):
    assert replays(assert_consistent_in_bfloat16(capturing, IN_BFLOAT16[name]())) > 0 or REAL


@pytest.mark.parametrize("name", {MODELS[name].model_type: name for name in reversed(list(DECODERS))}.values())
def test_every_family_generates_the_same_text_with_and_without_graphs(capturing, computing, name):
    options = ["--gpu", GPU, "--precision", "bfloat16", "--max-tokens", 8, "--temperature", 1]

    replayed, eager = (each.execute("generate", reference(name), "1+2=", *options).succeeded() for each in (capturing, computing))

    assert REAL or {call.launches for call in replayed.counts.of("replay_step").calls} == {1}
    assert replayed.out == eager.out
