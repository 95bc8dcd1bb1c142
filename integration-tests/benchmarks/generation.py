"""Times `waggle bench --generation` and transformers' `generate` on the same work, in float32 on the CPU.

Both use one thread per available core; restrict them with `taskset`. Each reports its fastest round after a warm-up.
Needs Linux and an idle machine. Exits with 1 below a speedup of 1.5.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

import torch
import transformers

MIN_SPEEDUP = 1.5
ROUNDS = 2
LAUNCHER = os.environ.get("WAGGLE_LAUNCHER", str(Path(__file__).resolve().parents[2] / "waggle"))


class Work(NamedTuple):
    sequences: int
    prompt_tokens: int
    new_tokens: int


class Timing(NamedTuple):
    seconds: float
    cpu_seconds: float


def time_waggle(model: str) -> tuple[Work, Timing]:
    """Returns the work that Waggle's benchmark does, and its duration."""
    command = [LAUNCHER, "bench", "--generation", "--gpu", "none", "--model", model]
    output = subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout
    wall, cpu = re.findall(r"(\d+) sequences of (\d+) \+ (\d+) tokens +([\d.]+)", output.replace(",", ""))
    return Work(*map(int, wall[:3])), Timing(float(wall[3]), float(cpu[3]))


def time_transformers(name: str, work: Work) -> Timing:
    """Samples at temperature 1 without filters, which is the cheapest sampling in transformers."""
    model = transformers.AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32).eval()
    model.generation_config = transformers.GenerationConfig(do_sample=True, top_k=0, pad_token_id=0)
    vocabulary = model.config.get_text_config().vocab_size
    prompts = (31 * torch.arange(work.sequences).unsqueeze(1) + 7 * torch.arange(work.prompt_tokens)) % vocabulary

    def generate(tokens: int) -> Timing:
        wall, cpu = time.perf_counter(), time.process_time()
        ids = model.generate(prompts, attention_mask=torch.ones_like(prompts), max_new_tokens=tokens)
        assert ids.shape == (work.sequences, work.prompt_tokens + tokens)
        return Timing(round(time.perf_counter() - wall, 2), round(time.process_time() - cpu, 2))

    generate(4)
    rounds = [generate(work.new_tokens) for _ in range(ROUNDS)]
    return Timing(min(each.seconds for each in rounds), min(each.cpu_seconds for each in rounds))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--model", default="distilbert/distilgpt2", help="model folder or Hub id")
    model = parser.parse_args().model
    torch.set_num_threads(len(os.sched_getaffinity(0)))
    transformers.logging.disable_progress_bar()
    work, ours = time_waggle(model)
    theirs = time_transformers(model, work)
    speedup = theirs.seconds / ours.seconds
    result = {
        "workload": "generation",
        **work._asdict(),
        "threads": torch.get_num_threads(),
        "versions": {"transformers": transformers.__version__, "torch": torch.__version__},
        "waggle": ours._asdict(),
        "transformers": theirs._asdict(),
        "speedup": round(speedup, 2),
        "cpu_speedup": round(theirs.cpu_seconds / ours.cpu_seconds, 2),
    }
    print(json.dumps(result))
    return int(speedup < MIN_SPEEDUP)


if __name__ == "__main__":
    sys.exit(main())
