"""Each subcommand has a test of its name that compares a GPU with the CPU, unless it is listed as computing nothing."""

import json
import re
import shutil
import sys
from pathlib import Path

import numpy as np
import pytest
from PIL import Image

from gpu import image_models
from gpu.comparison import FLOAT32, GPU, assert_same_training, numbers, on_cpu, on_gpu
from gpu.emulator.gpus import REAL, Gpus
from gpu.emulator.log import Log
from gpu.machine import CPU, Trained
from gpu.models import real_size, reference
from gpu.recipes import LORA, QLORA, SHORT, SUMS, dataset, reward_model, rl, supervised
from support.cli import LAUNCHER, QUICK_START, ROOT, from_jsonl, run
from support.serving import SCRIPT, served

WITHOUT_A_MODEL = {"audit", "install-gpu", "methods", "play", "report", "rollouts", "runs", "swarm-key", "tokenize"}
DEMONSTRATIONS = [{"prompt": f"{n}+1=", "completion": str(n + 1)} for n in range(400)]
PAIRS = [{"prompt": f"{n}+1=", "chosen": str(n + 1), "rejected": f"It is {n}."} for n in range(10)]


def on_both(machine, *arguments, rows=(), spark=True):
    """Returns a command's outputs on the GPU and on the CPU. `{}` in an argument stands for the device."""
    outputs = []
    for device in (GPU, CPU):
        words = [str(argument).replace("{}", str(device)) for argument in arguments]
        if spark:
            outcome = machine.on_spark(*words, gpu=device, rows=rows)
        else:
            machine.select(device)
            outcome = machine.execute(*words, "--gpu", device, rows=rows)
        assert (outcome.succeeded().counts.launches > 0) == (device == GPU and not REAL), f"on {device}"
        outputs.append(outcome.out)
    return outputs


def assert_same_text(actual, expected):
    """Compares outputs whose decimal numbers may differ by rounding, also in the last digit shown."""
    decimal = re.compile(r"-?\d+\.\d+(?:[eE]-?\d+)?")
    assert decimal.sub("#", actual) == decimal.sub("#", expected)
    assert [*map(float, decimal.findall(actual))] == pytest.approx([*map(float, decimal.findall(expected))], abs=1.1e-3)


def saved(folder, recipe):
    (folder / "recipe.yaml").write_text(json.dumps(recipe, default=str))
    return folder / "recipe.yaml"


def only_run(folder):
    (checkpoints,) = folder.rglob("checkpoints")
    return Trained(checkpoints.parent, None)


@pytest.mark.slice
def test_every_subcommand_is_classified(computing):
    names = set(computing.jvm.org.waggle.driver.cli.Main.commandLine().getSubcommands())

    assert {name for name in names if f"test_{name.replace('-', '_')}" not in globals()} == WITHOUT_A_MODEL


@pytest.mark.real_gpu
def test_train(computing):
    """Several phases, with an evaluator, on the default GPU."""
    recipe = rl(evaluators={"luck": {"type": "mean-score", "problems": 2, "samples": 1, "sampling": SHORT}})
    recipe["phases"].insert(0, supervised("sft")["phases"][0])

    assert_same_training(computing, recipe, gpu=0)


def test_serve(tmp_path):
    results = []
    for device in (GPU, CPU):
        log = tmp_path / f"log-{device}"
        with served(f"--gpu={device}", cwd=tmp_path, **Gpus(memory_mib=(4096, 4096)).environment(log)) as url:
            results.append(run(sys.executable, "-c", SCRIPT, cwd=tmp_path, SPARK_REMOTE=url).rpartition("result:")[2])
            assert (Log(log).take().launches > 0) == (device == GPU)

    assert_same_text(*results)


@pytest.mark.real_gpu
def test_scheduled(computing, tmp_path):
    series = {"type": "series", "new-data": {"settle-minutes": 0}, "min-problems": 1}
    evaluators = {"luck": {"type": "mean-score", "problems": 4, "samples": 1, "sampling": SHORT}}
    recipe = saved(tmp_path, supervised("sft", task={"path": dataset(DEMONSTRATIONS)}, scheduled=series, evaluators=evaluators))

    on_both(computing, "scheduled", recipe, "--series", tmp_path / "{}")

    assert numbers(only_run(tmp_path / str(GPU))) == pytest.approx(numbers(only_run(tmp_path / CPU)), **FLOAT32)


@pytest.mark.real_gpu
def test_compare(computing, tmp_path):
    evaluators = {"luck": {"type": "mean-score", "problems": 2, "samples": 1, "sampling": SHORT}}
    arm = {"name": "only", "recipe": str(saved(tmp_path, supervised("sft", evaluators=evaluators))), "set": []}
    arms = {"name": "arms", "seeds": [1], "metric": "luck/mean-score", "columns": [], "arms": [arm]}
    (tmp_path / "arms.yaml").write_text(json.dumps(arms))

    on_both(computing, "compare", tmp_path / "arms.yaml", "--run", tmp_path / "{}")

    assert numbers(only_run(tmp_path / str(GPU))) == pytest.approx(numbers(only_run(tmp_path / CPU)), **FLOAT32)


def test_check(computing, tmp_path):
    recipe = saved(tmp_path, rl(engine={"precision": "bfloat16"}))

    gpu, cpu = (computing.on_spark("check", recipe, gpu=device).succeeded().out for device in (GPU, CPU))

    assert re.search(r"needs up to .* GiB of GPU memory .has 22.5", gpu)
    assert "# precision     bfloat16\n# sampling      not batch-invariant on a GPU" in gpu
    assert "needs up to" not in cpu
    assert "batch-invariant on this hardware" in cpu


@pytest.mark.real_gpu
def test_doctor(computing, tmp_path):
    """The command itself compares the GPU with the CPU."""
    outcome = computing.on_spark("doctor", "--run", tmp_path, gpu=GPU).on_gpu()

    for precision in ("float32", "bfloat16"):
        assert f"GPU {GPU}, {precision}: matches the CPU reference" in outcome.out


@pytest.mark.slice
@pytest.mark.real_gpu
def test_evaluate(computing):
    task = json.dumps({"task": SUMS, "rewards": {"learned": reward_model("llama-classifier")}})
    options = ["--task", task, "--problems", 4, "--samples", 2, "--max-tokens", 4, "--top-k", 3, "--threshold", 0, "--json"]

    assert_same_text(*on_both(computing, "evaluate", reference("llama"), *options))


@pytest.mark.real_gpu
def test_evaluate_plays_episodes(computing):
    environment = json.dumps({"environment": "maze", "episodes": {"max-turns": 2, "max-turn-tokens": 3}})
    options = ["--task", "maze", "--environment", environment, "--reward", json.dumps(reward_model("llama-classifier"))]
    options += ["--problems", 4, "--samples", 2, "--top-k", 3, "--threshold", 0, "--json"]

    assert_same_text(*on_both(computing, "evaluate", reference("qwen3-yarn"), *options))


@pytest.mark.real_gpu
def test_evaluate_reports_the_validation_loss_of_a_run(computing):
    trained = on_cpu(computing, supervised("sft", task={"path": dataset(DEMONSTRATIONS), "held-out": 0.2}, policy=LORA))

    actual, expected = on_both(computing, "evaluate", trained.folder)

    assert "loss" in expected
    assert_same_text(actual, expected)


@pytest.mark.slice
@pytest.mark.parametrize(
    "options",
    [
        ["1+2="],
        ["--chat", "Hello", "--chat", "Who is there?", "--samples", 3, "--temperature", 1, "--top-k", 3],
        ["1+2=", "--quantization", "nf4"],
    ],
    ids=["streamed", "sampled", "quantized"],
)
@pytest.mark.real_gpu
def test_generate(computing, options):
    actual, expected = on_both(computing, "generate", reference("qwen3-yarn"), *options, "--max-tokens", 8, spark=False)

    assert actual == expected
    assert len(actual) > 8


@pytest.mark.parametrize("options", [[], ["--samples", 3, "--temperature", 0.7, "--top-k", 3]], ids=["greedy", "sampled"])
@pytest.mark.real_gpu
def test_generate_applies_the_models_generation_settings(computing, options, tmp_path):
    model = shutil.copytree(reference("qwen3-yarn"), tmp_path / "model")
    command = ["generate", model, "1+2=", *options, "--max-tokens", 8]
    plain, _ = on_both(computing, *command, spark=False)
    settings = {"repetition_penalty": 1.5, "suppress_tokens": [*range(10, 99, 2)], "begin_suppress_tokens": [*range(30)]}
    (model / "generation_config.json").write_text(json.dumps(settings))

    actual, expected = on_both(computing, *command, spark=False)

    assert actual == expected
    assert actual != plain


@pytest.mark.real_gpu
def test_generate_searches_with_a_reward_model(computing):
    search = ["--sampler", "best-of-n", "--reward", json.dumps(reward_model("bert")), "--top-k", 3, "--max-tokens", 4]

    actual, expected = on_both(computing, "generate", reference("gpt2"), "1+2=", *search, spark=False)

    assert actual == expected


@pytest.mark.real_gpu
def test_generate_draws_an_image(computing, tmp_path):
    on_both(
        computing, "generate", image_models.pipeline("sd1"), "a cat", "--max-tokens", 3, "--out", tmp_path / "{}", spark=False
    )

    actual, expected = (np.asarray(Image.open(next((tmp_path / str(device)).glob("*.png"))), int) for device in (GPU, CPU))
    assert expected.std() > 1
    assert np.abs(actual - expected).max() <= 1


@pytest.mark.slice
@pytest.mark.real_gpu
def test_logprobs(computing):
    rows = [{"text": "What is 12 + 34? The answer is 46."}]

    assert_same_text(*on_both(computing, "logprobs", "--model", reference("llama"), rows=rows, spark=False))


@pytest.mark.slice
@pytest.mark.real_gpu
def test_reward(computing):
    rows = [{"prompt": "2+2=", "completion": text} for text in ("4", "The answer is 5.")]

    assert_same_text(*on_both(computing, "reward", json.dumps(reward_model("qwen3-classifier")), rows=rows))


@pytest.mark.real_gpu
def test_curate(computing, tmp_path):
    on_both(computing, "curate", dataset(PAIRS), "--reward", json.dumps(reward_model("bert")), "--out", tmp_path / "{}")

    kept = ("".join(part.read_text() for part in sorted(tmp_path.glob(f"{device}/kept/*.jsonl"))) for device in (GPU, CPU))
    actual, expected = kept
    assert len(from_jsonl(expected)) == len(PAIRS)
    assert_same_text(actual, expected)


@pytest.mark.real_gpu
def test_export(computing, tmp_path):
    """The command merges on the CPU, whichever device has trained the adapter."""
    recipe = supervised("sft", policy=QLORA)
    scored = []
    for name, trained in {"gpu": on_gpu(computing, recipe), "cpu": on_cpu(computing, recipe)}.items():
        computing.execute("export", trained.folder, "--out", tmp_path / name).succeeded()
        scored.append(computing.execute("logprobs", "--model", tmp_path / name, "--gpu", CPU, rows=[{"text": "1+2=3"}]))

    assert_same_text(*(outcome.succeeded().out for outcome in scored))


def test_bench(counting):
    """Its results are times, which the emulator does not show."""
    outcome = counting.on_spark("bench", "--model", real_size("tiny", num_hidden_layers=1)).succeeded()

    assert outcome.counts.of("step").launches > 0
    for precision in ("float32", "bfloat16"):
        assert f"{precision}, GPU 0: decoding" in outcome.out
        assert f"{precision}, GPU 0: forward + backward" in outcome.out


def test_transform_in_python_adds_the_values_of_the_cpu(tmp_path):
    built = LAUNCHER.parent / ".waggle"
    added = [(built / "classpath/along").read_text(), *map(str, built.glob("lib/*.jar"))]
    variables = Gpus(tf32=False).environment(tmp_path / "log")
    arguments = [":".join(added), reference("qwen3-yarn"), reference("llama-classifier"), tmp_path / "log"]

    output = run(
        sys.executable,
        Path(__file__).with_name("transforming.py"),
        *arguments,
        cwd=tmp_path,
        PYTHONPATH=f"{ROOT}/python/src:{ROOT}/integration-tests",
        JAVA_TOOL_OPTIONS=QUICK_START,
        **variables,
    )

    gpu, cpu = from_jsonl(output)
    assert all(gpu.pop("launches").values())
    assert not any(cpu.pop("launches").values())
    assert gpu.pop("scores") == pytest.approx(cpu.pop("scores"), **FLOAT32)
    assert gpu == cpu
    assert len(set(gpu["sampled"])) > 4
