"""Every phase type, sampler and way to hold weights trains on a GPU as it does on the CPU."""

import shutil

import pytest

from gpu import image_models
from gpu.comparison import (
    GPU,
    assert_consistent_in_bfloat16,
    assert_near_in_bfloat16,
    assert_same_training,
    completions,
    on_cpu,
    on_gpu,
)
from gpu.emulator.gpus import REAL
from gpu.machine import Machine
from gpu.models import padded, reference
from gpu.recipes import (
    FILTERS,
    KL,
    LORA,
    OPTIMIZER,
    QLORA,
    SHORT,
    dataset,
    distillation,
    episodes,
    images,
    reward_model,
    rl,
    supervised,
)
from support.cli import ROOT

pytestmark = pytest.mark.real_gpu

PICTURES = {"type": "image-folder", "path": ROOT / "recipes/data/subject"}
LABELLED = [{"prompt": f"{n}+1=", "completion": str(n + n % 2), "label": n % 2 == 1} for n in range(12)]
DROPOUT = {"adapter": {"type": "lora", "dropout": 0.25}}
SAVED = {"adapter": {"type": "lora", "layers": [0], "modules-to-save": ["embed_tokens", "lm_head", "norm"]}}
LABELS = ["yes", "no", "dog", "the", "12"]


def clip():
    return {"clip": {"type": "clip", "model": image_models.clip()}}


PHASE_TYPES = {
    "sft": lambda: supervised("sft"),
    "pairs": lambda: supervised("dpo"),
    "labelled": lambda: supervised("verifier", task={"path": dataset(LABELLED), "held-out": 0}),
    "rl": rl,
}
SAMPLERS = {
    "plain": lambda: rl(sampler=FILTERS, phase=KL | {"mini-batches": 2}),
    "best-of-n": lambda: rl("raft", sampler={"type": "best-of-n", "n": 2}),
    "majority-vote": lambda: rl("raft", sampler={"type": "majority-vote", "n": 2}),
    "fk-steering": lambda: rl("raft", sampler={"type": "fk-steering", "every": 2}),
    "vas": lambda: rl("raft", sampler={"type": "vas", "candidates": 3, "beta": 1}),
    "early-rejection": lambda: rl("raft", sampler={"type": "early-rejection", "after": 2, "expansions": 2}),
    "labels": lambda: rl(sampler={"type": "labels", "labels": LABELS[:3]}),
    "label-beams": lambda: rl(sampler={"type": "label-beams", "labels": LABELS}, model="gpt2"),
    "adaptive-compute": lambda: rl("raft", sampler={"type": "adaptive-compute", "n": 2}),
    "self-evaluation-examples": lambda: rl("adaptive-compute"),
    "econ-prover": lambda: rl(sampler={"type": "econ-prover", "prefixes": ["1", "2"], "settings": {"max-tokens": 6}}),
    "sde": lambda: images("sd3", phase={"sampler": {"type": "sde", "steps": 3}}, policy=LORA),
    "granular": lambda: images("sd3", "g2rpo", phase={"sampler": {"steps": 4, "branches": 1}}),
    "noise-tree": lambda: images("sd3", "tree-rpo", phase={"sampler": {"steps": 3, "depth": 1}}),
    "branching": lambda: images("ddpm", "b2-diffurl", phase={"epochs": 1}),
    "editing": lambda: images("sd1", "instruct-video", phase={"allocator": 1}, task=PICTURES, rewards=clip()),
    "with-reference": lambda: images("sd1", "rpo", task=PICTURES),
    "svdd": lambda: images("ddpm", "raft", phase={"sampler": {"type": "svdd", "steps": 3, "candidates": 2}}),
    "dts": lambda: images("ddpm", "raft", phase={"sampler": {"type": "dts", "steps": 3, "rollouts": 4}}),
    "reno": lambda: images("sd1", "raft", phase={"sampler": {"type": "reno", "iterations": 2}}, rewards=clip()),
}
VARIATIONS = {
    "LoRA with a KL reference": lambda: rl(policy=LORA, phase=KL),
    "QLoRA with offloaded activations": lambda: rl(policy=QLORA, engine={"offload": "activations"}),
    "QLoRA in FP4 with split groups": lambda: rl(
        policy=QLORA | {"quantization": "fp4"}, phase={"mini-batches": 3, "split-groups": True}
    ),
    "QLoRA with an offloaded base": lambda: supervised("dpo", model="gemma3", policy=QLORA, engine={"offload": "base"}),
    "KTO": lambda: supervised("kto", phase={"objective": {"kl-batch-size": 3}}, task={"path": dataset(LABELLED), "held-out": 0}),
    "distillation from a teacher of another family": lambda: distillation("mistral", "gemma2"),
    "distillation from a teacher with more padding": lambda: distillation("mistral", padded("gemma2")),
    "distillation from a teacher with less padding": lambda: distillation(padded("mistral"), "gemma2", beta=0.5),
    "a mixed reference": lambda: rl(phase=KL | {"reference": {"type": "periodic", "every-steps": 1, "mixup-alpha": 0.5}}),
    "distillation into an adapter": lambda: distillation("gemma2", "mistral", policy=LORA, beta=0.5),
    "optimizer state on the host": lambda: rl(engine={"gradient-transport": "bfloat16"}),
    "weight decay": lambda: supervised("sft", phase={"optimizer": OPTIMIZER | {"weight-decay": 10}}),
    "LoRA with dropout": lambda: supervised("sft", policy=DROPOUT),
    "LoRA with dropout on Gemma 3": lambda: supervised("dpo", model="gemma3", policy=DROPOUT),
    "LoRA with a trained head and embeddings": lambda: rl(policy=SAVED, phase=KL),
    "soft prefixes": lambda: rl(
        "ppo", policy=SAVED, sampler={"type": "econ-prover", "prefixes": ["1", "2"], "soft": True, "settings": {"max-tokens": 6}}
    ),
    "frozen layers": lambda: supervised(
        "sft", policy={"frozen": ["embed_tokens", "layers.0.mlp"]}, phase={"optimizer": OPTIMIZER | {"weight-decay": 10}}
    ),
    "no gradient checkpointing": lambda: rl(engine={"gradient-checkpointing": False}),
    "PPO with a reward model": lambda: rl("ppo", rewards={"model": reward_model("llama-classifier")}),
    "PPO with LoRA and an encoder's reward": lambda: rl(
        "ppo", model="gpt2", policy=LORA, rewards={"model": reward_model("bert")}
    ),
    "episodes": lambda: episodes(model="qwen3-yarn"),
    "episodes with linear attention": lambda: episodes(model="qwen3.5"),
    "an image classifier's reward": lambda: images(
        "ddpm", rewards={"resnet": {"type": "image-classifier", "model": image_models.resnet(), "labels": ["1"]}}
    ),
    "CLIP's reward": lambda: images("sd1", rewards=clip()),
}
IN_BFLOAT16 = {
    "full fine-tuning": rl,
    "distillation": lambda: distillation("mistral", "olmo2", beta=0),
    "LoRA with a KL reference": VARIATIONS["LoRA with a KL reference"],
    "episodes with a sliding window": lambda: episodes(model="mistral-window"),
}


def registered(machine: Machine, axis: str) -> set[str]:
    waggle = machine.jvm.org.waggle
    plugins = machine.waggle.array(
        waggle.common.spi.Plugin, [waggle.executor.BuiltinPlugin(), waggle.driver.train.phase.PhasePlugin()]
    )
    return set(waggle.common.spi.ComponentRegistry.of(plugins).components(machine.jvm.java.lang.Class.forName(axis)))


def weights(run):
    return (max(run.glob("checkpoints/step-*")) / "policy/model.safetensors").read_bytes()


@pytest.mark.slice
def test_every_phase_type_and_sampler_has_a_case(computing):
    assert registered(computing, "org.waggle.common.recipe.PhaseRecipe") == set(PHASE_TYPES)
    assert registered(computing, "org.waggle.common.spi.Sampler") == set(SAMPLERS)


@pytest.mark.slice
@pytest.mark.parametrize("name", PHASE_TYPES)
def test_a_phase_type_trains_as_on_the_cpu(computing, name):
    run = assert_same_training(computing, PHASE_TYPES[name]())

    assert f"type: {name}\n" in (run.folder / "recipe.yaml").read_text()


@pytest.mark.parametrize("name", SAMPLERS)
def test_a_sampler_draws_as_on_the_cpu(computing, name):
    recipe = SAMPLERS[name]()
    recipe["phases"][0]["steps"] = 1

    run = assert_same_training(computing, recipe)

    assert f"type: {name}\n" in (run.folder / "recipe.yaml").read_text()


@pytest.mark.parametrize(
    "name",
    [pytest.param(name, marks=[pytest.mark.slice] * name.startswith(("LoRA", "QLoRA", "PPO with a"))) for name in VARIATIONS],
)
def test_a_variation_trains_as_on_the_cpu(computing, name):
    assert_same_training(computing, VARIATIONS[name]())


@pytest.mark.parametrize("name", IN_BFLOAT16)
def test_decoding_agrees_with_training_in_bfloat16(computing, name):
    assert_consistent_in_bfloat16(computing, IN_BFLOAT16[name]())


@pytest.mark.slice
@pytest.mark.parametrize(("policy", "offload"), [({}, "none"), (LORA, "base")], ids=["full", "offloaded"])
def test_supervised_training_in_bfloat16_is_near_the_cpu(computing, policy, offload):
    assert_near_in_bfloat16(computing, supervised("sft", policy=policy, engine={"offload": offload}))


def test_a_local_judge_writes_what_it_does_on_the_cpu(computing):
    # A random judge gives no verdict, so nothing is trained. The rollouts record what it wrote as the failure.
    judge = {"type": "judge", "model": reference("olmo2"), "question": "Right?", "prompt": "{question}{completion}"}
    judge |= {"precision": "float32", "sampling": SHORT | {"temperature": 0}}
    recipe = rl(
        rewards={"judge": judge}, sampler={"settings": SHORT | {"top-k": 3}}, phase={"failed-rewards": "drop", "steps": 1}
    )

    actual, expected = computing.train(recipe, gpu=GPU), on_cpu(computing, recipe)

    # The policy has one KV cache on the GPU, and the others are the judge's.
    assert REAL or sum(call.launches > 0 for call in actual.outcome.counts.of("empty_cache").calls) > 1
    assert completions(actual, "extra") == completions(expected, "extra")
    assert len({str(row["extra"]) for row in completions(expected, "extra")}) > 1


def test_a_resumed_run_has_the_same_weights(computing):
    run = on_gpu(computing, supervised("sft", checkpoints={"every": 1, "keep-last": 2})).folder
    expected = weights(run)
    shutil.rmtree(run / "checkpoints/step-000002")

    computing.on_spark("train", "--resume", run, gpu=GPU).on_gpu()

    assert weights(run) == expected
