"""A model that exceeds one small GPU trains on two executors with two each, without a setting that divides it."""

from collections.abc import Iterator
from contextlib import contextmanager
from importlib.metadata import version
from pathlib import Path

import pytest

from gpu.cache import cached
from gpu.emulator.gpus import Gpus
from gpu.machine import Machine, cluster
from gpu.recipes import ENGINE, KL, distillation, rl
from gpu.test_gpu_executors import REWARD
from support.cli import ROOT, Row, SharedJvm, from_jsonl

# The model has 42 MiB in float32. So has its gradient, and so has a reference, a reward model or a teacher.
GPU_MIB = 120
SMALL_GPU = Gpus(memory_mib=(GPU_MIB,), tf32=False)
SIZES = {"hidden_size": 256, "intermediate_size": 768, "num_hidden_layers": 12, "num_attention_heads": 4}
RESOURCE = 4
# With its usual workspaces, cuBLAS alone would fill half of such a GPU.
SMALL_WORKSPACES = {"spark.executorEnv.CUBLAS_WORKSPACE_CONFIG": ":16:8"}


def model(seed: int, auto_class: str = "AutoModelForCausalLM") -> Path:
    def make(out: Path) -> None:
        import torch
        import transformers

        from architectures.vocabularies import chatml

        tokenizer = chatml()
        special = {"eos_token_id": tokenizer.eos_token_id, "pad_token_id": tokenizer.pad_token_id}
        config = transformers.LlamaConfig(vocab_size=len(tokenizer), max_position_embeddings=64, num_labels=1, **special, **SIZES)
        torch.manual_seed(seed)
        getattr(transformers, auto_class).from_config(config).save_pretrained(out)
        tokenizer.save_pretrained(out)

    return cached("too-large", [version("transformers"), str([seed, auto_class]), Path(__file__)], make)


def with_defaults(recipe: Row) -> Row:
    """Leaves the lanes to Waggle. Short micro-batches give each lane several."""
    engine = {key: value for key, value in ENGINE.items() if not key.endswith(("lanes", "shards"))}
    recipe["models"]["policy"]["prompts"] = "plain"
    return recipe | {
        "engine": engine | {"micro-batch-tokens": 16, "shards": 16, "state-replicas": 1},
        "checkpoints": {"every": 1},
    }


@pytest.fixture(scope="module")
def executors(driver: SharedJvm, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    with cluster(driver, 2, 2, tmp_path_factory.mktemp("small"), SMALL_WORKSPACES, gpus=SMALL_GPU) as started:
        yield started


@contextmanager
def mock_vllm(driver: SharedJvm, folder: Path) -> Iterator[str]:
    """Starts the Java tests' server in the driver's JVM, and yields its URL."""
    java = driver.jvm.java
    classes = java.io.File(str(ROOT / "integration-tests/target/test-classes")).toURI().toURL()
    server = java.net.URLClassLoader(driver.array(java.net.URL, [classes])).loadClass("org.waggle.integration.MockVllm")
    nothing = driver.array(java.lang.Object, [])
    constructor = next(each for each in server.getDeclaredConstructors() if each.getParameterCount() == 1)
    url, close = (server.getDeclaredMethod(name, driver.array(java.lang.Class, [])) for name in ("url", "close"))
    for member in (constructor, url, close):
        member.setAccessible(True)
    started = constructor.newInstance(driver.array(java.lang.Object, [java.io.File(str(folder)).toPath()]))
    try:
        yield url.invoke(started, nothing)
    finally:
        close.invoke(started, nothing)


def assert_divided(executors: Machine, folder: Path, text: str) -> None:
    recipe = (folder / "recipe.yaml").read_text()
    assert all(f"\n  {key}\n" in recipe for key in ("lanes: 2", "gpus-per-lane: 2", "rollout-lanes: 4"))
    assert "each lane divides policy among 2 GPUs" in text
    assert all(row["grad_norm"] > 0 for row in from_jsonl((folder / "metrics.jsonl").read_text()) if row["step"] > 0)
    assert sum(counts.of("backward_pass").gpus == {(0,), (1,)} for counts in executors.log.by_process().values()) >= 2


METHODS = {
    "ppo": lambda: rl(
        "ppo",
        model=model(0),
        phase={"epochs": 1, "mini-batches": 1},
        rewards={"model": {"type": "model", "model": model(1, "AutoModelForSequenceClassification")}},
    ),
    "distillation": lambda: distillation(model(0), model(2)),
}


@pytest.mark.parametrize("method", METHODS)
def test_a_method_with_a_second_model_trains(executors, method):
    run = executors.train(with_defaults(METHODS[method]()))

    assert_divided(executors, run.folder, run.outcome.out + run.outcome.err)


def test_a_divided_model_trains_on_rollouts_from_vllm_and_publishes_its_whole_weights(executors, driver):
    with mock_vllm(driver, model(0)) as url:
        run = executors.train(with_defaults(rl(model=model(0), phase=KL, rollouts={"type": "vllm", "urls": [url]})))

    assert "each lane divides policy among 2 GPUs" in run.outcome.out + run.outcome.err
    steps = [row for row in run.metrics if row["step"] > 0]
    assert [row["grad_norm"] > 0 for row in steps] == [True, True]
    # The server samples the second step from the first one's weights, and so must agree with the parts about them.
    assert steps[1]["sampling/logp_difference/max"] < 1e-3


def test_on_one_gpu_per_lane_the_run_is_refused_with_the_remedy(executors):
    with pytest.raises(AssertionError, match=rf"exit code {RESOURCE}[\s\S]*divide the model among more GPUs"):
        executors.train(with_defaults(rl(model=model(0), phase=KL)), "--set=engine.gpus-per-lane=1")


def test_grpo_with_a_reference_survives_a_killed_executor_and_its_export_answers_alike_in_transformers(executors, tmp_path):
    import torch
    import transformers

    (tmp_path / "reward.py").write_text(REWARD.format(folder=str(tmp_path)))
    reward = {"type": "python", "file": str(tmp_path / "reward.py"), "function": "digits"}
    undisturbed = executors.train(with_defaults(rl(model=model(0), phase=KL, rewards={"digits": reward})))
    (tmp_path / "armed").touch()

    outcome = executors.on_spark("train", undisturbed.folder.with_suffix(".yaml"), "--run", tmp_path / "run").succeeded()

    assert (tmp_path / "killed").exists()
    assert_divided(executors, tmp_path / "run", outcome.out + outcome.err)
    assert "memory may run out: the run needs up to" not in outcome.out + outcome.err
    assert undisturbed._replace(folder=tmp_path / "run").weights == undisturbed.weights

    executors.execute("export", tmp_path / "run", "--out", tmp_path / "export").succeeded()
    exported = transformers.AutoModelForCausalLM.from_pretrained(tmp_path / "export", dtype=torch.float32)
    ids = exported.generate(torch.tensor([[20, 21, 22]]), max_new_tokens=8, do_sample=False)[0]
    expected = exported(ids[None]).logits[0, :-1].log_softmax(-1).gather(1, ids[1:, None]).flatten().tolist()

    def logp(folder: Path) -> list[float]:
        scored = executors.execute("logprobs", "--model", folder, "--gpu", "none", rows=[{"ids": ids.tolist()}])
        return from_jsonl(scored.succeeded().out)[0]["logp"]

    assert logp(tmp_path / "run") == pytest.approx(expected, abs=1e-4)
    assert logp(model(0)) != pytest.approx(expected, abs=1e-2)
