"""Trains one model on both sides, from the same weights. Every batch holds all rows, so their order does not matter."""

import json
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from datasets import Dataset
from peft import LoraConfig, PeftModel, get_peft_model
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, AutoTokenizer, PreTrainedModel, Trainer

from parity import differences
from parity.methods import Example, Method
from parity.rows import CORPUS
from support.chat_models import QWEN3, Family
from support.cli import SPARK, Row, SharedJvm, from_jsonl, to_jsonl
from support.reference import LEARNING_RATE, STEPS, trainer_settings


@dataclass(frozen=True)
class Trained:
    """The metrics of each step, and the folder of the model or adapter after the last one."""

    metrics: list[Row]
    model: Path


def write_recipe(folder: Path, method: Method, model: Row) -> Path:
    """Writes the method's rows, and a recipe with the settings of `trainer_settings`."""
    data, recipe = folder / "rows.jsonl", folder / "recipe.yaml"
    data.write_text(to_jsonl(method.rows))
    optimizer = {"learning-rate": LEARNING_RATE, "schedule": {"shape": "constant", "warm-up": 0}}
    keys = {
        "models": {"trained": model},
        "task": {"path": str(data), "held-out": 0},
        "engine": {"precision": "float32", "threads-per-lane": 1},
        "phases": [{"type": method.phase, "steps": STEPS, "batch-size": len(method.rows), "optimizer": optimizer}],
    }
    recipe.write_text(json.dumps(keys))
    return recipe


def train(waggle: SharedJvm, recipe: Path) -> Trained:
    run = recipe.parent / "run"
    waggle("train", recipe, "--run", run, *SPARK)
    return Trained(from_jsonl((run / "metrics.jsonl").read_text()), run / "checkpoints" / f"step-{STEPS:06}" / "trained")


@dataclass
class Comparison:
    """One method on one model family. Each side runs once, when a test first reads its results."""

    waggle: SharedJvm
    folder: Path
    method: Method
    family: Family
    lora: bool

    @cached_property
    def waggle_examples(self) -> list[Example]:
        file = self.folder / "examples.jsonl"
        self.waggle("check", self._recipe, "--examples", file, *SPARK)
        return sorted(Example(row["kind"], row["input_ids"], row["loss_mask"]).trimmed() for row in from_jsonl(file.read_text()))

    @cached_property
    def trl_examples(self) -> list[Example]:
        trainer = self._trainer
        return sorted(example.trimmed() for row in trainer.train_dataset for example in self.method.examples(trainer, row))

    @cached_property
    def by_waggle(self) -> Trained:
        return train(self.waggle, self._recipe)

    @cached_property
    def by_trl(self) -> Trained:
        self._trainer.train()
        self._trainer.save_model()
        return Trained(self._trainer.state.log_history[:STEPS], Path(self._trainer.args.output_dir))

    @cached_property
    def _base(self) -> Path:
        save = self.family.save_classifier if self.method.task_type == "SEQ_CLS" else self.family.save_policy
        return save(self.folder / "base", CORPUS)

    def _load_base(self) -> PreTrainedModel:
        auto_class = AutoModelForSequenceClassification if self.method.task_type == "SEQ_CLS" else AutoModelForCausalLM
        return auto_class.from_pretrained(self._base)

    @cached_property
    def _adapter(self) -> Path:
        """An untrained adapter for both sides, which would otherwise each sample their own."""
        config = LoraConfig(r=4, lora_alpha=8, target_modules="all-linear", task_type=self.method.task_type)
        get_peft_model(self._load_base(), config).save_pretrained(self.folder / "adapter")
        return self.folder / "adapter"

    @cached_property
    def _recipe(self) -> Path:
        model = {"path": str(self._adapter), "adapter": "kept"} if self.lora else {"path": str(self._base)}
        return write_recipe(self.folder, self.method, model)

    @cached_property
    def _trainer(self) -> Trainer:
        method, model = self.method, self._load_base()
        differences.train_padding_embedding(model)
        tokenizer = AutoTokenizer.from_pretrained(self._base)
        if self.family == QWEN3 and method.settings.get("assistant_only_loss"):
            tokenizer.chat_template = differences.qwen3_template_with_masks()
        trainer = method.trainer(
            model=PeftModel.from_pretrained(model, self._adapter, is_trainable=True) if self.lora else model,
            args=method.config(**trainer_settings(self.folder / "trl", len(method.rows)), **method.settings),
            train_dataset=Dataset.from_list(method.rows),
            processing_class=tokenizer,
        )
        if method.difference:
            trainer.train_dataset = trainer.train_dataset.map(method.difference, fn_kwargs={"tokenizer": tokenizer})
        return trainer
