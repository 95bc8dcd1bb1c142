"""TRL's side of against_trl.py: trl_steps.py RUN PRECISION SETTINGS OUT

Repeats the steps of a run of GRPO, SFT or DPO on the CPU, and writes one JSON line per step to OUT, with Waggle's metric names.
SETTINGS is a YAML map of arguments of the trainer's config.
"""

import json
import sys
import time
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pyarrow.parquet as pq
import torch
import yaml
from datasets import Dataset, Image
from peft import LoraConfig
from transformers import AutoProcessor, BitsAndBytesConfig, LogitsProcessor, LogitsProcessorList, Trainer, TrainerCallback
from trl import DPOConfig, DPOTrainer, GRPOConfig, GRPOTrainer, SFTConfig, SFTTrainer

Keys = dict[str, Any]
# The modules of SmolVLM that Waggle keeps frozen. By default, TRL would adapt them too.
TOWER = r"model\.(vision_model|connector)\..*"


class StepTimer(TrainerCallback):
    """Times generation, scoring, the gradient and the update together."""

    def __init__(self) -> None:
        self.seconds: list[float] = []
        self._start = 0.0

    def on_step_begin(self, *_: object, **__: object) -> None:
        self._start = time.perf_counter()

    def on_step_end(self, *_: object, **__: object) -> None:
        self.seconds.append(time.perf_counter() - self._start)


class FixedLengths(LogitsProcessor):
    """Ends each completion of one call of `generate` at a given length, which counts its end-of-sequence token."""

    def __init__(self, lengths: list[int], prompt_length: int, ends: list[int]) -> None:
        self._last_places = torch.tensor(lengths) + prompt_length - 1
        self._ends = ends

    def __call__(self, input_ids: torch.Tensor, scores: torch.Tensor) -> torch.Tensor:
        ending = self._last_places == input_ids.size(1)
        scores[:, self._ends] = -torch.inf
        scores[ending] = -torch.inf
        scores[ending, self._ends[0]] = 0
        return scores


def fix_lengths(trainer: GRPOTrainer, steps: Iterable[list[int]]) -> None:
    """Makes each step's completions as long as given. The sides sample different texts, and a step's cost follows the lengths."""
    generate, remaining = trainer.model.generate, iter(steps)

    def generate_fixed(input_ids: torch.Tensor, **arguments: object) -> torch.Tensor:
        lengths = FixedLengths(next(remaining), input_ids.size(1), trainer.eos_token_ids)
        return generate(input_ids=input_ids, logits_processor=LogitsProcessorList([lengths]), **arguments)

    trainer.model.generate = generate_fixed


def rollouts(run: Path) -> list[list[Keys]]:
    """Returns each step's completions, group by group."""
    columns = ["group_id", "sample", "prompt", "chat", "completion_tokens"]
    tables = [pq.read_table(step, columns=columns) for step in sorted(run.glob("rollouts/step=*"))]
    return [table.sort_by([("group_id", "ascending"), ("sample", "ascending")]).to_pylist() for table in tables]


def image_files(run: Path, completion: Keys) -> list[str]:
    """Returns the run's copies of the images in a completion's prompt."""
    messages = json.loads(completion["chat"] or "{}").get("messages", [])
    parts = [part for message in messages if isinstance(message["content"], list) for part in message["content"]]
    return [str(run / part["image"]) for part in parts if part["type"] == "image"]


def type_of(component: str | Keys) -> str:
    """A recipe writes a component without keys as its name."""
    return component if isinstance(component, str) else str(component["type"])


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


def image_arguments(run: Path, images: list[str], adapter: LoraConfig | None) -> Keys:
    """Returns the trainer's arguments for the run's image sizes and a frozen tower. Exits if the comparison would be unfair."""
    if len(set(images)) < len(images):
        sys.exit("Cannot compare: an image is in several groups, and Waggle has cached its embeddings (take fewer steps)")
    if adapter is None:
        sys.exit("Cannot compare: without an adapter, TRL would train the tower too")
    return {
        "processing_class": AutoProcessor.from_pretrained(max(run.glob("checkpoints/*/policy")), padding_side="left"),
        "peft_config": replace(adapter, exclude_modules=TOWER),
    }


def micro_batches(rows: int, default: int, settings: Keys) -> Keys:
    """Divides a step's rows into micro-batches of the default size, unless the settings give another."""
    size = settings.get("per_device_train_batch_size", default)
    if rows % size:
        sys.exit(f"Invalid per_device_train_batch_size: {size} (must divide the {rows} rows of a step)")
    return {"per_device_train_batch_size": size, "gradient_accumulation_steps": rows // size}


def grpo_trainer(run: Path, recipe: Keys, settings: Keys, **arguments: object) -> GRPOTrainer:
    """Returns a trainer on the run's prompts, images and completion lengths, in its order."""
    (phase,), steps = recipe["phases"], rollouts(run)
    group, plain = phase["allocator"]["group-size"], type_of(recipe["models"]["policy"]["prompts"]) == "plain"
    firsts = [completion for step in steps for completion in step[::group]]
    texts, images = [first["prompt"] for first in firsts], [file for first in firsts for file in image_files(run, first)]
    rows = Dataset.from_dict({"prompt": [text if plain else [{"role": "user", "content": text}] for text in texts]})
    if images:
        rows = rows.add_column("image", images).cast_column("image", Image())
        arguments |= image_arguments(run, images, arguments["peft_config"])
    config = GRPOConfig(
        num_generations=group,
        max_completion_length=phase["sampler"]["settings"]["max-tokens"],
        shuffle_dataset=False,
        **micro_batches(phase["problems"] * group, group, settings) | {"beta": 0.0} | settings,
    )
    trainer = GRPOTrainer(reward_funcs=position, args=config, train_dataset=rows, **arguments)
    fix_lengths(trainer, [[len(completion["completion_tokens"]) for completion in step] for step in steps])
    return trainer


def offline_trainer(recipe: Keys, settings: Keys, **arguments: object) -> Trainer:
    """Returns a trainer for SFT or DPO on the recipe's file, which is one batch."""
    (phase,) = recipe["phases"]
    trainer, config = {"sft": (SFTTrainer, SFTConfig), "pairs": (DPOTrainer, DPOConfig)}[phase["type"]]
    rows = [json.loads(line) for line in Path(recipe["task"]["path"].removeprefix("file:")).read_text().splitlines()]
    batches = micro_batches(phase["batch-size"], phase["batch-size"], settings)
    return trainer(args=config(**batches | settings), train_dataset=Dataset.from_list(rows), **arguments)


def common_settings(recipe: Keys, precision: str, settings: Keys, folder: Path) -> Keys:
    """Returns the arguments that all of TRL's configs take."""
    (phase,) = recipe["phases"]
    return {
        "output_dir": str(folder),
        "use_cpu": True,
        "save_strategy": "no",
        "report_to": [],
        "logging_steps": 1,
        "max_steps": phase["steps"],
        "learning_rate": phase["optimizer"]["learning-rate"],
        "activation_checkpointing": False,
        "optim": "adamw_torch_fused",
        "bf16": False,
        **settings,
        "model_init_kwargs": model_arguments(recipe["models"]["policy"], precision) | settings.get("model_init_kwargs", {}),
    }


def train(run: Path, precision: str, settings: Keys, out: Path) -> Trainer:
    recipe, timer = yaml.safe_load((run / "recipe.yaml").read_text()), StepTimer()
    policy, settings = recipe["models"]["policy"], common_settings(recipe, precision, settings, out.parent / "trl")
    adapter = lora(policy["adapter"]) if type_of(policy["adapter"]) == "lora" else None
    arguments = {"model": policy["path"], "peft_config": adapter, "callbacks": [timer]}
    generates = recipe["phases"][0]["type"] == "rl"
    trainer = grpo_trainer(run, recipe, settings, **arguments) if generates else offline_trainer(recipe, settings, **arguments)
    trainer.train()
    steps = zip(trainer.state.log_history[:-1], timer.seconds, strict=True)
    out.write_text("".join(json.dumps(step | {"time/step": seconds}) + "\n" for step, seconds in steps))
    return trainer


if __name__ == "__main__":
    train(Path(sys.argv[1]), sys.argv[2], yaml.safe_load(sys.argv[3]), Path(sys.argv[4]))
