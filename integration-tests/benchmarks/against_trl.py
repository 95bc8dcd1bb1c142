"""Runs the same training steps in Waggle and then in TRL, on the CPU, and prints their time and peak memory as JSON.

Each side is a process of its own, on the workload's number of cores, with the same allocator settings. Time is the median of
the steps after the first, without saving and evaluation; a single step counts itself, with its startup costs. Memory is the
peak resident size of the process and its descendants, mapped files included. In GRPO, TRL gets the prompts, the images and the
completion lengths of Waggle's. Needs Linux and an idle machine, so check other_load. WAGGLE_LAUNCHER names another build of
Waggle.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
from importlib.metadata import version
from itertools import pairwise
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from machine import LAUNCHER, TreeMemory, busy_seconds, cpu_field, has_bfloat16_instructions, model_folder
from workloads import HERE, WORKLOADS

AVX2 = {
    "ATEN_CPU_CAPABILITY": "avx2",
    "MKL_ENABLE_INSTRUCTIONS": "AVX2",
    "ONEDNN_MAX_CPU_ISA": "AVX2",
    "WAGGLE_CPU_KERNELS": "avx2",
}
LOGP_DIFFERENCE = "sampling/logp_difference/max"


class Result(NamedTuple):
    seconds: float
    peak_gib: float
    step_seconds: list[float]
    step_tokens: list[int]  # of prompts and completions, without padding
    completion_tokens: float | None  # mean length; None without generation
    other_load: float  # CPU time that others took on these cores, relative to this side's


def read_steps(metrics: Path) -> list[dict[str, Any]]:
    return [step for step in map(json.loads, metrics.read_text().splitlines()) if "num_tokens" in step]


def measure(command: list[str | Path], metrics: Path, environment: dict[str, str]) -> Result:
    """Runs a command that writes a metrics file. Exits if it fails."""
    before = busy_seconds()
    with subprocess.Popen(command, env=environment, stdout=sys.stderr) as process, TreeMemory(process.pid) as tree:
        _, status, usage = os.wait4(process.pid, 0)
    others = (busy_seconds() - before) / (usage.ru_utime + usage.ru_stime) - 1
    if status:
        sys.exit(f"Cannot compare: {command[0]} exited with {os.waitstatus_to_exitcode(status)}")
    steps = read_steps(metrics)
    seconds = [round(step["time/step"] - step.get("time/checkpoint", 0) - step.get("time/evaluate", 0), 3) for step in steps]
    lengths = [step["completions/mean_length"] for step in steps if "completions/mean_length" in step]
    return Result(
        seconds=round(statistics.median(seconds[1:] or seconds), 3),
        # The kernel's peak is exact, but is that of the largest single process.
        peak_gib=round(max(usage.ru_maxrss * 1024, tree.peak_bytes) / 2**30, 2),
        step_seconds=seconds,
        step_tokens=[int(now - earlier) for earlier, now in pairwise([0, *(step["num_tokens"] for step in steps)])],
        completion_tokens=statistics.mean(lengths) if lengths else None,
        other_load=round(max(0, others), 2),
    )


def compare(ours: Result, run: Path, precision: str, candidates: list[str], environment: dict[str, str]) -> dict[str, Any]:
    """Repeats a run in TRL with each of the candidate settings, and compares it with the fastest."""
    out = run.with_name("trl.jsonl")
    tried = {
        settings: measure([sys.executable, HERE / "trl_steps.py", run, precision, settings, out], out, environment)
        for settings in candidates
    }
    fastest = min(tried.values(), key=lambda result: result.seconds)
    return {
        "versions": {name: version(name) for name in ("trl", "transformers", "torch")},
        "trl_precision": precision,
        "trl": {settings: result._asdict() for settings, result in tried.items()},
        "speedup": round(fastest.seconds / ours.seconds, 2),
        "memory_ratio": round(ours.peak_gib / fastest.peak_gib, 2),
    }


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workload", choices=WORKLOADS)
    parser.add_argument("--model", help="model folder or Hub id, instead of the workload's")
    parser.add_argument("--batch-size", type=int, help="prompts, examples or pairs per step, instead of the workload's")
    parser.add_argument(
        "--set", action="append", default=[], metavar="KEY=VALUE", help="recipe override; TRL follows the precision and the sizes"
    )
    peer = parser.add_mutually_exclusive_group()
    peer.add_argument("--trl", action="append", metavar="YAML", help="arguments of TRL's config; if repeated, the fastest counts")
    peer.add_argument("--without-trl", action="store_true", help="measure only Waggle, as for an older release")
    parser.add_argument("--avx2", action="store_true", help="limit both sides' tensor kernels to AVX2")
    return parser.parse_args()


def main() -> None:
    given = parse_arguments()
    workload = WORKLOADS[given.workload]
    if given.batch_size is not None:
        workload = workload._replace(batch_size=given.batch_size)
    cores = sorted(os.sched_getaffinity(0))[: workload.cores]
    os.sched_setaffinity(0, cores)
    environment = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1", **os.environ, "CUDA_VISIBLE_DEVICES": ""}
    # The model is local by then, and importing bitsandbytes would fetch kernels from the Hub.
    environment |= {"HF_HUB_OFFLINE": "1", "OMP_NUM_THREADS": str(len(cores))} | (AVX2 if given.avx2 else {})
    model, bfloat16 = given.model or workload.model, has_bfloat16_instructions() and not given.avx2
    with tempfile.TemporaryDirectory() as folder:
        run = Path(folder, "run")
        options = [f"--set={override}" for override in (*workload.prepare(model_folder(model), Path(folder)), *given.set)]
        ours = measure([LAUNCHER, "train", workload.recipe, "--run", run, *options], run / "metrics.jsonl", environment)
        precision = yaml.safe_load((run / "recipe.yaml").read_text())["engine"]["precision"]
        differences = [step[LOGP_DIFFERENCE] for step in read_steps(run / "metrics.jsonl") if LOGP_DIFFERENCE in step]
        report = {
            "workload": given.workload,
            "model": model,
            "cpu": cpu_field("model name"),
            "cores": len(cores),
            "bfloat16_instructions": bfloat16,
            "waggle_precision": precision,
            "waggle": ours._asdict(),
            LOGP_DIFFERENCE: max(differences, default=None),
        }
        if not given.without_trl:
            # Without those instructions Waggle computes in float32 by itself, but PyTorch emulates bfloat16, very slowly.
            report |= compare(ours, run, precision if bfloat16 else "float32", given.trl or [workload.trl], environment)
    print(json.dumps(report))


if __name__ == "__main__":
    main()
