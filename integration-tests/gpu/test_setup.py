"""Installs the wheel with its gpu extra into a new environment, and uses emulated GPUs without any PYTORCH_* variable."""

import json
import os
import re
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from importlib.metadata import version
from pathlib import Path

import pytest
from safetensors.numpy import load_file

from gpu.emulator import build
from gpu.emulator.gpus import Gpus
from gpu.users import GPU_EXECUTORS, TINY_MODEL, User, options
from support import older
from support.cli import QUICK_START, ROOT, from_jsonl, run
from support.published import SMOLLM2, download
from support.vision_models import COLORS, QUESTION, greedy, picture, png, save_vision_model

GSM8K = ROOT / "integration-tests/src/test/python/end_to_end/gsm8k/excerpt.jsonl"

# So small a model solves nothing in so few tokens, so a second reward makes the advantages differ. It also kills its executor,
# which ties the failure to the second step rather than to a time.
REWARD = """
import os
import signal
from pathlib import Path


def letters(completions, **columns):
    folder = Path({folder!r})
    metrics = folder / "run/metrics.jsonl"
    if metrics.exists() and metrics.read_text():
        kill_executor_once(folder / "killed")
    # The index breaks ties, for which a lane would compute no gradient.
    return [index + sum(map(str.isalpha, str(completion))) / 100 for index, completion in enumerate(completions)]


def kill_executor_once(record):
    executor = os.getppid()
    assert "CoarseGrainedExecutorBackend" in Path("/proc", str(executor), "cmdline").read_text()
    try:
        with record.open("x") as file:
            file.write(str(executor))
    except FileExistsError:
        return
    os.kill(executor, signal.SIGKILL)
"""

RECIPE = """
rewards: {correct: math, letters: {type: python, file: reward.py, function: letters}}
evaluators: {}
engine: {lanes: 2, rollout-lanes: 2, shards: 2, slots: 4}
checkpoints: {every: 1, keep-last: 2}
"""

SCRIPT = """
import json
import sys

import waggle
from pyspark.sql import SparkSession

how, model, settings = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])
spark = waggle.session(**settings) if how == "waggle" else SparkSession.builder.config(map=settings).getOrCreate()
print(len(waggle.Model.load(model).transform(spark.sql("SELECT '1+1' AS prompt"), max_tokens=2).collect()), "row")
"""

PHOTOS = """
import json
import sys

import waggle

model, question, options = sys.argv[1:]
spark = waggle.session(spark_driver_extraJavaOptions=options, spark_ui_enabled="false")
files = spark.read.format("binaryFile").load("photos")
photos = files.selectExpr("path", "content AS image", f"'{question}' AS prompt", "'red' AS answer")
sizes = {"steps": 2, "problems": 2, "num_generations": 4, "max_tokens": 4, "learning_rate": 1e-2}
# A random model never matches, so a second reward makes the advantages differ.
trainer = waggle.Grpo(model, ["exact-match", "random"], {"engine.precision": "float32", "task.held-out": 0}, lora=16, **sizes)
fitted = trainer.fit(photos.drop("path"))
fitted.save("export")
print(json.dumps([row.prediction for row in sorted(fitted.transform(photos).collect())]))
"""


@dataclass(frozen=True)
class Installation:
    """A virtual environment, which is never activated."""

    folder: Path

    @property
    def packages(self) -> Path:
        return next(self.folder.glob("lib/*/site-packages"))

    def program(self, name: str) -> Path:
        return self.folder / "bin" / name

    def jar(self, pattern: str) -> Path:
        (jar,) = (self.packages / "waggle/jars").glob(pattern)
        return jar


@pytest.fixture(scope="module")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Installation]:
    wheel = os.environ.get("WAGGLE_WHEEL") or run(ROOT / "deploy/wheel.sh", cwd=ROOT).strip()
    folder = tmp_path_factory.mktemp("environment")
    # The extra installs PyTorch only for a Python that has its wheel.
    older.environment(folder, f"{wheel}[gpu]", f"pyspark=={version('pyspark')}")
    installation = Installation(folder)
    build.install_under(installation.packages)
    yield installation
    shutil.rmtree(folder)


@pytest.fixture
def user(tmp_path: Path) -> User:
    return User(tmp_path, Gpus())


def test_grpo_by_spark_submit_makes_updates_on_two_gpu_executors_and_survives_a_killed_one(installed, user, tmp_path):
    download(SMOLLM2)
    (tmp_path / "gsm8k").mkdir()
    shutil.copy(GSM8K, tmp_path / "gsm8k/train.jsonl")
    (tmp_path / "reward.py").write_text(REWARD.format(folder=str(tmp_path)))
    (tmp_path / "recipe.yaml").write_text(RECIPE)
    spark = ("--master", "local-cluster[2,1,2048]", "--executor-memory", "2g", "--driver-java-options", QUICK_START)
    jars = (
        "--jars",
        installed.jar("pytorch-native-*"),
        "--class",
        "org.waggle.driver.cli.Main",
        installed.jar("waggle.jar"),
    )
    train = ("train", "recipe.yaml", "--model", SMOLLM2, "--data", "gsm8k", "--lora", "--run", tmp_path / "run")
    sizes = ("--steps", "2", "--problems", "2", "--num-generations", "2", "--max-tokens", "6", "--set", "task.held-out=0")
    home = installed.packages / "pyspark"

    result = user.succeed(home / "bin/spark-submit", *spark, *options(GPU_EXECUTORS), *jars, *train, *sizes, SPARK_HOME=str(home))

    assert "computes on GPU 0 of an executor: Emulated GPU" in result.stdout
    assert "falling back to the CPU" not in result.stdout + result.stderr
    metrics = from_jsonl((tmp_path / "run/metrics.jsonl").read_text())
    assert [(step["step"], step["grad_norm"] > 0) for step in metrics] == [(1, True), (2, True)]
    before, after = (load_file(file) for file in sorted(tmp_path.glob("run/checkpoints/*/policy/adapter_model.safetensors")))
    assert [name for name in before if (before[name] == after[name]).all()] == []
    trainers = {pid for pid, counts in user.log.by_process().items() if counts.of("forward_pass").launches > 0}
    assert int((tmp_path / "killed").read_text()) in trainers
    assert len(trainers) >= 2


@pytest.mark.parametrize(("session", "master"), [("waggle", "local[1]"), ("own", "local-cluster[1,1,1024]")])
def test_a_python_session_computes_with_the_pytorch_of_its_environment(installed, user, tmp_path, session, master):
    # With Spark outside the environment, an executor can learn of it only from the driver.
    (tmp_path / "spark").mkdir()
    for name in ("bin", "jars", "python"):
        (tmp_path / "spark" / name).symlink_to(installed.packages / "pyspark" / name)
    settings = {"spark.master": master, "spark.driver.extraJavaOptions": QUICK_START, "spark.ui.enabled": "false"}
    settings |= GPU_EXECUTORS if "cluster" in master else {}
    arguments = ("-c", SCRIPT, session, TINY_MODEL, json.dumps(settings))

    result = user.succeed(installed.program("python"), *arguments, SPARK_HOME=str(tmp_path / "spark"))

    assert result.stdout.endswith("1 row\n")
    assert user.log.take().of("step").launches > 0


def test_grpo_on_a_table_of_photos_exports_a_model_that_answers_the_same_in_transformers(installed, user, tmp_path):
    model, indices = save_vision_model(tmp_path), range(len(COLORS))
    (tmp_path / "photos").mkdir()
    for index in indices:
        (tmp_path / f"photos/{index}.png").write_bytes(png(index))

    result = user.succeed(installed.program("python"), "-c", PHOTOS, model, QUESTION, QUICK_START)

    before, after = ([greedy(folder, [picture(index)]) for index in indices] for folder in (model, tmp_path / "export"))
    assert json.loads(result.stdout.splitlines()[-1]) == after != before
    counts = user.log.take()
    assert all(counts.of(function).launches > 0 for function in ("infer", "step", "forward_pass"))


@pytest.fixture(scope="module")
def graphs(installed: Installation, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The extension, built against the extra's PyTorch. The environment has no pip, so nothing can be downloaded."""
    builder = User(tmp_path_factory.mktemp("graphs"), Gpus())
    result = builder.succeed(installed.program("waggle"), "install-gpu", PIP_NO_INDEX="1")
    assert f"PyTorch 2.7.1+cu126 is in {installed.packages}/torch" in result.stdout
    (extension,) = builder.cache.glob("*.so")
    return extension


def decode(installed: Installation, user: User, **variables: str) -> tuple[int, list[str]]:
    """Returns the number of decoding steps that replayed a graph, and the warnings."""
    result = user.succeed(installed.program("waggle"), "generate", TINY_MODEL, "1+1", "--max-tokens", "8", **variables)
    counts = user.log.take()
    assert counts.of("step").launches > 0
    return len(counts.of("replay_step").calls), re.findall(r" WARN \w+: (.*)", result.stderr)


def test_the_built_extension_is_found_and_can_be_turned_off(installed, user, graphs):
    user.cache.mkdir()
    shutil.copy(graphs, user.cache)

    (with_graphs, warnings), (without, more_warnings) = decode(installed, user), decode(installed, user, WAGGLE_CUDA_GRAPHS="0")

    assert with_graphs > 0
    assert without == 0
    assert warnings + more_warnings == []


@pytest.mark.parametrize(
    ("name", "reason"), [("graphs-2.7.1+cu126-older.so", "was built for another version"), (None, "file too short")]
)
def test_a_stale_or_damaged_extension_gets_one_warning_and_decoding_goes_on(installed, user, graphs, name, reason):
    user.cache.mkdir()
    (user.cache / (name or graphs.name)).write_text("no library")

    replays, (warning,) = decode(installed, user)

    assert replays == 0
    assert re.fullmatch(rf"CUDA graphs are disabled: .*{reason}.* \(rebuild it with waggle install-gpu, .*\)", warning)


def test_the_report_has_correctness_and_speed_and_nothing_private(installed, user, graphs, tmp_path):
    user.cache.mkdir()
    shutil.copy(graphs, user.cache)
    # Decoding 1,024 sequences is slow on the emulator unless the model is minute.
    model = ROOT / "driver/src/test/resources/reward-models/base"

    user.succeed(installed.program("waggle"), "bench", "--model", model, "--report", "report.json", HF_TOKEN="hf_private")

    text = (tmp_path / "report.json").read_text()
    report = json.loads(text)
    assert report["versions"]["pytorch"] == "2.7.1+cu126"
    gpu = {"name": "Emulated GPU", "bytes": 23028 << 20, "compute_capability": "8.0", "cuda_graphs": True, "tf32": True}
    assert report["gpu"] == gpu
    assert [(test["precision"], test["passed"]) for test in report["self_tests"]] == [("float32", True), ("bfloat16", True)]
    for test in report["self_tests"]:
        assert all(each["errors"]["backward pass"] > 0 for each in test["models"])
        assert all(each["bitwise_repeatable"]["backward pass"] for each in test["models"])
        timed = {row["what"] for row in report["timings"] if row["value"] > 0}
        for what in ("decoding, 64 sequences in all", "decoding, 64 sequences, without CUDA graphs", "forward + backward"):
            assert any(name.startswith(f"{test['precision']}, GPU 0: {what}") for name in timed)
    assert [word for word in (str(tmp_path.parent), str(ROOT), "reward-models", "hf_private") if word in text] == []


def test_a_gpu_that_fails_still_gets_a_report(installed, tmp_path):
    user = User(tmp_path, Gpus(kernels=False))

    result = user.execute(installed.program("waggle"), "bench", "--model", TINY_MODEL, "--report", "report.json")

    report = json.loads((tmp_path / "report.json").read_text())
    assert result.returncode == 4
    assert "run waggle install-gpu" in result.stdout
    assert len(report["failures"]) == 4
    assert all("no kernel image" in failure for failure in report["failures"])
