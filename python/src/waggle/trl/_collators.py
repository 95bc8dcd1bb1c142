"""Which trainers take a data collator, and the warning of padding that is trained on. `_collation` applies SFT's."""

from __future__ import annotations

from typing import Any

from pyspark.sql import DataFrame

from waggle._warnings import RunWarning, warn
from waggle.trl._columns import MASKS
from waggle.trl._plan import Plan
from waggle.trl._sequences import IGNORED

_INSPECTED_ROWS = 100
# By library and class. The other trainers' batches have no common form from which an effect could be read.
_ONLY_PADDING = {
    ("trl", "DataCollatorForLanguageModeling"),
    ("trl", "DataCollatorForPreference"),
    ("transformers", "DataCollatorForSeq2Seq"),
}


def check(plan: Plan) -> None:
    """Refuses a data_collator that cannot be called or, except in SFT, one that does more than pad."""
    collator: Any = plan.given.get("data_collator")
    if collator is None:
        return
    origin = type(collator).__module__.partition(".")[0], type(collator).__name__
    if plan.kind == "sft":
        if not callable(collator) or isinstance(collator, type):
            plan.refuse("data_collator", "pass a function or an object that takes a list of rows and returns a batch")
    elif origin not in _ONLY_PADDING or getattr(collator, "max_length", None) is not None:
        plan.refuse("data_collator", "only SFTTrainer applies one; remove it, and change the rows with dataset.map")


def padding_trained(name: str) -> RunWarning:
    """Returns the warning that a dataset's padding has labels."""
    return RunWarning(
        "padding-trained",
        f"{name} is padded, and as in TRL, its padding is trained on whatever attention_mask says (tokenize without"
        " padding, or set the labels of padding to -100)",
    )


def warn_of_padding(name: str, table: DataFrame) -> None:
    """Warns if the first rows of a tokenized SFT dataset have padding that is trained on."""
    columns = set(table.columns)
    if not {"input_ids", "attention_mask"} <= columns or ("labels" not in columns and columns.intersection(MASKS)):
        return
    rows = table.select("attention_mask", "labels" if "labels" in columns else "input_ids").take(_INSPECTED_ROWS)
    tokens = (token for mask, labels in rows for token in zip(mask or (), labels or (), strict=False))
    if any(attended == 0 and label != IGNORED for attended, label in tokens):
        warn(padding_trained(name))
