"""Chooses the columns that each of TRL's trainers reads."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import Any

from pyspark.sql import DataFrame

from waggle._warnings import RunWarning, hint
from waggle.errors import Error
from waggle.trl._plan import SAMPLING

_TEMPLATE_INPUTS = ("tools", "chat_template_kwargs")
MASKS = ("completion_mask", "assistant_masks")

# The roles and columns in which rows with images carry what a collator made of them. The JVM's TrlReader reads them.
COLLATED = {"collated_tokens": "waggle_collated_tokens", "labels": "waggle_collated_labels"}
# How many rows are looked at before training.
SAMPLE = 8

_Row = dict[str, Any]


def sample(table: DataFrame) -> list[_Row]:
    """Returns a table's first rows; raises Error if it has none."""
    if not (rows := table.take(SAMPLE)):
        raise Error("Invalid dataset: it has no rows")
    return [row.asDict(recursive=True) for row in rows]


def of_row(kind: str, args: Any, row: _Row, *, is_formatted: bool) -> dict[str, str]:
    """Returns `task.columns` for a trainer of this kind, judging by the first row.

    Raises:
        Error: If the row has none of the trainer's formats.
    """
    # TRL's collators prefer image to images, and its samplers do the opposite.
    column = next(iter(_present(row, *(("images", "image") if kind in SAMPLING else ("image", "images")))), None)
    found = _of_text(kind, args, row, is_formatted)
    if column and any("_ids" in name for name in found.values()):
        raise Error(f"Invalid dataset: it has the column {column} beside token ids (pass the rows from before tokenization)")
    return found | ({"prompt_images": column} if column else {})


def has_images(row: _Row) -> bool:
    """Returns whether a row has a column of images, or a message with an image part."""
    return bool(_present(row, "image", "images") or image_parts(row))


def image_parts(row: Mapping[str, Any]) -> list[_Row]:
    """Returns the parts of a row's messages that are images or their placeholders."""
    messages = (one for value in row.values() if _first_message(value) and isinstance(value, list) for one in value)
    contents = (message.get("content") for message in messages if isinstance(message, dict))
    parts = (part for content in contents if isinstance(content, list) for part in content if isinstance(part, dict))
    return [part for part in parts if "image" in str(part.get("type"))]


def _of_text(kind: str, args: Any, row: _Row, is_formatted: bool) -> dict[str, str]:
    if kind == "sft" and COLLATED["labels"] in row:
        return of_example(args, row, is_formatted) | COLLATED
    if kind == "sft":
        return _of_tokens(args, row) if "input_ids" in row or is_prepared(args) else of_example(args, row, is_formatted)
    if kind in ("dpo", "reward") or (kind == "kto" and "chosen" in row and "rejected" in row):
        return _of_pair(kind, row)
    if kind == "kto":
        return _of_labeled(row)
    _require(row, "prompt")
    return _prompt(row)


def is_prepared(args: Any) -> bool:
    """Returns whether SFT is to use rows as they are, without truncation or packing."""
    return bool((getattr(args, "dataset_kwargs", None) or {}).get("skip_prepare_dataset"))


def masks_prompt(args: Any, columns: Collection[str]) -> bool:
    """Returns the value of completion_only_loss, whose default depends on the columns."""
    given = args.completion_only_loss
    return bool("prompt" in columns and "completion" in columns if given is None else given)


def _of_tokens(args: Any, row: _Row) -> dict[str, str]:
    _require(row, "input_ids", otherwise="remove skip_prepare_dataset")
    if "seq_lengths" in row:
        raise Error("Invalid dataset: it is already packed (pass the rows before pack_dataset, and set packing=True)")
    return _present(row, "input_ids", "labels", *MASKS)


def of_example(args: Any, row: _Row, is_formatted: bool = False) -> dict[str, str]:
    """Returns the roles of an SFT row's text; raises Error if it has none."""
    if is_formatted and masks_prompt(args, row):
        raise Error(
            "Cannot use formatting_func with a completion-only loss (remove it, or rename the prompt and completion columns)"
        )
    if "prompt" in row and "completion" in row:
        found = _prompt(row) | {"completion": "completion"}
    elif "from" in _first_message(row.get("conversations")):
        found = {"messages": "conversations"}
    elif _first_message(row.get("messages")):
        found = {"messages": "messages"}
    else:
        _require(row, args.dataset_text_field, otherwise="have messages, or prompt and completion; or set dataset_text_field")
        found = {"messages" if _first_message(row[args.dataset_text_field]) else "text": args.dataset_text_field}
    if is_formatted and found != {"text": "text"}:
        hint(
            RunWarning(
                "formatting-func-unused",
                f"as in TRL, {' and '.join(found.values())} is trained on, not what formatting_func returns (rename it)",
            )
        )
    if args.assistant_only_loss and "messages" not in found:
        raise Error("Cannot use assistant_only_loss: the dataset is not conversational (pass lists of messages, or remove it)")
    return found | (_present(row, *_TEMPLATE_INPUTS) if "messages" in found else {})


def note_unused_text(args: Any, row: _Row, roles: Mapping[str, str]) -> None:
    """Says so if other columns outrank dataset_text_field. Scripts for early TRL, where it came first, often keep both."""
    text, trained = args.dataset_text_field, [roles[role] for role in ("messages", "completion") if role in roles]
    if trained and text not in roles.values() and isinstance(row.get(text), str):
        print(f"note: as in current TRL, the column {trained[0]} is trained on, and not {text} (drop it to train on {text})")


def _of_pair(kind: str, row: _Row) -> dict[str, str]:
    margin = {"chosen_margin": "margin"} if kind == "reward" and "margin" in row else {}
    for pattern in ("{}_ids", "{}_input_ids", "input_ids_{}"):
        tokenized = {side: pattern.format(side) for side in ("chosen", "rejected")}
        if kind == "reward" and all(name in row for name in tokenized.values()):
            return tokenized | margin
    _require(row, "chosen", "rejected")
    found = _present(row, "chosen", "rejected", *_TEMPLATE_INPUTS) | margin
    # UltraFeedback repeats the first message of its conversations as a string.
    is_repeated = not _first_message(row.get("prompt")) and _first_message(row["chosen"]).get("role") in ("system", "user")
    return found if "prompt" not in row or is_repeated else found | _prompt(row)


def _of_labeled(row: _Row) -> dict[str, str]:
    _require(row, "prompt", "completion", "label", otherwise="chosen and rejected")
    found = _prompt(row) | _present(row, "completion", "label")
    return found | (_present(row, *_TEMPLATE_INPUTS) if "messages" in found else {})


def _prompt(row: _Row) -> dict[str, str]:
    return {"messages" if _first_message(row["prompt"]) else "prompt": "prompt"}


def _first_message(value: Any) -> _Row:
    return next(iter(conversation(value)), {})


def conversation(value: Any) -> list[Any]:
    """Returns a value's messages, which a table may hold as JSON text; empty if it is no conversation."""
    if isinstance(value, str):
        with suppress(ValueError):
            value = json.loads(value)
    first = value[0] if isinstance(value, list) and value else None
    return list(value) if isinstance(first, dict) and ("role" in first or "from" in first) else []


def _present(row: _Row, *names: str) -> dict[str, str]:
    return {name: name for name in names if name in row}


def _require(row: _Row, *names: str, otherwise: str = "") -> None:
    if any(name not in row for name in names):
        wanted = " and ".join(names) + (f", or {otherwise}" if otherwise else "")
        raise Error(f"Invalid dataset: it has the columns {', '.join(row)} (must have {wanted})")
