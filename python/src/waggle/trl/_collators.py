"""What a data collator means for the loss. The JVM builds the batches, so no collator is ever called."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from pyspark.sql import DataFrame, functions

from waggle._warnings import Kind, warn
from waggle.errors import Error
from waggle.trl._columns import MASKS
from waggle.trl._plan import Plan

_IGNORED_LABEL = -100
_INSPECTED_ROWS = 100
# By library and class.
_ONLY_PADDING = {
    ("trl", "DataCollatorForLanguageModeling"),
    ("trl", "DataCollatorForPreference"),
    ("transformers", "DataCollatorForSeq2Seq"),
}
_RELABELING = ("transformers", "DataCollatorForLanguageModeling")
_ADVICE = "mask tokens with completion_only_loss, assistant_only_loss, or the columns input_ids and labels"


def _origin(collator: Any) -> tuple[str, str]:
    return type(collator).__module__.partition(".")[0], type(collator).__name__


def _relabels(collator: Any) -> bool:
    return _origin(collator) == _RELABELING and not collator.mlm


def check(plan: Plan) -> None:
    """Refuses a data_collator whose batches Waggle cannot reproduce."""
    collator = plan.given.get("data_collator")
    if collator is None or (plan.kind == "sft" and _relabels(collator)):
        return
    if _origin(collator) in _ONLY_PADDING and getattr(collator, "max_length", None) is None:
        plan.ignore("data_collator")
    else:
        plan.refuse("data_collator", f"remove it; {_ADVICE}")


def labeled(name: str, table: DataFrame, collator: Any) -> DataFrame:
    """Returns an SFT dataset with the labels that the collator gives it.

    transformers' collator for causal models replaces any labels by the input ids, and masks its padding token.

    Raises:
        Error: If that collator gets rows that are not tokenized.
    """
    if not _relabels(collator):
        return table
    if "input_ids" not in table.columns:
        raise Error(f"Invalid data_collator: {name} has no input_ids for it to label (remove it; {_ADVICE})")
    padding = functions.lit(collator.tokenizer.pad_token_id)
    labels = functions.transform("input_ids", lambda token: functions.when(token == padding, _IGNORED_LABEL).otherwise(token))
    return table.withColumn("labels", labels)


def warn_of_padding(name: str, table: DataFrame, collator: Any, args: Any) -> None:
    """Warns if the first rows of a labeled SFT dataset have padding that affects the loss. No attention_mask is applied."""
    columns = set(table.columns)
    if not {"input_ids", "attention_mask"} <= columns:
        return
    rows = table.select("attention_mask", "labels" if "labels" in columns else "input_ids").take(_INSPECTED_ROWS)
    trl_applies_mask = _origin(collator)[0] == "transformers" and not args.remove_unused_columns
    if trl_applies_mask and any((0, 1) in pairwise(mask or ()) for mask, _ in rows):
        warn(
            Kind.LEFT_PADDING_ATTENDED.of(
                f"{name} is padded on the left, and unlike in TRL, the model attends to that padding (tokenize without padding,"
                " or pad on the right)"
            )
        )
    if "labels" not in columns and columns.intersection(MASKS):
        return
    tokens = (token for mask, labels in rows for token in zip(mask or (), labels or (), strict=False))
    if any(attended == 0 and label != _IGNORED_LABEL for attended, label in tokens):
        warn(
            Kind.PADDING_TRAINED.of(
                f"{name} is padded, and as in TRL, its padding is trained on whatever attention_mask says (tokenize without"
                " padding, or set the labels of padding to -100)"
            )
        )
