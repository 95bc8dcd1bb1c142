"""Everything that decodes fits a small GPU by default, and running out of memory gives advice for the interface in use."""

import json
import re
import subprocess
import sys
from itertools import pairwise
from pathlib import Path

import pytest

from gpu import plans
from gpu.emulator.gpus import Gpus
from gpu.emulator.log import Log
from gpu.machine import CPU
from gpu.models import real_size
from gpu.plans import GIB, THIN, Case
from support.cli import LAUNCHER, ROOT, environment, from_jsonl, run

SMALL_GIB = 6
SMALL = plans.gpu_of(SMALL_GIB)
# In float32, the KV cache of 256 sequences of this length takes 16 GiB.
LONG = ["--max-tokens", 4000]
RESOURCE = 4


def writer() -> Path:
    return real_size("qwen3-0.6b", ends=True, **THIN)


def reward_model() -> str:
    return json.dumps({"type": "model", "model": str(real_size("qwen3-0.6b", classifier=True, **THIN))})


def judge(**settings: object) -> dict[str, object]:
    return {
        "type": "judge",
        "model": str(writer()),
        "question": "Right?",
        "votes": 256,
        "sampling": {"max-tokens": 4000},
    } | settings


def cache_bytes(outcome) -> int:
    """Returns the size of the largest KV cache that a command allocated."""
    calls = outcome.counts.calls
    return max(b.allocated_bytes - a.allocated_bytes for a, b in pairwise(calls) if b.method in ("empty_cache", "empty_pages"))


def assert_sized_to_fit(outcome) -> None:
    """Asserts that a command took more than the fewest slots, whose cache stays below half a GiB."""
    assert GIB / 2 < cache_bytes(outcome) < SMALL_GIB * GIB


def advice(message: str) -> str:
    """Asserts that a message is one short line about the GPU's memory, and returns its advice."""
    found = re.fullmatch(r"(?:waggle: )?Cannot continue: the GPU is out of memory, with [^()]* more needed \((.*)\).*", message)
    assert found, message
    assert len(message) < 450
    return found[1]


def failure(outcome) -> str:
    assert outcome.code == RESOURCE, outcome.err
    assert "Traceback" not in outcome.err
    return advice(outcome.err.splitlines()[-1])


def commands() -> dict[str, list[object]]:
    search = ["--sampler", "{type: best-of-n, n: 64}", "--reward", reward_model()]
    return {
        "generate": ["generate", writer(), "1+1=", "--samples", 256],
        "search": ["generate", writer(), "1+1=", "--samples", 4, *search],
    }


@pytest.mark.parametrize("name", [pytest.param("generate", marks=pytest.mark.slice), "search"])
def test_a_command_fits_the_gpu_unless_its_flag_asks_for_more_slots(sized, name):
    command = [*commands()[name], *LONG, "--gpu", SMALL]
    sized.select(SMALL)

    fitted = sized.execute(*command).succeeded()
    flags = re.findall(r"--[\w-]+", failure(sized.execute(*command, "--slots", 256)))

    assert_sized_to_fit(fitted)
    assert flags == ["--slots", "--max-tokens", "--precision"]
    assert all(f"{flag}=" in sized.execute(command[0], "--help").out for flag in flags)


MAZE = json.dumps({"environment": "maze", "episodes": {"max-turns": 1}})
TASKS = {"turns": ["addition", "--reward", "exact-match"], "episodes": ["maze", "--environment", MAZE, "--reward", "environment"]}
# An episode's prompt is not known before it starts, so its slot has room for episodes.max-prompt-tokens.
SLOT_TOKENS = {"turns": 4000, "episodes": 2048 + 4000}
TOKEN_BYTES = 16 * 1024


@pytest.mark.parametrize("name", TASKS)
def test_a_task_is_evaluated_with_the_slots_that_fit(sized, name):
    command = ["evaluate", writer(), "--task", *TASKS[name], "--problems", 32, "--samples", 8, *LONG]

    assert_sized_to_fit(sized.on_spark(*command, gpu=SMALL).succeeded())
    limited = sized.on_spark(*command, "--slots", 4, gpu=SMALL).succeeded()
    assert cache_bytes(limited) // (SLOT_TOKENS[name] * TOKEN_BYTES) == 4


def test_a_recipe_for_a_larger_gpu_is_evaluated_with_fewer_slots(sized, tmp_path):
    recipe = {
        "models": {"policy": str(writer())},
        "task": "addition",
        "rewards": "exact-match",
        "engine": {"slots": 256},
        "evaluators": {"sampled": {"type": "pass-at-k", "problems": 32, "samples": 8, "sampling": {"max-tokens": 4000}}},
    }
    (tmp_path / "recipe.yaml").write_text(json.dumps(recipe))
    command = ["evaluate", writer(), "--recipe", tmp_path / "recipe.yaml"]

    assert_sized_to_fit(sized.on_spark(*command, gpu=SMALL).succeeded())
    assert cache_bytes(sized.on_spark(*command, "--slots", 4, gpu=SMALL).succeeded()) < GIB / 4


def test_a_judge_fits_the_gpu_unless_its_key_asks_for_more_slots(sized):
    fitted = plans.train(sized, judged(judge(votes=32)))
    crowded = plans.train(sized, judged(judge(votes=32, slots=256)))

    fitted.outcome.succeeded()
    assert fitted.is_accepted
    assert_sized_to_fit(fitted.outcome)
    assert not crowded.is_accepted
    assert "lower slots or sampling.max-tokens" in failure(crowded.outcome)


def judged(reward: dict[str, object]) -> Case:
    # A model of zeros gives no verdict, which must not end the run.
    settings = {"rewards.judge": reward, "phases[0].failed-rewards": "drop", "phases[0].steps": 1}
    return Case("qwen3-0.6b", "lora", SMALL_GIB, 16, 2, problems=1, settings=settings, thin=True)


@pytest.mark.slice
def test_training_that_runs_out_of_memory_names_recipe_keys(sized):
    case = Case("qwen3-0.6b", "lora", SMALL_GIB, 16, 4000, problems=32, settings={"engine.slots": 256}, thin=True)

    crowded = plans.train(sized, case)

    assert not crowded.is_accepted
    assert "lower engine.slots or engine.micro-batch-tokens, as in --set engine.slots=8" in failure(crowded.outcome)


@pytest.mark.parametrize(("gpu", "opened"), [(None, ["GPU 0"]), (1, ["GPU 1"]), (CPU, [])])
def test_a_reward_model_without_a_spark_session_follows_the_gpu_flag(tmp_path, gpu, opened):
    variables = Gpus(memory_mib=(4096, 4096), values=False).environment(tmp_path / "log")
    flag = [] if gpu is None else ["--gpu", str(gpu)]
    line = json.dumps({"prompt": "1+1=", "completion": "2"})

    subprocess.run([LAUNCHER, "reward", reward_model(), *flag], input=line, text=True, env=environment() | variables, check=True)

    assert [note.subject for note in Log(tmp_path / "log").take().notes if note.kind == "context"] == opened


def test_python_fits_the_gpu_and_names_its_own_parameters(tmp_path):
    built = LAUNCHER.parent / ".waggle"
    jars = ":".join([(built / "classpath/along").read_text(), *map(str, built.glob("lib/*.jar"))])
    variables = Gpus(context_mib=300, values=False).environment(tmp_path / "log")

    output = run(
        sys.executable,
        Path(__file__).with_name("fitting.py"),
        jars,
        real_size("qwen3-0.6b", ends=True),
        writer(),
        cwd=tmp_path,
        PYTHONPATH=f"{ROOT}/python/src",
        **variables,
    )

    [result] = from_jsonl(output.splitlines()[-1])
    assert result["one task"] == result["eight tasks"] == result["many slots in turns"] == 256
    assert advice(result["transform"]).startswith('lower slots, or set precision="bfloat16";')
    assert "as in settings={'engine.slots': 8}" in advice(result["fit"])
