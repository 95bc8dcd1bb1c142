"""A lane that divides its models among several GPUs trains what one GPU would, however its threads are delayed."""

import base64
import re
import shutil
from collections.abc import Iterator

import numpy as np
import pytest
from safetensors.numpy import load

from gpu.comparison import FLOAT32, numbers
from gpu.emulator.gpus import Gpus
from gpu.machine import Machine, Trained, machine
from gpu.models import reference
from gpu.recipes import KL, LORA, QLORA, SHORT, WIDE, dataset, distillation, images, reward_model, rl, supervised
from gpu.test_families import FAMILIES, WRITERS
from support.cli import Row
from support.vision_models import COLORS, QUESTION, png, save_vision_model

DEEP: Row = WIDE | {"hidden-size": 32, "intermediate-size": 64, "layers": 8, "tied-embeddings": False}
# Nearly every sequence is a micro-batch, and shards end within parts.
ENGINE: Row = {"micro-batch-tokens": 12, "shards": 5, "slots": 8}


@pytest.fixture(scope="module")
def eight(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    gpus = Gpus(memory_mib=(23028,) * 8, tf32=False, delay_ms=2)
    with machine(gpus, tmp_path_factory.mktemp("eight"), "local[4]") as started:
        yield started


def on(machine: Machine, gpus: int, recipe: Row, **engine: object) -> Trained:
    """Trains with lanes that each span so many GPUs."""
    keys = recipe["engine"] | ENGINE | {"gpus-per-lane": gpus} | engine
    run = machine.train(recipe | {"engine": keys}, gpu="all")
    assert any(row.get("grad_norm", 0) > 0 for row in run.metrics)
    return run


def deep(make, *arguments: object, policy: Row | None = None, **options: object) -> Row:
    return make(*arguments, models={"policy": DEEP | (policy or {})}, **options)


def without_times(run: Trained) -> list[Row]:
    return [{key: value for key, value in row.items() if not re.search("second|time|memory|bytes", key)} for row in run.metrics]


@pytest.mark.parametrize("precision", [pytest.param("bfloat16", marks=pytest.mark.slice), "float32"])
def test_two_four_and_eight_gpus_train_the_bits_of_one(eight, precision):
    recipe = deep(rl, phase=KL | {"problems": 6, "mini-batches": 2})

    runs = {gpus: on(eight, gpus, recipe, precision=precision) for gpus in (1, 2, 4, 8)}

    for gpus, run in runs.items():
        assert run.outcome.counts.of("backward_pass").gpus == {(gpu,) for gpu in range(gpus)}
        assert len(run.outcome.counts.of("backward_pass").calls) >= 4 * 4 * gpus
        assert run.weights == runs[1].weights
        assert without_times(run) == without_times(runs[1])


def test_a_run_says_how_it_divided_the_model(eight):
    run = on(eight, 4, deep(supervised, "sft"))

    division = "each lane divides policy among 4 GPUs (embeddings, layers 0-1; layers 2-3; layers 4-5; layers 6-7, head)"
    assert division in run.outcome.out + run.outcome.err


def assert_same_weights(divided: Trained, whole: Trained, *, is_tied: bool) -> None:
    """The gradient of tied embeddings is summed in another order, which changes the last bits of Adam's first moment."""
    if not is_tied:
        assert divided.weights == whole.weights
    assert numbers(divided) == pytest.approx(numbers(whole), **FLOAT32)
    for own, expected in zip(divided.weights, whole.weights, strict=True):
        for name, tensor in load(own).items():
            np.testing.assert_allclose(tensor, load(expected)[name], rtol=0, atol=2e-5, err_msg=name)


def sums_on_two_gpus(machine: Machine, name: str) -> bool:
    """Whether the first and the last part, or all layers as in DeBERTa, add to the gradient of one weight."""
    folder = machine.jvm.org.waggle.executor.model.ModelSource.resolve(
        machine.jvm.org.waggle.common.storage.Storage(machine.jvm.org.apache.hadoop.conf.Configuration()), str(reference(name))
    )
    return folder.folder().spec().shape().tiedEmbeddings() or name.startswith("deberta")


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.slice] * (name == "gemma4")) for name in FAMILIES])
def test_every_family_trains_all_weights_as_on_one_gpu(eight, name):
    recipe = supervised("sft" if name in WRITERS else "reward-model", model=name, phase={"steps": 1})

    assert_same_weights(on(eight, 4, recipe), on(eight, 1, recipe), is_tied=sums_on_two_gpus(eight, name))


@pytest.mark.parametrize("name", WRITERS)
def test_every_family_trains_an_adapter_on_a_divided_base_to_the_same_bits(eight, name):
    recipe = supervised("dpo", model=name, policy=QLORA, phase={"steps": 1, "batch-size": 3})

    divided, whole = (on(eight, gpus, recipe, precision="bfloat16") for gpus in (8, 1))

    assert divided.weights == whole.weights


def test_tied_embeddings_have_the_same_bits_on_any_number_of_gpus_above_one(eight):
    recipe = deep(rl, policy={"tied-embeddings": True})

    runs = [on(eight, gpus, recipe) for gpus in (2, 8, 1)]

    assert runs[0].weights == runs[1].weights
    assert_same_weights(runs[0], runs[2], is_tied=True)


def lora(**keys: object) -> Row:
    return {"adapter": {"type": "lora", **keys}}


DRIFT: Row = {"drift": {"type": "drift", "evaluator": {"type": "mean-score", "problems": 4, "sampling": SHORT}}}
VARIATIONS = {
    "two lanes of four GPUs": lambda: deep(rl, phase=KL, engine={"lanes": 2, "rollout-lanes": 8}),
    "the state on the host": lambda: deep(rl, engine={"lanes": 2, "gradient-transport": "bfloat16"}),
    "no gradient checkpointing": lambda: deep(rl, engine={"gradient-checkpointing": False}),
    "kept graphs with shared keys": lambda: supervised(
        "sft", model="gemma4", policy=LORA, engine={"gradient-checkpointing": False}
    ),
    "offloaded activations": lambda: deep(supervised, "sft", engine={"offload": "activations"}),
    "an offloaded base": lambda: supervised("dpo", model="gemma3", policy=QLORA, engine={"offload": "base"}),
    "frozen layers": lambda: supervised("sft", model="mistral", policy={"frozen": ["embed_tokens", "layers.1.mlp"]}),
    "LoRA with dropout": lambda: supervised("sft", policy=lora(dropout=0.25)),
    "LoRA on one layer": lambda: rl(policy=lora(layers=[1]), phase=KL),
    "LoRA with a trained head and embeddings": lambda: rl(
        model="gemma2", policy=lora(layers=[0], **{"modules-to-save": ["embed_tokens", "lm_head", "norm"]}), phase=KL
    ),
    "PPO with a reward model and a reference": lambda: deep(
        rl, "ppo", phase={"advantage": {"kl-coefficient": 0.1}}, rewards={"model": reward_model("llama-classifier")}
    ),
    "PPO with LoRA and an encoder's reward": lambda: rl(
        "ppo", model="gpt2", policy=LORA, rewards={"model": reward_model("bert")}
    ),
    "a teacher of another family": lambda: distillation("mistral", "gemma2"),
    "an evaluator with the initial model": lambda: rl(model="mistral", evaluators=DRIFT),
    "a correction with several updates": lambda: deep(
        rl, phase={"mini-batches": 3, "correction": {"type": "truncated", "threshold": 2}}
    ),
    "a swarm": lambda: deep(rl, nodes={"ada": {}, "ben": {}}, exchange="share"),
}


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.slice] * ("PPO with a" in name)) for name in VARIATIONS])
def test_a_variation_trains_and_reports_as_on_one_gpu(eight, name):
    divided, whole = (on(eight, gpus, VARIATIONS[name]()) for gpus in (4, 1))

    assert len(divided.outcome.counts.of("backward_pass").gpus) >= 2
    assert without_times(divided) == without_times(whole)
    assert name == "a swarm" or divided.weights == whole.weights


def test_a_judge_generates_with_a_whole_copy_between_the_gradients_of_a_divided_policy(eight):
    judge = {"type": "judge", "model": reference("olmo2"), "question": "Right?", "prompt": "{question}{completion}"}
    # A random judge gives no verdict, so it only evaluates.
    evaluators = {"judged": {"type": "mean-score", "problems": 4, "samples": 1, "sampling": SHORT}}
    phase = {"rewards": {"luck": "random"}, "evaluate-every": 1, "failed-rewards": "drop"}
    recipe = deep(rl, rewards={"judge": judge | {"sampling": SHORT}}, phase=phase, evaluators=evaluators)

    divided = on(eight, 4, recipe)

    assert 4 in [value for row in divided.metrics for key, value in row.items() if key.endswith("judged/dropped")]
    assert divided.weights == on(eight, 1, recipe).weights


def test_a_divided_model_reads_images(eight, tmp_path):
    rows = [{"image": base64.b64encode(png(i)).decode(), "prompt": QUESTION, "answer": color} for i, color in enumerate(COLORS)]
    recipe = rl(
        model=save_vision_model(tmp_path), policy=LORA, phase=KL, task={"path": dataset(rows), "held-out": 0, "max-tokens": 128}
    )

    assert on(eight, 4, recipe).weights == on(eight, 1, recipe).weights


@pytest.mark.parametrize(
    ("gpus", "options", "used"), [("0,1", [], 2), ("0", [], 1), ("all", ["--set=engine.gpus-per-lane=8"], 8)]
)
def test_a_run_resumes_on_another_number_of_gpus_with_the_same_weights(eight, gpus, options, used):
    trained = on(eight, 4, deep(rl, phase=KL, checkpoints={"every": 1, "keep-last": 2}))
    expected = trained.weights
    shutil.rmtree(trained.folder / "checkpoints/step-000002")

    resumed = eight.on_spark("train", "--resume", trained.folder, *options, gpu=gpus).succeeded()

    assert len(resumed.counts.of("backward_pass").gpus) == used
    assert ("engine.gpus-per-lane is 4, but a task can have only" in resumed.out + resumed.err) == (used < 4)
    assert trained.weights == expected


def test_a_diffusion_model_cannot_be_divided(eight):
    with pytest.raises(AssertionError, match=r"exit code 2[\s\S]*only a text model can be divided"):
        on(eight, 2, images("ddpm"))
