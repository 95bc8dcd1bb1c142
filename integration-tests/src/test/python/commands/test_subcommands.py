"""Each subcommand has a test of its name, which starts the launcher in an empty folder."""

import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest

from support.cli import LAUNCHER, ROOT, SPARK, environment, from_jsonl, run, to_jsonl
from support.serving import SCRIPT, served

RECIPE = Path(__file__).with_name("sums.yaml")
POLICY = "checkpoints/step-000002/policy"


@pytest.fixture
def launch(tmp_path: Path) -> Callable[..., str]:
    return partial(run, LAUNCHER, cwd=tmp_path)


@pytest.fixture(scope="module")
def trained(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("train")
    assert "  ./waggle generate " in run(LAUNCHER, "train", RECIPE, cwd=folder)
    return folder / "runs" / "sums"


@pytest.mark.slice
def test_every_subcommand_has_a_test(launch):
    section = launch("--help").split("Commands:\n")[1].split("\n\n")[0]
    names = re.findall(r"^  ([\w-]+)", section, re.MULTILINE)

    assert "train" in names
    assert [name for name in names if f"test_{name.replace('-', '_')}" not in globals()] == []


@pytest.mark.slice
def test_train(trained):
    assert [step["phase"] for step in from_jsonl((trained / "metrics.jsonl").read_text())] == ["sft", "grpo"]
    assert (trained / POLICY / "model.safetensors").is_file()


def test_serve(tmp_path):
    with served(cwd=tmp_path) as url:
        run(sys.executable, "-c", SCRIPT, cwd=tmp_path.parent, SPARK_REMOTE=url)
        assert "sft  finished" in run(LAUNCHER, "runs", "--remote", url, cwd=tmp_path, WAGGLE_PYTHON=sys.executable)

    assert url.startswith("sc://localhost:")
    assert (tmp_path / "runs/sft/report.html").is_file()


def test_scheduled(launch, tmp_path, tmp_path_factory):
    data = tmp_path_factory.mktemp("data") / "sums.jsonl"
    data.write_text(to_jsonl({"question": f"{a}+{b}=", "answer": str(a + b)} for a in range(20) for b in range(20)))
    series = "scheduled={type: series, new-data: {settle-minutes: 0}, min-problems: 1}"

    launch("scheduled", RECIPE, "--set", f"task={{type: dataset, path: {data}}}", "--set", series, *SPARK)

    assert "runs/000001" in (tmp_path / "runs/sums/promoted.json").read_text()
    assert len(list(tmp_path.glob(f"runs/sums/**/{POLICY}/model.safetensors"))) == 1


@pytest.mark.slice
def test_check(launch, tmp_path):
    assert "learning-rate:" in launch("check", RECIPE)
    assert list(tmp_path.iterdir()) == []


def test_methods(launch):
    assert {"sft", "dpo", "grpo"} <= set(launch("methods").split())


def test_doctor(launch):
    assert "libtorch" in launch("doctor", *SPARK)


def test_doctor_reports_an_invalid_choice_of_kernels_without_a_trace(tmp_path):
    variables = environment(WAGGLE_CPU_KERNELS="avx3")

    result = subprocess.run([LAUNCHER, "doctor", *SPARK], cwd=tmp_path, env=variables, capture_output=True, text=True)

    assert result.returncode != 0
    assert "Invalid WAGGLE_CPU_KERNELS: avx3" in result.stdout
    assert "set it to none" in result.stdout
    assert "waggle_cpu" not in result.stderr


@pytest.mark.slice
def test_evaluate(launch, trained):
    assert re.search(r"pass@1\s+[01]\.\d+", launch("evaluate", trained))


@pytest.mark.slice
def test_generate(launch, trained):
    assert re.fullmatch(r"1\+2=[\d+=]{0,3}\n", launch("generate", trained, "1+2=", "--max-tokens", "3"))


def test_play(launch):
    lines = launch("play", ROOT / "recipes/maze.yaml", "--action", "n").splitlines()

    assert lines[0].startswith("user: ")
    assert lines[1] == "assistant: n"
    assert "end: no_action after 1 turn" in lines


def test_logprobs(launch, trained):
    (row,) = from_jsonl(launch("logprobs", "--model", trained, rows=[{"text": "1+2=3"}]))

    assert [logp < 0 for logp in row["logp"]] == [True] * 4


def test_tokenize(launch, trained):
    (row,) = from_jsonl(launch("tokenize", "--model", trained, rows=[{"text": "1+1"}]))

    one, plus, one_again = row["ids"]
    assert one == one_again != plus


def test_reward(launch):
    rows = [{"completion": "It is 46.", "answer": answer} for answer in ("46", "47")]

    assert [row["reward"] for row in from_jsonl(launch("reward", "math", rows=rows))] == [1, 0]


def test_curate(launch, tmp_path):
    rows = [{"prompt": "2+2=", "chosen": chosen, "rejected": rejected, "answer": "4"} for chosen, rejected in ("45", "54")]
    (tmp_path / "pairs.jsonl").write_text(to_jsonl(rows))

    assert "flipped" in launch("curate", "pairs.jsonl", "--reward", "exact-match", "--out", "curated", *SPARK)
    kept = from_jsonl("".join(part.read_text() for part in sorted(tmp_path.glob("curated/kept/*.jsonl"))))
    assert [row["chosen"] for row in kept] == ["4", "4"]


@pytest.mark.slice
def test_export(launch, trained, tmp_path):
    launch("export", trained, "--out", "model")

    assert (tmp_path / "model" / "model.safetensors").read_bytes() == (trained / POLICY / "model.safetensors").read_bytes()


def test_compare(launch, tmp_path):
    assert {"pairs", "triples"} <= set(launch("compare", RECIPE.with_name("arms.yaml"), *SPARK).split())
    assert (tmp_path / "runs" / "arms" / "report.html").is_file()


def test_report(launch, trained, tmp_path_factory):
    copy = shutil.copytree(trained, tmp_path_factory.mktemp("report") / "sums", ignore=shutil.ignore_patterns("*report.html*"))
    launch("report", copy)

    assert "<svg" in (copy / "report.html").read_text(encoding="utf-8")


def test_runs(launch, trained):
    assert re.search(rf"(?m)^{trained.name} +finished .* 2/2 ", launch("runs", trained.parent))


def test_audit(launch, trained):
    assert "checkpoint" in launch("audit", trained)


def test_rollouts(launch, trained):
    assert "rows=8" in launch("rollouts", trained, "SELECT concat('rows=', count(*)) AS n FROM rollouts", *SPARK)


def test_swarm_key(launch, tmp_path):
    assert re.match(r"[0-9a-f]{64}  # ", launch("swarm-key", "identity.pem"))
    assert (tmp_path / "identity.pem").is_file()


def test_install_gpu(launch, tmp_path):
    # integration-tests/gpu installs with pip and builds the extension.
    torch = tmp_path / "torch-2.7.1+cu128/torch"
    (torch / "lib").mkdir(parents=True)
    (torch / "lib/libtorch.so").touch()
    (torch / "version.py").write_text("__version__ = '2.7.1+cu128'\n")

    output = launch("install-gpu", "--cuda", "cu128", "--no-graphs", WAGGLE_CACHE_DIR=str(tmp_path), PIP_NO_INDEX="1")

    assert output == f"PyTorch 2.7.1+cu128 is in {torch}\n"


def test_bench(launch, trained):
    output = launch("bench", "--model", trained / POLICY, *SPARK)

    for stage in ("decoding", "forward + backward", "reduce + update", "all-gather"):
        assert stage in output


def test_bench_aggregation(launch, trained):
    output = launch("bench", "--aggregation", "--model", trained / POLICY, *SPARK)

    assert re.findall(r"(?m)^(.*), 2 lanes, .* s +\(median", output) == ["reduce + update", "all-gather"]
    assert "decoding" not in output


def test_bench_generation(launch, trained):
    output = launch("bench", "--generation", "--model", trained / POLICY)

    assert re.findall(r"generation, 32 sequences of 16 \+ 48 tokens +[\d.]+ (s|CPU s)", output) == ["s", "CPU s"]


def test_bench_decoding(launch, trained):
    output = launch("bench", "--decoding", "--model", trained / POLICY)

    assert re.findall(r"decoding, batch of (\d+), 112 \+ 16 tokens +[\d,.]+ tokens/s", output) == ["1", "4", "16", "32"]
    assert "all-gather" not in output


def test_bench_needs_no_model(tmp_path):
    # The default model takes minutes to measure. It has been loaded by the time the first row is printed.
    command = [LAUNCHER, "bench", "--gpu", "none"]
    with subprocess.Popen(command, cwd=tmp_path, env=environment(), stdout=subprocess.PIPE, encoding="utf-8") as bench:
        first_row = bench.stdout.readline()
        bench.terminate()

    assert "GB/s" in first_row
