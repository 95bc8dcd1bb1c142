"""TRL's side of against_trl.py: trl_steps.py RECIPE SETTINGS OUT

Trains the GRPO steps of a run's resolved recipe on the CPU, and writes one JSON line per step to OUT, with Waggle's metric
names. SETTINGS is a YAML map of GRPOConfig arguments.
"""

import json
import random
import sys
import time
from pathlib import Path
from typing import Any

import torch
import yaml
from datasets import Dataset
from peft import LoraConfig
from transformers import BitsAndBytesConfig, TrainerCallback
from trl import GRPOConfig, GRPOTrainer

Keys = dict[str, Any]


class StepTimer(TrainerCallback):
    """Times generation, scoring, the gradient and the update together."""

    def __init__(self) -> None:
        self.seconds: list[float] = []
        self._start = 0.0

    def on_step_begin(self, *_: object, **__: object) -> None:
        self._start = time.perf_counter()

    def on_step_end(self, *_: object, **__: object) -> None:
        self.seconds.append(time.perf_counter() - self._start)


def type_of(component: str | Keys) -> str:
    """A recipe writes a component without keys as its name."""
    return component if isinstance(component, str) else str(component["type"])


def prompts(task: Keys, policy: Keys, count: int) -> list[Keys]:
    """Returns rows of the addition task."""
    operands = random.Random(0).choices(range(task["min-operand"], task["max-operand"] + 1), k=2 * count)
    texts = [task["prompt"].format(a=a, b=b) for a, b in zip(operands[:count], operands[count:], strict=True)]
    plain = type_of(policy["prompts"]) == "plain"
    return [{"prompt": text if plain else [{"role": "user", "content": text}]} for text in texts]


def position(completions: list[object], **_: object) -> list[float]:
    """A reward that costs nothing and differs within each group."""
    return [float(index) for index in range(len(completions))]


def model_arguments(policy: Keys, precision: str) -> Keys:
    """In bfloat16 TRL keeps no float32 master weights, which is its fastest and smallest setting."""
    arguments = {"dtype": getattr(torch, precision), "device_map": "cpu"}
    if policy.get("quantization") == "nf4":
        nf4 = {"load_in_4bit": True, "bnb_4bit_quant_type": "nf4", "bnb_4bit_compute_dtype": arguments["dtype"]}
        arguments["quantization_config"] = BitsAndBytesConfig.from_dict(nf4)
    return arguments


def lora(adapter: Keys) -> LoraConfig:
    return LoraConfig(r=adapter["rank"], lora_alpha=adapter["alpha"], target_modules="all-linear", task_type="CAUSAL_LM")


def config(recipe: Keys, settings: Keys, folder: Path) -> GRPOConfig:
    """Returns the recipe's work as TRL's arguments. A micro-batch is one group unless the settings say otherwise."""
    (phase,) = recipe["phases"]
    group, sampling = phase["allocator"]["group-size"], phase["sampler"]["settings"]
    micro_batch = settings.get("per_device_train_batch_size", group)
    passes, rest = divmod(phase["problems"] * group, micro_batch)
    if rest:
        sys.exit(f"Invalid per_device_train_batch_size: {micro_batch} (must divide {phase['problems'] * group} completions)")
    model = model_arguments(recipe["models"]["policy"], recipe["engine"]["precision"])
    arguments = {
        "max_steps": phase["steps"],
        "num_generations": group,
        "per_device_train_batch_size": micro_batch,
        "gradient_accumulation_steps": passes,
        "max_completion_length": sampling["max-tokens"],
        "generation_kwargs": {"min_new_tokens": sampling["min-tokens"]},
        "learning_rate": phase["optimizer"]["learning-rate"],
        "beta": 0.0,
        "activation_checkpointing": False,
        "optim": "adamw_torch_fused",
        "bf16": False,
        **settings,
        "model_init_kwargs": model | settings.get("model_init_kwargs", {}),
    }
    return GRPOConfig(str(folder), use_cpu=True, save_strategy="no", report_to=[], logging_steps=1, **arguments)


def train(recipe: Keys, settings: Keys, out: Path) -> GRPOTrainer:
    policy, (phase,), timer = recipe["models"]["policy"], recipe["phases"], StepTimer()
    trainer = GRPOTrainer(
        model=policy["path"],
        reward_funcs=position,
        args=config(recipe, settings, out.parent / "trl"),
        train_dataset=Dataset.from_list(prompts(recipe["task"], policy, phase["steps"] * phase["problems"])),
        peft_config=lora(policy["adapter"]) if type_of(policy["adapter"]) == "lora" else None,
        callbacks=[timer],
    )
    trainer.train()
    lengths = [step["completions/mean_length"] for step in trainer.state.log_history[:-1]]
    steps = [
        {"time/step": seconds, "completions/mean_length": length} for seconds, length in zip(timer.seconds, lengths, strict=True)
    ]
    out.write_text("".join(json.dumps(step) + "\n" for step in steps))
    return trainer


if __name__ == "__main__":
    train(yaml.safe_load(Path(sys.argv[1]).read_text()), yaml.safe_load(sys.argv[2]), Path(sys.argv[3]))
