"""Reward functions receive the arguments and yield the rewards that they do in GRPOTrainer."""

import datetime
import functools
import json
import math
import shutil
import subprocess
import sys
import threading
from decimal import Decimal
from pathlib import Path
from runpy import run_path

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from datasets import Dataset
from trl import GRPOConfig, GRPOTrainer, rewards

from parity.rows import CORPUS, PREFERENCES
from support.chat_models import CHATML
from support.cli import ROOT, SPARK, Row, SharedJvm, environment, from_jsonl

# This suite runs without the wheel.
SOURCES = ROOT / "python/src"
sys.path.insert(0, str(SOURCES))
PICKLING = SOURCES / "waggle/_functions.py"
reward_entry = run_path(str(PICKLING))["reward_entry"]

PROMPTS = [row["prompt"] for row in PREFERENCES]
TEXTS = [r"<think>Halve it.</think> \boxed{\frac{1}{2}}", r"\boxed{0.5}", r"<think>no no no no no no</think> \boxed{3}", "☕"]


@pytest.fixture(scope="module")
def policy(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return CHATML.save_policy(tmp_path_factory.mktemp("policy"), CORPUS)


def entries(functions: list, folder: Path) -> Row:
    return {entry["function"]: entry for entry in (reward_entry(function, folder) for function in functions)}


def grpo_trainer(policy: Path, functions: list, folder: Path) -> GRPOTrainer:
    settings = GRPOConfig(str(folder), use_cpu=True, bf16=False, report_to=[])
    return GRPOTrainer(str(policy), functions, settings, train_dataset=Dataset.from_dict({"prompt": PROMPTS}))


def trl_rewards(trainer: GRPOTrainer, rows: list[Row], texts: list[str], ids: list[list[int]]) -> list[list[float]]:
    completions = [[{"role": "assistant", "content": text}] for text in texts]
    return trainer._calculate_rewards(rows, [row["prompt"] for row in rows], completions, ids).tolist()


def write_recipe(folder: Path, policy: Path, table: pa.Table, channels: Row) -> Path:
    data = str(folder / "rows.parquet")
    pq.write_table(table, data)
    pq.write_table(
        table.slice(0, 1).set_column(0, table.field(0), [[[{"role": "user", "content": "Hi"}]]]), folder / "test.parquet"
    )
    keys = {
        "models": {"policy": {"path": str(policy)}},
        "task": {"path": data, "held-out": {"type": "files", "path": str(folder / "test.parquet")}},
        "rewards": channels,
        "evaluators": {"test": {"channel": next(iter(channels)), "max-tokens": 4}},
        "engine": {"lanes": 2, "rollout-lanes": 2, "threads-per-lane": 1, "threads-per-rollout-lane": 1},
        "checkpoints": {"every": 1},
        "phases": [{"type": "grpo", "steps": 2, "problems": 4, "sampler": {"settings": {"max-tokens": 6}}}],
    }
    (folder / "recipe.yaml").write_text(json.dumps(keys))
    return folder / "recipe.yaml"


def score(waggle: SharedJvm, entry: Row, text: str) -> float:
    return json.loads(waggle("reward", json.dumps(entry), rows=[{"completion": text}]))["reward"]


def test_the_functions_of_trl_rewards_score_as_in_grpo_trainer(waggle, policy, tmp_path):
    functions = [
        rewards.accuracy_reward,
        functools.partial(rewards.reasoning_accuracy_reward, reasoning_delimiters=["</think>"]),
        rewards.think_format_reward,
        rewards.get_cosine_scaled_reward(max_len=64),
        rewards.get_repetition_penalty_reward(ngram_size=2),
        rewards.get_soft_overlong_punishment(max_completion_len=40, soft_punish_cache=35),
    ]
    rows = [{"prompt": PROMPTS[0], "completion": text, "solution": gold} for gold in (r"$\frac{1}{2}$", "?") for text in TEXTS]
    trainer = grpo_trainer(policy, functions, tmp_path)
    expected = trl_rewards(trainer, rows, TEXTS * 2, trainer.processing_class(TEXTS * 2)["input_ids"])
    assert all(len({value for value in column if not math.isnan(value)}) > 1 for column in zip(*expected, strict=True))
    assert math.isnan(expected[-1][0])
    (tmp_path / "rewards.yaml").write_text(json.dumps({"rewards": entries(functions, tmp_path)}))

    scored = from_jsonl(waggle("reward", tmp_path / "rewards.yaml", "--model", policy, rows=rows))

    for line, values in zip(scored, expected, strict=True):
        known = [None if math.isnan(value) else value for value in values]
        assert line["channels"] == pytest.approx(dict(zip(trainer.reward_func_names, known, strict=True)), abs=1e-6)
        assert line["reward"] == pytest.approx(sum(filter(None, known)), abs=1e-6)


def test_math_treats_reasoning_as_reasoning_accuracy_reward_does(waggle):
    drafts = ["", "Let me try 6, then 7. Hmm, wait", r"so \boxed{7}. Hmm", r"so \boxed{8}", "<answer>7</answer> or not"]
    endings = ["", r"</think>\boxed{7}", r"</think> It is \boxed{8}.", "</think>I cannot tell."]
    rows = [
        {"completion": own + draft + ending, "opened": opened, "answer": "7"}
        for own, opened in [("<think>", ""), ("", "<think>")]
        for draft in drafts
        for ending in endings
    ]
    completions = [[{"role": "assistant", "content": row["completion"]}] for row in rows]
    expected = rewards.reasoning_accuracy_reward(completions, ["$7$"] * len(rows))
    assert set(expected) == {0, 1}

    assert [line["reward"] for line in from_jsonl(waggle("reward", "math", rows=rows))] == expected


def test_training_on_a_cluster_passes_the_arguments_of_grpo_trainer(waggle, policy, tmp_path):
    def spy(trainer_state, log_metric, log_extra, **columns):
        log_extra("seen", [repr(sorted(zip(columns, row, strict=True))) for row in zip(*columns.values(), strict=True)])
        log_metric("progress", trainer_state.global_step / max(1, trainer_state.max_steps))
        log_metric("loss", 7)
        return [None if n is None else ids[0] for n, ids in zip(columns["count"], columns["completion_ids"], strict=True)]

    table = pa.table(
        {
            "prompt": PROMPTS,
            "answer": [1, 2, None, 4],
            "count": [2**60 + 1, 0, -1, None],
            "ratio": [2.0, math.nan, -math.inf, 1e-300],
            "flag": [True, False, None, True],
            "odd.name": ["007", "", None, "[1]"],
            "numbers": [[1.0, None], [], None, [0.1]],
            "meta": [{"day": datetime.date(2024, 2, 29), "note": note} for note in ("a", None, "c", "d")],
            "lookup": pa.array([[(1, 2.0)]] * 4, pa.map_(pa.int32(), pa.float64())),
            "price": [Decimal("12345678901234567890.10")] * 4,
            "moment": [datetime.datetime(2024, 1, 2, 3, 4, 5, 678901)] * 4,
            "blob": [b"\xff\x00"] * 4,
        }
    )
    functions = [spy, rewards.get_soft_overlong_punishment(max_completion_len=8, soft_punish_cache=4)]
    recipe, run = write_recipe(tmp_path, policy, table, {**entries(functions, tmp_path), "math": "math"}), tmp_path / "run"

    output = waggle("train", recipe, "--run", run, "--master", "local-cluster[1,2,1024]", "--conf", "spark.ui.enabled=false")

    samples = pq.read_table(run / "rollouts").to_pylist(maps_as_pydicts="strict")
    source = table.to_pylist(maps_as_pydicts="strict")
    rows = [source[PROMPTS.index(json.loads(sample["chat"])["messages"])] for sample in samples]
    trainer = grpo_trainer(policy, functions, tmp_path)
    expected = trl_rewards(trainer, rows, [s["completion"] for s in samples], [s["completion_tokens"] for s in samples])
    assert [sample["extra"]["seen"] for sample in samples] == trainer._pending_extra_logs["seen"]
    for sample, row, values in zip(samples, rows, expected, strict=True):
        assert math.isnan(sample["rewards"]["math"]) == (row["answer"] is None)
        assert sample["reward"] == sum(value for value in [*values, sample["rewards"]["math"]] if not math.isnan(value))
    assert "math scores " in output
    metrics = from_jsonl((run / "metrics.jsonl").read_text())
    assert [(line["progress"], line["logged/loss"]) for line in metrics] == [(0, 7), (0.5, 7)]
    assert metrics[1]["eval/test/progress"] == 1
    applied = [s["rewards"]["spy"] for s in samples if s["step"] == 1 and not math.isnan(s["rewards"]["spy"])]
    assert metrics[0]["reward/spy"] == pytest.approx(sum(applied) / len(applied))


def test_a_run_resumes_without_its_files_and_only_scoring_loads_the_code(waggle, policy, tmp_path):
    code, loaded, run = tmp_path / "code", tmp_path / "loaded", tmp_path / "run"
    code.mkdir()
    (code / "mine.py").write_text(
        f"open({str(loaded)!r}, 'a').write('x')\n"
        "def reward(completions, messages):\n"
        "    return [len(c[0]['content']) + len(m) for c, m in zip(completions, messages)]\n"
    )
    channels = {
        "file": {"type": "trl", "file": str(code / "mine.py")},
        "wrapped": {"type": "inverted", "reward": reward_entry(lambda completion_ids: [ids[0] for ids in completion_ids], code)},
        "math": "math",
    }
    recipe = write_recipe(tmp_path, policy, pa.table({"messages": PROMPTS}), channels)
    printed = waggle("train", recipe, "--run", run, "--allow-warnings=reward-skipped", *SPARK)
    assert "the reward math is skipped on all rows" in printed
    last = run / "checkpoints" / "step-000002"
    weights = (last / "policy" / "model.safetensors").read_bytes()
    waggle("report", run)
    waggle("export", run, "--out", tmp_path / "exported")
    assert loaded.read_text() == "xx"  # Once for the signature check, and once to score.
    shutil.rmtree(last)
    shutil.rmtree(code)

    waggle("train", recipe, "--run", run, "--resume", "auto", "--allow-warnings=reward-skipped", *SPARK)

    assert (last / "policy" / "model.safetensors").read_bytes() == weights
    assert "test/mean-score" in waggle("evaluate", run, *SPARK)
    assert loaded.read_text() == "xxxx"


OWN_MODULES = {
    "constants.py": "TEN = 10",
    "plain.py": "SCALE = 1\ndef reward(completions):\n    from .constants import TEN\n    return [SCALE * TEN]",
    "locked.py": "import threading\nLOCK = threading.Lock()\ndef reward(completions):\n    with LOCK:\n        return [7]",
    "__init__.py": "",
}
SCRIPT = """
import functools, json, pathlib, runpy, sys
from own import locked, plain

plain.SCALE = 3

@functools.cache
def factorial(n):
    return n * factorial(n - 1) if n else 1

class Async:
    async def __call__(self, completions):
        print("not a response")
        return [factorial(4)]

def broken(completions):
    return completions[99]

entry = runpy.run_path(sys.argv[1])["reward_entry"]
print(json.dumps([entry(f, pathlib.Path.cwd()) for f in (plain.reward, locked.reward, Async(), broken)]))
"""


def test_functions_of_a_script_and_its_modules_run_where_those_are_missing(waggle, tmp_path):
    project = tmp_path / "project"
    (project / "own").mkdir(parents=True)
    for name, source in OWN_MODULES.items():
        (project / "own" / name).write_text(source)
    (project / "main.py").write_text(SCRIPT)
    *working, broken = json.loads(
        subprocess.check_output([sys.executable, "main.py", PICKLING], env=environment(PYTHONPATH=str(SOURCES)), cwd=project)
    )
    for index, entry in enumerate([*working, broken]):
        archive = tmp_path / f"{index}.zip"
        archive.write_bytes(waggle.jvm.org.waggle.executor.call.python.PythonCode.read(entry["file"]).archive())
        entry["file"] = str(archive)
    shutil.rmtree(project)

    assert [score(waggle, entry, "a") for entry in working] == [30, 7, 24]
    code, _, error = waggle.execute(["reward", json.dumps(broken)], b'{"completion": "a"}\n')
    assert code == 2
    assert 'main.py", line 17, in broken\n    return completions[99]' in error


UNNAMED_GLOBALS = """
import dataclasses, functools, json, math, pathlib, runpy, sys, threading, xml.dom.minidom
from concurrent.futures import ProcessPoolExecutor
import pyspark
import helpers

RATE, HF_TOKEN, LARGE, LOCK = 2, "hunter2", "x" * 2**21, threading.Lock()

def calculator(completions):
    return [eval(text) for text in completions]

def confined(completions):
    return [eval(text, {}) for text in completions]

@dataclasses.dataclass
class Box:
    size: int

@functools.cache
def boxed(size):
    return Box(size)

def pooled(completions):
    with ProcessPoolExecutor(1) as pool:
        return [pool.submit(boxed, 3).result(30).size + pool.submit(helpers.square, 2).result(30)]

_entry = runpy.run_path(sys.argv[1])["reward_entry"]
print(json.dumps([_entry(f, pathlib.Path.cwd()) for f in (calculator, confined, pooled)]))
"""


def test_evaluated_code_and_process_pools_find_the_globals_of_a_script(waggle, tmp_path):
    (tmp_path / "helpers.py").write_text("def square(n):\n    return n * n")
    (tmp_path / "main.py").write_text(UNNAMED_GLOBALS)
    script = subprocess.run(
        [sys.executable, "main.py", PICKLING],
        env=environment(PYTHONPATH=str(SOURCES)),
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=True,
    )
    calculator, _, pooled = json.loads(script.stdout)

    expression = "math.factorial(3) * RATE + bool(xml.dom.minidom) + ('pyspark' in globals())"
    assert score(waggle, calculator, expression) == 13
    assert score(waggle, pooled, "a") == 7
    assert (
        "calculator evaluates cannot use the global variables helpers, HF_TOKEN, LARGE, LOCK, Box, boxed, pooled:"
        in script.stderr
    )
    assert "confined" not in script.stderr


def test_a_function_that_cannot_be_pickled_is_named(tmp_path):
    lock = threading.Lock()

    with pytest.raises(
        TypeError, match=r"Cannot send the reward function lambda to the executors: cannot pickle '_thread\.lock'"
    ):
        reward_entry(lambda completions: [lock], tmp_path)


@pytest.mark.parametrize(("name", "key"), [("größe", "gr_e"), ("mean", "mean_reward"), ("pass@1.5", "pass_1_5")])
def test_any_name_becomes_a_valid_key(name, key, tmp_path):
    def function(completions):
        return [0]

    function.__name__ = name

    assert reward_entry(function, tmp_path)["function"] == key
