"""Runs the same GRPO steps in Waggle and then in TRL, on the CPU, and prints their time and peak memory as JSON.

Each side is a process of its own, on as many cores as the recipe has threads, with the same allocator settings. Time is the
median of the steps after the first, without saving. Memory is the peak resident size of the process, mapped files included.
Needs Linux and an idle machine: other load slows TRL's threads far more than Waggle's lanes, so check other_load.
"""

import argparse
import json
import os
import runpy
import statistics
import subprocess
import sys
import tempfile
from importlib.metadata import version
from pathlib import Path
from typing import NamedTuple

import psutil

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
LAUNCHER = os.environ.get("WAGGLE_LAUNCHER", str(ROOT / "waggle"))
AVX2 = {
    "ATEN_CPU_CAPABILITY": "avx2",
    "MKL_ENABLE_INSTRUCTIONS": "AVX2",
    "ONEDNN_MAX_CPU_ISA": "AVX2",
}


class Workload(NamedTuple):
    recipe: Path
    model: str
    cores: int
    overrides: tuple[str, ...] = ()


LORA = Workload(HERE / "lora-step.yaml", "HuggingFaceTB/SmolLM2-360M-Instruct", 1, ("engine.precision=float32",))
WORKLOADS = {
    "full": Workload(ROOT / "recipes/bench-against-trl.yaml", "HuggingFaceTB/SmolLM2-135M-Instruct", 2),
    "lora": LORA,
    "qlora": LORA._replace(overrides=(*LORA.overrides, "models.policy.quantization=nf4")),
}


class Result(NamedTuple):
    seconds: float
    peak_gib: float
    step_seconds: list[float]
    completion_tokens: float
    other_load: float  # CPU time that others took on these cores, relative to this side's


def busy_seconds() -> float:
    """Returns how long this process's cores have worked for anyone, other virtual machines included."""
    times = psutil.cpu_times(percpu=True)
    own = [times[core] for core in os.sched_getaffinity(0)]
    return float(sum(core.user + core.nice + core.system + core.steal for core in own))


def measure(command: list[str | Path], metrics: Path, environment: dict[str, str]) -> Result:
    """Runs a command that writes a metrics file. Exits if it fails."""
    before = busy_seconds()
    with subprocess.Popen(command, env=environment, stdout=sys.stderr) as process:
        _, status, usage = os.wait4(process.pid, 0)
    others = (busy_seconds() - before) / (usage.ru_utime + usage.ru_stime) - 1
    if status:
        sys.exit(f"Cannot compare: {command[0]} exited with {os.waitstatus_to_exitcode(status)}")
    steps = [step for step in map(json.loads, metrics.read_text().splitlines()) if "completions/mean_length" in step]
    seconds = [round(step["time/step"] - step.get("time/checkpoint", 0), 3) for step in steps]
    if len(seconds) < 2:
        sys.exit(f"Invalid steps: {len(seconds)} (must be >= 2, because the first is a warm-up)")
    tokens = statistics.mean(step["completions/mean_length"] for step in steps)
    return Result(
        round(statistics.median(seconds[1:]), 3), round(usage.ru_maxrss / 2**20, 2), seconds, tokens, round(max(0, others), 2)
    )


def model_folder(model: str) -> Path:
    # The benchmark runs from a checkout, where the package need not be installed.
    download = runpy.run_path(str(ROOT / "python/src/waggle/_download.py"))["download"]
    return Path(model if Path(model).is_dir() else download(model, ["*.json", "*.jinja", "*.safetensors"]))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workload", choices=WORKLOADS)
    parser.add_argument("--model", help="model folder or Hub id, instead of the workload's")
    parser.add_argument(
        "--set", action="append", default=[], metavar="KEY=VALUE", help="recipe override; TRL follows the precision and the sizes"
    )
    parser.add_argument("--trl", action="append", metavar="YAML", help="GRPOConfig arguments; if repeated, the fastest counts")
    parser.add_argument("--avx2", action="store_true", help="limit both sides' tensor kernels to AVX2")
    return parser.parse_args()


def main() -> None:
    given = parse_arguments()
    workload = WORKLOADS[given.workload]
    cores = sorted(os.sched_getaffinity(0))[: workload.cores]
    os.sched_setaffinity(0, cores)
    environment = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1", **os.environ, "CUDA_VISIBLE_DEVICES": ""}
    # The model is local by then, and importing bitsandbytes would fetch kernels from the Hub.
    environment |= {"HF_HUB_OFFLINE": "1", "OMP_NUM_THREADS": str(len(cores))} | (AVX2 if given.avx2 else {})
    overrides = [f"models.policy.path={model_folder(given.model or workload.model).resolve()}", *workload.overrides, *given.set]
    with tempfile.TemporaryDirectory() as folder:
        run, out = Path(folder, "run"), Path(folder, "trl.jsonl")
        options = [f"--set={override}" for override in overrides]
        ours = measure([LAUNCHER, "train", workload.recipe, "--run", run, *options], run / "metrics.jsonl", environment)
        tried = {
            settings: measure([sys.executable, HERE / "trl_steps.py", run / "recipe.yaml", settings, out], out, environment)
            for settings in given.trl or ["{}"]
        }
    fastest = min(tried.values(), key=lambda result: result.seconds)
    report = {
        "cores": len(cores),
        "versions": {name: version(name) for name in ("trl", "transformers", "torch")},
        "waggle": ours._asdict(),
        "trl": {settings: result._asdict() for settings, result in tried.items()},
        "speedup": round(fastest.seconds / ours.seconds, 2),
        "memory_ratio": round(ours.peak_gib / fastest.peak_gib, 2),
    }
    print(json.dumps(report))


if __name__ == "__main__":
    main()
