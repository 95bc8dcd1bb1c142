"""The work that against_trl.py compares. No workload sets an engine key, so Waggle runs with its defaults."""

import json
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

HERE = Path(__file__).resolve().parent
SMALL, MEDIUM = "HuggingFaceTB/SmolLM2-135M-Instruct", "HuggingFaceTB/SmolLM2-360M-Instruct"

Row = dict[str, Any]


def turn(role: str, text: str) -> list[Row]:
    return [{"role": role, "content": text}]


def question(problem: Row, _: Row) -> Row:
    return {"prompt": turn("user", problem["question"] + " Think step by step.")}


def example(problem: Row, _: Row) -> Row:
    return {"prompt": turn("user", problem["question"]), "completion": turn("assistant", problem["answer"])}


def pair(problem: Row, other: Row) -> Row:
    answers = {"chosen": turn("assistant", problem["answer"]), "rejected": turn("assistant", other["answer"])}
    return {"prompt": turn("user", problem["question"]), **answers}


class Workload(NamedTuple):
    recipe: Path
    model: str
    cores: int
    batch_key: str
    batch_size: int
    # Makes a row of a GSM8K problem and the next one; None if the recipe has a task of its own.
    row: Callable[[Row, Row], Row] | None = None
    overrides: tuple[str, ...] = ()
    # The arguments of TRL's config, as YAML.
    trl: str = "{}"

    def prepare(self, model: Path, folder: Path) -> list[str]:
        """Writes the data to the folder, and returns the recipe's overrides.

        The data is exactly one batch, so that both sides train on the same rows in every step, however they shuffle.
        """
        overrides = [f"models.policy.path={model}", f"{self.batch_key}={self.batch_size}", *self.overrides]
        if self.row is None:
            return overrides
        problems = [json.loads(line) for line in (HERE / "gsm8k/problems.jsonl").read_text().splitlines()]
        if not 1 <= self.batch_size <= len(problems):
            sys.exit(f"Invalid --batch-size: {self.batch_size} (must be in [1, {len(problems)}])")
        rows = map(self.row, problems[: self.batch_size], problems[1:] + problems[:1])
        (folder / "rows.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
        return [*overrides, f"task.path={folder / 'rows.jsonl'}"]


PROBLEMS = "phases.grpo.problems"
# With sequences of hundreds of tokens and unequal lengths, TRL is fastest on a CPU with micro-batches of one row.
SINGLE_ROWS = "{per_device_train_batch_size: 1}"
LORA = Workload(HERE / "lora-step.yaml", MEDIUM, 1, PROBLEMS, 1)
WORKLOADS = {
    # The engine keys of this recipe are for `waggle bench`.
    "full": Workload(HERE.parents[1] / "recipes/bench-against-trl.yaml", SMALL, 2, PROBLEMS, 4, overrides=("engine={}",)),
    "lora": LORA,
    "qlora": LORA._replace(overrides=("models.policy.quantization=nf4",)),
    "gsm8k": Workload(HERE / "gsm8k-step.yaml", SMALL, 2, PROBLEMS, 2, question, trl=SINGLE_ROWS),
    "sft": Workload(HERE / "sft-step.yaml", SMALL, 2, "phases.sft.batch-size", 8, example, trl=SINGLE_ROWS),
    "dpo": Workload(HERE / "dpo-step.yaml", SMALL, 2, "phases.dpo.batch-size", 4, pair, trl=SINGLE_ROWS),
}
