"""Trains a model to write Python from MBPP's unit tests, which run in a sandbox on the executors."""

import argparse
from pathlib import Path

import waggle

MBPP = Path(__file__).resolve().parents[1] / "recipes/data/mbpp/mbpp.jsonl"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-360M-Instruct")
    parser.add_argument("--steps", type=int, default=10)
    parser.add_argument("--output", default="models/unit-tests")
    options = parser.parse_args()

    # MBPP's training split begins at problem 601.
    problems = waggle.session().read.json(str(MBPP)).where("task_id > 600").orderBy("task_id").limit(8 * options.steps)
    trainer = waggle.Grpo(options.model, "code", lora=16, steps=options.steps, problems=4, max_completion_length=192)
    model = trainer.fit(problems)

    outcomes = model.rollouts.selectExpr("reward", "substring_index(extra['judge/code'], ':', 1) AS outcome")
    outcomes.groupBy("reward", "outcome").count().show()
    model.write().overwrite().save(options.output)


if __name__ == "__main__":
    main()
