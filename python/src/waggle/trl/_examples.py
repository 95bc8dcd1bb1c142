"""The rows of an SFT dataset as TRL prepares them for its collator: tokenized, labeled and truncated, but not packed."""

from __future__ import annotations

import itertools
import json
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from waggle import _transfer
from waggle._jvm import is_remote
from waggle._params import located, plain
from waggle._tables import any_session, data_frame, is_distributed, local_rows
from waggle._transport import Handle, call
from waggle.errors import Error
from waggle.trl import _columns, _data, _former, _loading, _models, _processors, _tokenizer_check
from waggle.trl._plan import Plan
from waggle.trl._policy import name_of
from waggle.trl._sequences import IGNORED, listed

Row = dict[str, Any]
# Other columns with one value for each token.
PER_TOKEN = ("attention_mask", *_columns.MASKS)
# The rows of one call into the JVM.
_CHUNK = 256
_VARIABLES = "chat_template_kwargs"


@dataclass(frozen=True)
class Example:
    """A row, and what preparing it does.

    Attributes:
        changes: The columns that are added or replaced.
        is_dropped: Whether TRL leaves it out, since no label is left within max_length.
    """

    row: Row
    changes: Row
    is_truncated: bool = False
    is_dropped: bool = False

    @property
    def prepared(self) -> Row:
        """The row with its changes."""
        return self.row | self.changes


def is_hugging_face(dataset: Any) -> bool:
    """Returns whether a dataset is a datasets.Dataset."""
    return hasattr(dataset, "with_transform") and hasattr(dataset, "add_column")


def is_packed(args: Any, name: str) -> bool:
    """Returns whether the train_dataset, or else an evaluation set, is packed."""
    packs = args.packing if name == "train_dataset" or args.eval_packing is None else args.eval_packing
    return bool(packs) and not _columns.is_prepared(args)


def examples(plan: Plan, tokenizer: Any, name: str, dataset: Any) -> Iterator[Example]:
    """Yields an example for each row. A Spark DataFrame comes to the driver one partition at a time.

    Args:
        tokenizer: The script's; None for the model's own.
        name: The dataset's, for messages.

    Raises:
        Error: If the dataset has none of the SFT formats, or a row cannot be tokenized.
    """
    args, rows = plan.args, _rows(name, dataset)
    first = next(rows, None)
    if first is None:
        raise Error(f"Invalid {name}: it has no rows")
    rows = itertools.chain([first], rows)
    # TRL prepares a row with images only in its collator.
    is_left = _columns.is_prepared(args) or _columns.has_images(first)
    if "input_ids" in first:
        _columns.of_row("sft", args, first, is_formatted=False)
        changed: Iterable[tuple[Row, Row]] = ((row, _labels(args, name, index, row)) for index, row in enumerate(rows))
    elif is_left:
        changed = ((row, {}) for row in rows)
    else:
        changed = _tokenized(plan, tokenizer, name, rows, keeps_nulls=isinstance(dataset, list))
    is_whole = args.max_length is None or is_left or is_packed(args, name)
    for row, changes in changed:
        yield Example(row, changes) if is_whole else _truncated(args, row, changes)


def _rows(name: str, dataset: Any) -> Iterator[Row]:
    """Tensors stay tensors, because a collator may stack them."""
    _data.require_readable(name, dataset)
    if is_distributed(dataset):
        return (row.asDict(recursive=True) for row in data_frame(dataset).toLocalIterator())
    are_dicts = isinstance(dataset, list) and all(isinstance(row, dict) for row in dataset)
    return iter(dataset if are_dicts or is_hugging_face(dataset) else local_rows(dataset))


def _labels(args: Any, name: str, index: int, row: Row) -> Row:
    """Returns the labels that a tokenized row's masks stand for, unless it has labels."""
    masks_prompt = _columns.is_prepared(args) or _columns.masks_prompt(args, row)
    masks = [mask for mask in _columns.MASKS if mask in row and (masks_prompt or mask != "completion_mask")]
    ids = row.get("input_ids")
    for column in ("input_ids", *(["labels"] if "labels" in row else masks)):
        values: Any = row.get(column)
        if not hasattr(values, "__len__") or isinstance(values, str):
            raise Error(f"Invalid row: index {index} of {name}: column '{column}' must be a list of integers")
        if column in masks and len(values) != len(row["input_ids"]):
            raise Error(f"Invalid row: index {index} of {name}: column '{column}' must have one value for each token")
    if "labels" in row:
        return {}
    tokens = zip(listed(ids), *(listed(row[mask]) for mask in masks), strict=True)
    labels = [token if all(bits) else IGNORED for token, *bits in tokens]
    return {"labels": getattr(ids, "new_tensor", list)(labels)}


def _tokenized(plan: Plan, tokenizer: Any, name: str, rows: Iterator[Row], *, keeps_nulls: bool) -> Iterator[tuple[Row, Row]]:
    formatting_func, tokens, start = _former.for_rows(plan.given.get("formatting_func")), None, 0
    while chunk := list(itertools.islice(rows, _CHUNK)):
        texts = [{} if formatting_func is None else {"text": _data.formatted(formatting_func, row)} for row in chunk]
        formatted = [row | text for row, text in zip(chunk, texts, strict=True)]
        if tokens is None:
            roles = _columns.of_row("sft", plan.args, plain(formatted[0]), is_formatted=formatting_func is not None)
            variables = _tokenizer_check.template_variables(plan, tokenizer, roles, plain(formatted[: _columns.SAMPLE]))
            roles |= {_VARIABLES: _VARIABLES} if variables else {}
            tokens, eos = _opened(plan, tokenizer, roles, _columns.masks_prompt(plan.args, formatted[0]))
            plan.text_roles = tuple(roles)
        read = plain([{column: row.get(column) for column in roles.values()} for row in formatted])
        values = json.loads(json.dumps(read if keeps_nulls else _without_nulls(read), default=str))
        for value in values if variables else ():
            value[_VARIABLES] = variables | _tokenizer_check.own_variables(value.get(_VARIABLES))
        results = json.loads(call(any_session(), "tables.tokenize", tokens, name, start, values))
        for row, text, (ids, labels) in zip(chunk, texts, results, strict=True):
            yield row, text | _rewritten(row | text, roles, eos) | {"input_ids": ids, "labels": labels}
        start += len(chunk)


def _opened(plan: Plan, tokenizer: Any, roles: dict[str, str], masks_prompt: bool) -> tuple[Handle, str]:
    """Returns the JVM's tokenizer, and its EOS token."""
    spark, tokens, replaced = any_session(), Handle(), plan.replacements
    rules = {"completion_only_loss": masks_prompt, "assistant_only_loss": bool(plan.args.assistant_only_loss)}
    with tempfile.TemporaryDirectory() as folder, ExitStack() as sent:
        if tokenizer is not None:
            with _models.as_fast(_processors.tokenizer_of(tokenizer)) as fast:
                fast.save_pretrained(folder)
            source = f"file:{folder}"
            if is_remote(spark):
                _transfer.upload(spark, Path(folder), source := sent.enter_context(_transfer.scratch(spark)))
        elif model := name_of(plan.given["model"]):
            source = located(spark, _loading.with_revision(plan, model))
        else:
            raise Error("Missing value: processing_class (the model was not loaded from a folder or Hub id with a tokenizer)")
        eos = call(spark, "tables.openTokenizer", tokens, source, replaced["eos_token"], replaced["chat_template"], roles, rules)
    return tokens, eos


def _without_nulls(value: Any) -> Any:
    """In a table, a struct's null fields stand for keys that only other rows have."""
    if isinstance(value, dict):
        return {key: _without_nulls(item) for key, item in value.items() if item is not None}
    return [_without_nulls(item) for item in value] if isinstance(value, list) else value


def _rewritten(row: Row, roles: dict[str, str], eos: str) -> Row:
    """Returns what TRL changes before it tokenizes, which a collator sees if it reads the text itself."""
    if roles.get("messages") == "conversations" and isinstance(row["conversations"], list):
        names = {"from": "role", "value": "content"}
        return {"messages": [{names.get(key, key): value for key, value in turn.items()} for turn in row["conversations"]]}
    last = roles.get("text") or roles.get("completion")
    if last is None or "messages" in roles or not isinstance(row[last], str):
        return {}
    return {last: row[last].removesuffix(eos) + eos}


def _truncated(args: Any, row: Row, changes: Row) -> Example:
    whole = row | changes
    is_truncated = len(whole["input_ids"]) > args.max_length
    if is_truncated:
        kept = slice(-args.max_length, None) if args.truncation_mode == "keep_end" else slice(args.max_length)
        columns = (column for column in ("input_ids", "labels", *PER_TOKEN) if whole.get(column) is not None)
        changes = changes | {column: whole[column][kept] for column in columns}
    labels = listed(changes.get("labels", whole["labels"]))
    return Example(row, changes, is_truncated, labels.count(IGNORED) == len(labels))
