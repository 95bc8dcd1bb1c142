"""Gives datasets, and the config fields about them, the meaning that they have in TRL."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from pyspark.sql import Column, DataFrame, functions

from waggle._environments import with_empty_prompts
from waggle._held_out import each
from waggle._tables import data_frame, is_distributed, local_rows
from waggle.errors import Error
from waggle.trl import _collators, _columns, _templates
from waggle.trl._fields import honored, without_effect
from waggle.trl._plan import SAMPLING, Plan

# The column that is added to sort the rows by. The JVM omits columns with this prefix from its messages.
ROW_ORDER = "waggle_row_order"
FIELDS = (
    honored("max_length truncation_mode", "`task.max-tokens` and `task.truncate`; reward modeling drops long pairs"),
    honored("max_prompt_length", "keeps the end of a longer prompt, as older TRL did"),
    honored("dataset_text_field", "`task.columns`"),
    honored("dataset_kwargs", "`skip_prepare_dataset`, for rows with `input_ids` or a collator that tokenizes"),
    honored("completion_only_loss assistant_only_loss packing packing_strategy eval_packing", "`task.preprocessing`"),
    honored(
        "shuffle_dataset train_sampling_strategy data_seed",
        "sequential order is TRL's; a shuffle, as always in KTO, is Waggle's own",
    ),
    honored("chat_template_path chat_template_kwargs eos_token pad_token", "keys of the model; the vocabulary is not extended"),
    honored("remove_unused_columns", "hides the other columns from reward functions and environments", "grpo rloo distillation"),
    honored("remove_unused_columns", "hides the other columns from the collator", "sft"),
    without_effect("remove_unused_columns", "only TRL's columns are read", "dpo kto reward"),
    without_effect("max_completion_length", "older TRL read it only for encoder-decoder models", "kto", is_reported=True),
    without_effect(
        "group_by_length length_column_name", "each random batch is sorted by length, to save padding", is_reported=True
    ),
)

_CHOICES = {
    "truncation_mode": ("keep_start", "keep_end"),
    "packing_strategy": ("bfd", "bfd_split", "wrapped"),
    "train_sampling_strategy": ("random", "sequential", "group_by_length", "batch_rebalance"),
}

FormattingFunc = Callable[[dict[str, Any]], Any]


@dataclass(frozen=True)
class Data:
    """The tables to fit, and the recipe values that say how to read them. An environment may need no table.

    Attributes:
        sample: The first training rows.
    """

    train: DataFrame | None
    held_out: DataFrame | dict[Any, DataFrame] | None
    settings: dict[str, Any]
    sample: list[dict[str, Any]] = field(default_factory=list)

    @property
    def roles(self) -> dict[str, str]:
        """The column of each role."""
        return dict(self.settings.get("task.columns", {}))


def translate(plan: Plan) -> None:
    """Checks the fields and arguments that need no look at the rows, and sets the tokenizer's keys."""
    args = plan.args
    for name, choices in _CHOICES.items():
        if getattr(args, name, choices[0]) not in choices:
            plan.refuse(name, f"use one of {', '.join(choices)}")
    for name in ("max_length", "max_prompt_length"):
        if (length := getattr(args, name, None)) is not None and length < 1:
            plan.refuse(name, "use a positive number of tokens, or None for no limit")
    if args.train_sampling_strategy in ("group_by_length", "batch_rebalance"):
        plan.ignore("train_sampling_strategy")
    if plan.kind == "sft":
        if (args.packing or args.eval_packing) and args.max_length is None:
            plan.refuse("max_length", "packing needs a length")
        for key in sorted(set(args.dataset_kwargs or ()) - {"skip_prepare_dataset"}):
            plan.ignore(f"dataset_kwargs.{key}")
    _check_arguments(plan)
    for name in ("eos_token", "pad_token"):
        if token := getattr(args, name, None):
            plan.settings[f"models.policy.{name.replace('_', '-')}"] = token
    if getattr(args, "chat_template_path", None):
        _templates.translate(plan)
    else:
        _templates.keep_exported(plan)


def _check_arguments(plan: Plan) -> None:
    for name in ("train_dataset", "eval_dataset"):
        given = plan.given.get(name)
        datasets = given.values() if name == "eval_dataset" and isinstance(given, Mapping) else [given]
        if remedy := next(filter(None, map(_unreadable, datasets)), None):
            plan.refuse(name, remedy)
    _collators.check(plan)


def _unreadable(dataset: Any) -> str | None:
    if isinstance(dataset, Mapping):
        return f"pass one of its datasets ({', '.join(map(str, dataset))})"
    if any(base.__name__ == "IterableDataset" for base in type(dataset).__mro__):
        return "a stream may not end; pass list(dataset.take(n)), or a Spark DataFrame of its files"
    if any(base.__module__.startswith("torch.utils.data") for base in type(dataset).__mro__):
        return "rows are stored before training, and cannot change; pass [dataset[i] for i in range(len(dataset))]"
    return None


def prepare(
    kind: str,
    args: Any,
    train_dataset: Any,
    eval_dataset: Any,
    *,
    formatting_func: FormattingFunc | None = None,
    collation: Any = None,
    has_environment: bool = False,
) -> Data:
    """Returns the datasets as a trainer of this kind reads them. The first training row decides the columns.

    Args:
        collation: The `Collation` of an SFT trainer that has a collator.
        has_environment: Whether an environment supplies the prompts of rows that have none.

    Raises:
        Error: If a dataset has none of the trainer's formats.
    """
    if train_dataset is None:
        return Data(None, eval_dataset, _prompt_format(args, {}))
    is_local, longest = not is_distributed(train_dataset), 0
    if collation and (collated := collation.tables(train_dataset, eval_dataset)):
        (train_dataset, eval_dataset), formatting_func, longest = collated, None, collation.longest

    def read(name: str, dataset: Any) -> DataFrame:
        table = _table(name, dataset, formatting_func)
        if kind == "sft":
            _collators.warn_of_padding(name, table)
        return with_empty_prompts(table) if has_environment and "prompt" not in table.columns else table

    train = read("train_dataset", train_dataset)
    sample = _columns.sample(train)
    roles = _columns.of_row(kind, args, sample[0], is_formatted=formatting_func is not None)
    if kind == "sft" and formatting_func is None:
        _columns.note_unused_text(args, sample[0], roles)
    read_columns = _read_columns(kind, args, train, roles)
    # The run reports other columns, unless the script has used or removed them.
    is_tokenized = "input_ids" in roles or "labels" in roles or "_ids" in roles.get("chosen", "")
    is_removed = kind in SAMPLING and args.remove_unused_columns
    hides_others = formatting_func is not None or is_tokenized or is_removed

    def ordered(table: DataFrame, order: Column) -> DataFrame:
        kept = table.drop(*(name for name in table.columns if hides_others and name not in read_columns))
        return kept.withColumn(ROW_ORDER, order)

    settings = {"task.columns": roles | {"row_order": ROW_ORDER}, **_limits(kind, args, longest), **_prompt_format(args, roles)}
    settings["task.preprocessing"] = {
        "type": "trl",
        "shuffle": not _is_sequential(kind, args),
        **_rules(kind, args, train.columns),
    }
    in_order = ordered(train, _order(kind, args, read_columns, is_local=is_local))
    if eval_dataset is None:
        return Data(in_order, None, settings | {"task.held-out": 0}, sample)

    def held_out(dataset: Any) -> DataFrame:
        # evaluate() passes its dataset in both roles.
        table = train if dataset is train_dataset else read("eval_dataset", dataset)
        return ordered(table, functions.monotonically_increasing_id())

    return Data(in_order, each(eval_dataset, held_out), settings, sample)


def _read_columns(kind: str, args: Any, table: DataFrame, roles: dict[str, str]) -> list[str]:
    """Returns the columns that the model, the rewards or an environment receive, in the table's order."""
    if kind in SAMPLING and not args.remove_unused_columns:
        return table.columns
    return [
        name for name in table.columns if name in roles.values() or (kind in ("grpo", "distillation") and name == "environment")
    ]


def require_readable(name: str, dataset: Any) -> None:
    """Raises Error for a stream, a dataset of PyTorch or a dict of datasets."""
    if remedy := _unreadable(dataset):
        raise Error(f"Invalid {name}: a {type(dataset).__name__} ({remedy})")


def _table(name: str, dataset: Any, formatting_func: FormattingFunc | None) -> DataFrame:
    require_readable(name, dataset)
    if formatting_func is None:
        return data_frame(dataset, exact=True)
    if not is_distributed(dataset):
        rows = [row if "input_ids" in row else row | {"text": formatted(formatting_func, row)} for row in local_rows(dataset)]
        return data_frame(rows, exact=True)
    table = data_frame(dataset)
    if "input_ids" in table.columns:
        return table
    # A mistake is reported from the driver. The UDF must not refer to this module, which executors may lack.
    for first in table.take(1):
        formatted(formatting_func, first.asDict(recursive=True))
    text = functions.udf(lambda row: formatting_func(row.asDict(recursive=True)), "string", useArrow=False)
    return table.withColumn("text", text(functions.struct("*")))


def formatted(formatting_func: FormattingFunc, row: dict[str, Any]) -> str:
    """Returns the text of a row; raises Error if the function returns anything else."""
    text = formatting_func(row)
    if not isinstance(text, str):
        raise Error(f"Invalid formatting_func: it returned a {type(text).__name__} (must take one row and return one string)")
    return text


def _is_sequential(kind: str, args: Any) -> bool:
    return not args.shuffle_dataset if kind in SAMPLING else bool(args.train_sampling_strategy == "sequential")


def _order(kind: str, args: Any, columns: list[str], *, is_local: bool) -> Column:
    """Returns the sort key of the training rows. Null leaves them in an order that no partitioning changes."""
    is_shuffled_once = kind == "kto" or (kind == "sft" and args.shuffle_dataset)
    if not is_shuffled_once and _is_sequential(kind, args):
        return functions.monotonically_increasing_id()
    if is_shuffled_once or args.data_seed is not None:
        row = functions.struct(*(f"`{name.replace('`', '``')}`" for name in columns))
        return functions.xxhash64(functions.to_json(row), functions.lit(f"{args.seed} {args.data_seed}"))
    is_packed_in_order = kind == "sft" and args.packing and is_local
    return functions.monotonically_increasing_id() if is_packed_in_order else functions.lit(None).cast("long")


def _limits(kind: str, args: Any, collated: int) -> dict[str, Any]:
    """A collator gets truncated rows, and what it adds to them is kept. `collated` is the length of its longest row."""
    if kind in SAMPLING:
        length, mode = getattr(args, "max_prompt_length", None), "keep_end"
    else:
        length = None if _columns.is_prepared(args) else args.max_length
        mode = getattr(args, "truncation_mode", "keep_start" if kind == "kto" else "none")
    if length and collated and not (args.packing or args.eval_packing):
        length = max(length, collated)
    return {"task.max-tokens": length or 0, "task.truncate": mode.replace("_", "-") if length else "none"}


def _rules(kind: str, args: Any, columns: list[str]) -> dict[str, Any]:
    if kind in ("dpo", "kto"):
        return {"max-prompt-tokens": getattr(args, "max_prompt_length", None) or 0}
    if kind != "sft" or _columns.is_prepared(args):
        return {}
    strategy = args.packing_strategy.replace("_", "-")
    packs_held_out = args.packing if args.eval_packing is None else args.eval_packing
    return {
        "completion-only-loss": _columns.masks_prompt(args, columns),
        "assistant-only-loss": args.assistant_only_loss,
        "packing": strategy if args.packing else "none",
        "held-out-packing": strategy if packs_held_out else "none",
    }


def _prompt_format(args: Any, roles: dict[str, str]) -> dict[str, Any]:
    """The format is saved with the model, so that Waggle later prompts it as it was trained."""
    if "prompt" in roles:
        return {"models.policy.prompts": "plain"}
    return chat_format(args, {})


def chat_format(args: Any, added: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the recipe values that give the chat template the config's variables, and others."""
    given = {**added, **(getattr(args, "chat_template_kwargs", None) or {})}
    variables = {name: json.dumps(value) for name, value in given.items()}
    # Without a type, the model keeps its system message and its other variables.
    return {"models.policy.prompts": {"variables": variables}} if variables else {}
