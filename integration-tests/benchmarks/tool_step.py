"""Times a GRPO step with tools beside TRL's, and the cost of tools that wait. Needs the wheel, TRL and an idle machine.

The weights are set so that every turn has the same length and calls the tool, which gives both trainers the same tokens.
Exits with 1 if a target is missed.
"""

import argparse
import itertools
import json
import random
import statistics
import sys
import tempfile
import time
from pathlib import Path
from runpy import run_path

import waggle

MODELS = run_path(str(Path(__file__).parents[1] / "src/test/python/support/tool_models.py"))
CALL = {"name": "lookup", "arguments": {"item": "tea"}}
PROBLEMS, GROUP_SIZE, CALLS, MAX_TOKENS = 4, 8, 4, 512
QUESTIONS = [{"prompt": [{"role": "user", "content": f"What do {n} teas cost?"}]} for n in range(10, 74)]
MIN_SPEEDUP, SLEEP_SECONDS, MAX_SLEEP_RATIO = 2, 0.2, 1.5


def tool(seconds: float):
    def lookup(item: str) -> str:
        """Returns the price of an item.

        Args:
            item: The name of the item.
        """
        time.sleep(seconds)
        return f"One {item} costs 3 dollars."

    return lookup


def noise(completions, **kwargs):
    return [random.random() for _ in completions]


def shared_settings(steps: int) -> dict:
    """One more step than is timed, because the first includes startup costs."""
    sizes = {"num_generations": GROUP_SIZE, "max_tool_calling_iterations": CALLS, "max_completion_length": MAX_TOKENS}
    return {"max_steps": steps + 1, "learning_rate": 1e-7, "bf16": False, "gradient_checkpointing": False, **sizes}


def time_waggle(model: Path, steps: int, sleep: float = 0, stage: str = "step") -> tuple[float, float]:
    """Returns the median seconds of a step or one of its stages, and the mean tokens of an episode."""
    settings = {"task.held-out": 0, "engine.slots": PROBLEMS * GROUP_SIZE}
    trainer = waggle.Grpo(model, noise, settings, tools=[tool(sleep)], problems=PROBLEMS, **shared_settings(steps))
    with tempfile.TemporaryDirectory() as folder:
        fitted = trainer.fit(QUESTIONS, folder)
        seconds = [row[f"time/{stage}"] for row in fitted.metrics.where("step > 1").collect()]
        return statistics.median(seconds), fitted.rollouts.selectExpr("avg(size(completion_tokens))").first()[0]


def time_trl(model: Path, steps: int) -> tuple[float, float]:
    """Returns the median seconds of a step, and the mean tokens of an episode."""
    from datasets import Dataset
    from transformers import TrainerCallback
    from trl import GRPOConfig, GRPOTrainer

    ends, lengths = [], []

    class Clock(TrainerCallback):
        def on_step_end(self, *arguments, **keywords):
            ends.append(time.perf_counter())

    def counted(completions, completion_ids, **kwargs):
        lengths.extend(map(len, completion_ids))
        return noise(completions)

    with tempfile.TemporaryDirectory() as folder:
        batches = {"per_device_train_batch_size": GROUP_SIZE, "gradient_accumulation_steps": PROBLEMS}
        config = GRPOConfig(folder, use_cpu=True, report_to=[], save_strategy="no", **batches, **shared_settings(steps))
        GRPOTrainer(str(model), counted, config, Dataset.from_list(QUESTIONS), callbacks=[Clock()], tools=[tool(0)]).train()
    return statistics.median(end - start for start, end in itertools.pairwise(ends)), statistics.mean(lengths)


def against_trl(options: argparse.Namespace, folder: Path) -> bool:
    model = MODELS["save_tool_model"](folder, CALL, base=options.model, words=options.words)
    (ours, our_tokens), (theirs, their_tokens) = time_waggle(model, options.steps), time_trl(model, options.steps)
    seconds, tokens = {"waggle": ours, "trl": theirs}, {"waggle": our_tokens, "trl": their_tokens}
    print(json.dumps({"seconds": seconds, "episode_tokens": tokens, "speedup": theirs / ours}))
    return theirs / ours >= MIN_SPEEDUP and our_tokens == their_tokens


def sleeping(options: argparse.Namespace, folder: Path) -> bool:
    model = MODELS["save_tool_model"](folder, CALL)
    # Only rollouts wait for tools. The first run warms up the JVM, and the order of the others cancels a drift.
    runs = [time_waggle(model, options.steps, sleep, "rollout")[0] for sleep in (0, 0, SLEEP_SECONDS, SLEEP_SECONDS, 0)]
    waiting, instant = (runs[2] + runs[3]) / 2, (runs[1] + runs[4]) / 2
    ratio = (waiting - instant) / (CALLS * SLEEP_SECONDS)
    print(json.dumps({"seconds": {"sleeping": waiting, "instant": instant}, "added_per_wait_of_one_episode": ratio}))
    return ratio <= MAX_SLEEP_RATIO


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("measurement", choices=["trl", "sleep"])
    parser.add_argument("--model", type=Path, default=MODELS["TINY"], help="folder of a ChatML Llama whose shape `trl` uses")
    parser.add_argument("--words", type=int, default=22, help="tokens before each call in `trl`")
    parser.add_argument("--steps", type=int, default=3)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        return int(not (against_trl if options.measurement == "trl" else sleeping)(options, Path(folder)))


if __name__ == "__main__":
    sys.exit(main())
