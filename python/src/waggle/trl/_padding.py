"""Pads rows to a batch, as the collators of this package do."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from importlib import import_module
from importlib.util import find_spec
from typing import Any

import numpy

from waggle.trl._sequences import IGNORED, listed


def padded(rows: Sequence[Any], value: int, side: str = "right", multiple: int | None = None) -> list[list[int]]:
    """Returns rows of integers with the length of the longest, rounded up to a multiple."""
    length = max(map(len, rows))
    length += -length % (multiple or 1)
    fillers = ([value] * (length - len(row)) for row in rows)
    return [filler + listed(row) if side == "left" else listed(row) + filler for row, filler in zip(rows, fillers, strict=True)]


def tensors(batch: Mapping[str, Any], return_tensors: str = "pt") -> dict[str, Any]:
    """Converts lists to PyTorch tensors; to NumPy arrays if those are asked for, or PyTorch is not installed."""
    convert = import_module("torch").tensor if return_tensors == "pt" and find_spec("torch") else numpy.array
    return {name: convert(values) for name, values in batch.items()}


@dataclass
class PaddingCollator:
    """The data_collator of an SFTTrainer that was given none. It pads input_ids and labels on the right."""

    pad_token_id: int

    def __call__(self, examples: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
        """Returns input_ids, labels and attention_mask, each [rows, tokens]."""
        ids = [example["input_ids"] for example in examples]
        return tensors(
            {
                "input_ids": padded(ids, self.pad_token_id),
                "labels": padded([example.get("labels", example["input_ids"]) for example in examples], IGNORED),
                "attention_mask": padded([[1] * len(row) for row in ids], 0),
            }
        )
