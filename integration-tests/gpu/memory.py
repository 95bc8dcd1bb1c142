#!/usr/bin/env python3
"""Counts the GPU memory of the engine's CUDA branches on PyTorch's meta device, and compares it with Waggle's plan.

Needs PyTorch but no GPU. The micro-batches and the plan come from ./waggle, which builds itself on first use.
Prints a line of JSON for each shape and mix of lengths, and exits with 1 if a peak exceeds its plan.
peak_gib and planned_gib cover training and scoring, without weights and gradients.
total_gib and planned_total_gib include those on the device. With --gpu-gib, total_gib must leave a tenth of the GPU free.
"""

import argparse
import importlib.util
import itertools
import json
import math
import os
import random
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
LAUNCHER = os.environ.get("WAGGLE_LAUNCHER", HERE.parents[1] / "waggle")
SHAPES = json.loads((HERE / "shapes.json").read_text())

# The length of each prompt, and those of its completions.
Mix = list[tuple[int, list[int]]]


def positive(text: str) -> int:
    if not re.fullmatch(r"[1-9]\d*", text):
        raise argparse.ArgumentTypeError(f"{text} (must be an integer >= 1)")
    return int(text)


def completions(text: str) -> list[int]:
    parts = [re.fullmatch(r"(?:([1-9]\d*)x)?([1-9]\d*)", part.strip()) for part in text.split(",")]
    if not all(parts):
        raise argparse.ArgumentTypeError(f"{text} (must be COUNTxLENGTH,… with numbers >= 1, such as 1x512,159x40)")
    return [int(part[2]) for part in parts for _ in range(int(part[1] or 1))]


def configs(text: str) -> dict[str, Any]:
    try:
        return {name: SHAPES.get(name) or json.loads(Path(name, "config.json").read_text()) for name in text.split(",")}
    except (OSError, ValueError) as error:
        raise argparse.ArgumentTypeError(f"{error} (must be a model folder, or among {', '.join(SHAPES)})") from error


def sweep(tokens: int, context: int, seed: int) -> Iterator[tuple[str, Mix]]:
    """Yields seven extreme mixes of at most so many tokens, then random ones."""
    longest = min(tokens, context)
    half = longest // 2
    yield "longest completions", [(1, [longest - 1])] * (tokens // longest)
    yield "long prompt, one-token completions", [(half, [1] * (tokens - half))]
    yield "one long completion among short ones", [(1, [half] + [2] * ((tokens - half - 1) // 2))]
    yield "many prompts", [(1, [2, 2])] * (tokens // 5)
    yield "one long prompt among short ones", [(half, [2, 2])] + [(1, [1])] * ((tokens - half - 4) // 2)
    yield "long prompt, short completions", [(half, [3] * ((tokens - half) // 3))]
    yield "longest prompts", [(longest - 2, [1, 1])] * (tokens // longest)
    for number in itertools.count(seed):
        yield f"seed {number}", random_mix(random.Random(number), tokens, half)


def random_mix(generator: random.Random, tokens: int, longest: int) -> Mix:
    def log_uniform(most: int) -> int:
        return round(most ** generator.random())

    mix: Mix = []
    while tokens > 1:
        prompt, lengths = log_uniform(min(longest, tokens - 1)), []
        tokens -= prompt
        for _ in range(log_uniform(64)):
            if tokens > 0:
                lengths.append(log_uniform(min(longest, tokens)))
                tokens -= lengths[-1]
        mix.append((prompt, lengths))
    return mix


def workloads(given: argparse.Namespace) -> Iterator[tuple[dict[str, str], dict[str, Any]]]:
    """Yields labels, and the lines that GpuWorkload.java reads."""
    for shape, config in given.shape.items():
        mixes = [("given", [(given.prompt, given.completions)] * given.groups)]
        if given.sweep:
            text = config.get("text_config", config)
            context = text.get("max_position_embeddings") or text.get("n_positions") or given.micro_batch_tokens
            mixes = itertools.islice(sweep(given.micro_batch_tokens, context, given.seed), given.sweep)
        if given.layers:
            config = config | {"n_layer" if "n_layer" in config else "num_hidden_layers": given.layers}
        for name, mix in mixes:
            workload = {
                "config": json.dumps(config),
                "loraRank": given.lora,
                "quantization": given.quantization,
                "offload": given.offload,
                "gpuBytes": given.gpu_gib * 2**30 if given.gpu_gib else sys.maxsize,
                "precision": given.precision,
                "activations": "recomputed" if given.gradient_checkpointing else "kept",
                "microBatchTokens": given.micro_batch_tokens,
                "headChunkTokens": given.head_chunk_tokens,
                "slots": given.slots,
                "groups": [{"prompt": prompt, "completions": lengths} for prompt, lengths in mix],
            }
            yield {"shape": shape, "mix": name}, workload


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--shape", type=configs, default="qwen2.5-0.5b", help="model folders, or among " + ", ".join(SHAPES))
    parser.add_argument("--layers", type=positive, help="replaces the number of layers, to count faster")
    parser.add_argument("--lora", type=positive, nargs="?", const=16, default=0, metavar="RANK", help="on all linear layers")
    parser.add_argument("--quantization", choices=["none", "nf4"], default="none", help="of the base model; needs --lora")
    parser.add_argument("--gpu-gib", type=positive, help="GPU to fit; by default, one sequence then fills a micro-batch")
    parser.add_argument("--prompt", type=positive, default=50, help="tokens of the shared prompt")
    parser.add_argument("--completions", type=completions, help="default: 1x512,159x40", metavar="COUNTxLENGTH,…")
    parser.add_argument("--groups", type=positive, default=1, help="prompts, each with these completions")
    parser.add_argument("--sweep", type=positive, metavar="N", help="counts N mixes instead: 7 extreme ones, then random ones")
    parser.add_argument("--seed", type=int, default=0, help="of the first random mix")
    engine = parser.add_argument_group("engine settings, with a recipe's defaults on a GPU")
    engine.add_argument("--gradient-checkpointing", action=argparse.BooleanOptionalAction, default=True)
    engine.add_argument("--offload", choices=["auto", "none", "activations", "base"], default="auto")
    engine.add_argument("--precision", choices=["bfloat16", "float32"], default="bfloat16")
    engine.add_argument("--micro-batch-tokens", type=positive, default=8192)
    engine.add_argument("--head-chunk-tokens", type=positive, default=1024)
    engine.add_argument("--slots", type=positive, default=256)
    given = parser.parse_args()
    if not given.lora and (given.quantization == "nf4" or given.offload == "base"):
        parser.error("--quantization nf4 and --offload base need --lora")
    if given.offload in ("activations", "base") and not given.gradient_checkpointing:
        parser.error("--offload needs gradient checkpointing")
    if given.completions is None:
        given.completions = [given.micro_batch_tokens - given.prompt] if given.gpu_gib else completions("1x512,159x40")
    if importlib.util.find_spec("torch") is None:
        parser.exit(2, f"Cannot import PyTorch in {sys.executable}: run `pip install torch` (a CPU build is enough)\n")
    return given


def main() -> int:
    given = arguments()
    labels, lines = zip(*workloads(given), strict=True)
    plans = subprocess.run([LAUNCHER, "gpu-plan"], input="\n".join(map(json.dumps, lines)), stdout=subprocess.PIPE, text=True)
    if plans.returncode != 0:
        return plans.returncode
    from replay import count  # Importing PyTorch takes seconds, so bad input is reported first.

    exceeded = False
    for label, plan in zip(labels, plans.stdout.splitlines(), strict=True):
        result = count(json.loads(plan), given.precision, given.gradient_checkpointing)
        print(json.dumps(label | result), flush=True)
        exceeded |= any(result.get(f"{kind}peak_gib", 0) > result.get(f"{kind}planned_gib", 0) for kind in ("", "decoding_"))
        exceeded |= result["total_gib"] > min(result["planned_total_gib"], 0.9 * (given.gpu_gib or math.inf))
    return int(exceeded)


if __name__ == "__main__":
    sys.exit(main())
