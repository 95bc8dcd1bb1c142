"""Prepares whole datasets from one config, with TRL's trainers and with `waggle.trl`."""

import json
import tempfile
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import trl
from datasets import Dataset
from pyspark.sql import SparkSession
from transformers import PreTrainedTokenizerFast
from trl.chat_template_utils import get_training_chat_template
from trl.trainer.dpo_trainer import DataCollatorForPreference
from waggle.trl import _data
from waggle.trl._plan import Plan

from differential.row_tokens import Tokens, by_trl, console
from support.cli import Row

# The sequences of each example: one row, a pair or a pack.
Examples = list[list[Tokens]]


def _tokens(ids: list[int], mask: list[bool]) -> Tokens:
    """No loss is computed for the first token."""
    return list(zip(ids, [False, *map(bool, mask[1:])], strict=True))


def _unpacked(example: Row) -> list[Tokens]:
    ids, mask, sequences = example["input_ids"], [label != -100 for label in example["labels"]], []
    for length in example.get("seq_lengths", [len(ids)]):
        sequences.append(_tokens(ids[:length], mask[:length]))
        ids, mask = ids[length:], mask[length:]
    return sequences


def of_trl(kind: str, args: Any, rows: list[Row], tokenizer: PreTrainedTokenizerFast, formatting_func: Any = None) -> Examples:
    """A reward model's mask marks the scored token."""
    if kind == "grpo":
        return [by_trl({"prompt": row["prompt"]}, tokenizer) for row in rows]
    dataset, state = Dataset.from_list(rows), SimpleNamespace(_tokenizer=tokenizer)
    if kind == "sft":
        state.chat_template = get_training_chat_template(tokenizer) if args.assistant_only_loss else None
        state.completion_only_loss = "completion" in rows[0] if args.completion_only_loss is None else args.completion_only_loss
        prepared = trl.SFTTrainer._prepare_dataset(state, dataset, tokenizer, args, args.packing, formatting_func, "train")
        return [_unpacked(example) for example in prepared]
    if kind == "reward":
        pairs = trl.RewardTrainer._prepare_dataset(state, dataset, tokenizer, args, "train")
        sides = [(pair["chosen_ids"], pair["rejected_ids"]) for pair in pairs]
        return [[_tokens(ids, [False] * (len(ids) - 1) + [True]) for ids in pair] for pair in sides]
    collator = DataCollatorForPreference(0, max_length=args.max_length, truncation_mode=args.truncation_mode)
    batches = [collator([pair]) for pair in trl.DPOTrainer._prepare_dataset(state, dataset, tokenizer, args, "train")]
    return [
        [
            _tokens(ids[kept == 1].tolist(), mask[kept == 1].tolist())
            for ids, mask, kept in zip(batch["input_ids"], batch["completion_mask"], batch["attention_mask"], strict=True)
        ]
        for batch in batches
    ]


@cache
def _components(spark: SparkSession) -> Any:
    root = spark._jvm.org.waggle
    plugins = spark.sparkContext._gateway.new_array(root.common.spi.Plugin, 2)
    plugins[0], plugins[1] = root.executor.BuiltinPlugin(), root.driver.train.phase.PhasePlugin()
    return root.common.spi.ComponentRegistry.of(plugins)


def of_waggle(spark: SparkSession, plan: Plan, rows: Any, held_out: Any = None) -> tuple[Examples, str]:
    """Returns the examples of the first pass, as `waggle check --examples` writes them, and what a run prints about them."""
    _data.translate(plan)
    plan.check()
    data = _data.prepare(plan.kind, plan.args, rows, held_out, formatting_func=plan.given.get("formatting_func"))
    data.train.createOrReplaceGlobalTempView("training_rows")
    settings = {"models.policy.path": plan.given["model"], "task.type": "table", "task.name": "global_temp.training_rows"}
    settings["phases"] = "reward-model" if plan.kind == "reward" else plan.kind
    if plan.is_online:
        settings["rewards"] = {"length": {"type": "length", "from": 1, "to": 9, "slack": 1}}
    if held_out is not None:
        data.held_out.createOrReplaceGlobalTempView("held_out_rows")
        settings["task.held-out"] = {"type": "table", "name": "global_temp.held_out_rows"}
    with tempfile.TemporaryDirectory() as folder:
        return _read(spark, settings | data.settings | plan.settings, Path(folder))


def _read(spark: SparkSession, settings: Row, folder: Path) -> tuple[Examples, str]:
    root, util = spark._jvm.org.waggle, spark._jvm.java.util
    driver, storage = root.driver, root.common.storage.Storage(spark._jsc.hadoopConfiguration())
    reader = root.common.recipe.resolve.RecipeReader(
        _components(spark), driver.run.resolve.RunResolutionContext(storage, spark._jsc.getConf())
    )
    recipe = reader.read("rows", "{}", [f"{path}={json.dumps(value)}" for path, value in settings.items()])
    model, snapshot = root.executor.model.Models.ofNodes(recipe, storage).get(0).spec(), storage.qualified(str(folder))
    log, printed = console(spark._jvm)
    task = driver.dataset.Datasets.opened(spark._jsc, recipe, model, snapshot, log).task()
    phase = driver.train.phase.PhaseExamples.of(recipe, recipe.phases().get(0), model, task, util.Optional.empty()).get()
    examples: dict[int, list[Tokens]] = {}
    for line in json.loads(util.ArrayList(phase.json(10_000).toList()).toString()):
        examples.setdefault(line["index"], []).append(_tokens(line["input_ids"], line["loss_mask"]))
    phase.show(log)
    return list(examples.values()), printed.toString("UTF-8")
