"""Compares runs that state no length or rate with a sweep of both, on small and larger tables. Prints a Markdown table.

A gain is over the starting model, on test rows that no run sees. Measurements that the folder already has are kept.
"""

import argparse
import csv
import json
import multiprocessing
import random
import shutil
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import waggle
from default_rates import PLAIN, SMOLLM2, Rows, pairs, share_preferred, share_right, share_summed
from waggle.estimator import Method

SMALL, LARGE = 100, 2000
INTENTS = {SMALL: 10, LARGE: 20}


class Task(NamedTuple):
    """`table` gives the training and test rows for a size, and `passes` the sweep's lengths for each size."""

    trainer: Callable[..., Method]
    table: Callable[[Path, int], tuple[Rows, Rows]]
    score: Callable[[waggle.Model, Rows], float]
    rates: list[float]
    passes: dict[int, list[int]]


class Trial(NamedTuple):
    """One run. A rate and passes of 0 are left to the defaults, and negative passes stand for the starting model."""

    task: str
    rows: int
    rate: float = 0
    passes: int = 0

    def file(self, folder: Path) -> Path:
        return folder / f"{self.task}-{self.rows}-{self.rate}-{self.passes}.json"


def tickets(first: int, banking77: Path, rows: int) -> tuple[Rows, Rows]:
    """Returns equally many training tickets of every third frequent intent from the `first` on, and all their test tickets."""
    files: dict[str, dict[str, Rows]] = {"train": {}, "test": {}}
    for name, by_intent in files.items():
        with open(banking77 / f"{name}.csv", newline="", encoding="utf-8") as file:
            for row in csv.DictReader(file):
                ticket = {
                    "prompt": f"Customer: {row['text'].strip()}\nIntent:",
                    "answer": " " + row["category"].replace("_", " "),
                }
                by_intent.setdefault(row["category"], []).append(ticket)
    frequent = sorted(intent for intent, own in files["train"].items() if len(own) >= LARGE // INTENTS[LARGE])
    intents, draw = frequent[first::3][: INTENTS[rows]], random.Random(0)
    train = [row for intent in intents for row in draw.sample(files["train"][intent], rows // len(intents))]
    return train, [row for intent in intents for row in files["test"][intent]]


def preferences(banking77: Path, rows: int) -> tuple[Rows, Rows]:
    train, test = tickets(2, banking77, rows)
    return pairs(train), pairs(test)


def sums(_: Path, rows: int) -> tuple[Rows, Rows]:
    problems = [{"prompt": f"{a} + {b} =", "answer": str(a + b)} for a in range(50) for b in range(50)]
    random.Random(0).shuffle(problems)
    return problems[:rows], problems[LARGE:]


SUPERVISED = {SMALL: [3, 10, 30], LARGE: [1, 3, 6]}
GRPO = partial(waggle.Grpo, reward="math", max_completion_length=4)
TASKS = {
    "SFT": Task(waggle.Sft, partial(tickets, 0), share_right, [1e-4, 3e-4, 1e-3], SUPERVISED),
    "LoRA": Task(partial(waggle.Sft, lora=True), partial(tickets, 1), share_right, [3e-4, 1e-3, 3e-3], SUPERVISED),
    "DPO": Task(waggle.Dpo, preferences, share_preferred, [3e-5, 1e-4, 3e-4], SUPERVISED),
    "GRPO": Task(GRPO, sums, share_summed, [3e-6, 1e-5, 3e-5], {SMALL: [10, 50], LARGE: [1, 6]}),
}


def sweep(name: str, rows: int) -> list[Trial]:
    return [Trial(name, rows, rate, passes) for passes in TASKS[name].passes[rows] for rate in TASKS[name].rates]


def keywords(trial: Trial) -> dict[str, Any]:
    if trial.passes == 0:
        return {"settings": PLAIN}
    # Only a trained model has plain prompts, so the starting model takes one step that is too small to change it.
    length = {"steps": 1, "learning_rate": 1e-30} if trial.passes < 0 else {"passes": trial.passes, "learning_rate": trial.rate}
    return {"settings": PLAIN | {"checkpoints.result": "last"}, "evaluate_every": 0, **length}


def measure(given: argparse.Namespace, trial: Trial) -> None:
    waggle.session(spark_master="local[2]")
    task, run = TASKS[trial.task], trial.file(given.folder).with_suffix("")
    train, test = task.table(given.banking77, trial.rows)
    shutil.rmtree(run, ignore_errors=True)
    start = time.perf_counter()
    model = task.trainer(given.model, **keywords(trial)).fit(train, run)
    steps = [step.asDict() for step in model.metrics.collect()]
    result = {"rate": max(step.get("lr") or 0 for step in steps), "steps": max(step["step"] for step in steps)}
    result |= {"seconds": time.perf_counter() - start, "score": task.score(model, test)}
    trial.file(given.folder).write_text(json.dumps(result))
    shutil.rmtree(run / "checkpoints")


def line(name: str, rows: int, folder: Path) -> str:
    trials = [Trial(name, rows, passes=-1), Trial(name, rows), *sweep(name, rows)]
    start, default, *swept = (json.loads(trial.file(folder).read_text()) for trial in trials)
    best = max(swept, key=lambda result: result["score"])
    cells = [f"{result['score']:.3f} at {result['rate']:.1e}, {result['steps']} steps" for result in (best, default)]
    share = (default["score"] - start["score"]) / (best["score"] - start["score"])
    return f"| {name} | {rows:,} | {start['score']:.3f} | {' | '.join(cells)} | {share:.0%} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("banking77", type=Path, help="the folder with train.csv and test.csv")
    parser.add_argument("folder", type=Path, help="where runs and measurements are written")
    parser.add_argument("--model", default=SMOLLM2, help="model folder or Hub id")
    parser.add_argument("--tasks", nargs="+", choices=TASKS, default=list(TASKS))
    parser.add_argument("--jobs", type=int, default=1, help="runs at the same time, each in a JVM of its own")
    given = parser.parse_args()
    given.folder.mkdir(parents=True, exist_ok=True)
    tables = [(name, rows) for rows in (SMALL, LARGE) for name in given.tasks]
    trials = [Trial(name, rows, passes=passes) for passes in (0, -1) for name, rows in tables]
    trials += [trial for name, rows in tables for trial in sweep(name, rows)]
    with multiprocessing.get_context("spawn").Pool(given.jobs) as pool:
        pool.map(partial(measure, given), [trial for trial in trials if not trial.file(given.folder).exists()], chunksize=1)
    print("| Method | Rows | Before | Best of the sweep | Default | Share of the gain |", "|---|--:|--:|--:|--:|--:|", sep="\n")
    print(*(line(name, rows, given.folder) for name, rows in sorted(tables)), sep="\n")


if __name__ == "__main__":
    main()
