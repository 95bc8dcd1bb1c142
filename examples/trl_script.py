"""Trains a LoRA adapter to answer briefly, with a script for TRL in which only the import is changed."""

import argparse

from datasets import Dataset
from peft import LoraConfig
from waggle.trl import GRPOConfig, GRPOTrainer  # was: from trl import ...


def concise(completions: list[list[dict[str, str]]], **columns: object) -> list[float]:
    return [-abs(len(turns[0]["content"]) - 20) for turns in completions]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct")
    parser.add_argument("--steps", type=int, default=20)
    parser.add_argument("--output", default="models/trl-script")
    options = parser.parse_args()

    rows = [{"prompt": [{"role": "user", "content": f"What is {a} + {b}?"}]} for a in range(10) for b in range(10)]
    config = GRPOConfig(output_dir=options.output, max_steps=options.steps, learning_rate=2e-4, max_completion_length=32)
    trainer = GRPOTrainer(
        model=options.model,
        reward_funcs=concise,
        args=config,
        train_dataset=Dataset.from_list(rows),
        peft_config=LoraConfig(r=16),
    )
    trainer.train()
    trainer.save_model()


if __name__ == "__main__":
    main()
