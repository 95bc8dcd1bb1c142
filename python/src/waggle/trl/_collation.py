"""Applies an SFT collator to the datasets before training. The JVM builds the batches from what it returned."""

from __future__ import annotations

import hashlib
import itertools
from array import array
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from typing import Any

from pyspark.sql import DataFrame
from pyspark.sql.types import ArrayType, IntegerType, StructField, StructType

from waggle._held_out import each
from waggle._jvm import is_remote
from waggle._remote_tables import remote_frame
from waggle._tables import any_session
from waggle._warnings import RunWarning, warn
from waggle.errors import Error
from waggle.trl import _collators, _columns, _examples, _processors, _vision
from waggle.trl._examples import Example
from waggle.trl._pixels import Pixels
from waggle.trl._plan import Plan
from waggle.trl._probe import Probe, random_state_kept
from waggle.trl._sequences import IGNORED, Tokens, listed

_SCHEMA = StructType([StructField(name, ArrayType(IntegerType())) for name in ("input_ids", "labels")])
# A small dataset's first batch is collated until about this many rows have been compared, to notice rare random changes.
_COMPARED_ROWS = 256
# A partition travels with its task, and Spark limits the size of that.
_PARTITION_TOKENS = 1 << 16
_REMARKS = {
    "truncated": "were truncated to max_length before",
    "untrained": "have no token left to train on",
    "first token": "start after padding, from which their first token is not predicted",
}


@dataclass
class _Collated:
    """The sequences that a collator made of one dataset, in eight bytes a token, and how many rows had which fate.

    Attributes:
        pixels: Is set if the rows have images. The run then reads the rows themselves, with the collator's labels.
        source: Those rows: a datasets.Dataset that stores them, or else a list to which they are added.
    """

    name: str
    pixels: Pixels | None = None
    source: Any = field(default_factory=list)
    rows: list[Tokens] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)

    def add(self, example: Example, tokens: Tokens) -> None:
        row = example.prepared
        keeps_ids = "input_ids" in row and listed(row["input_ids"]) == tokens.ids.tolist()
        is_same = example.is_dropped or (keeps_ids and listed(row["labels"])[1:] == tokens.labels[1:].tolist())
        # The row's own mask marks its padding even if the collator did not get it.
        mask = listed(row["attention_mask"]) if keeps_ids and row.get("attention_mask") is not None else []
        padding = sum(not attended and label != IGNORED for attended, label in zip(mask, tokens.labels, strict=False))
        fates = {
            "changed": not is_same,
            "truncated": example.is_truncated,
            "untrained": not tokens.end,
            "first token": tokens.follows_padding,
            # A single hidden token with a label is an EOS token that also serves as padding.
            "trained padding": max(padding, tokens.trained_padding) > 1,
            "attended": tokens.attends_to_hidden,
            "trained images": self.pixels and self.pixels.token in tokens.labels,
        }
        if self.pixels and isinstance(self.source, list):
            self.source.append(row)
        self.counts.update(fate for fate, applies in fates.items() if applies)
        self.rows.append(replace(tokens, hidden=()))

    def report(self) -> None:
        counts = self.counts
        if counts["trained padding"]:
            warn(_collators.padding_trained(self.name))
        if counts["trained images"]:
            warn(_vision.image_tokens_not_trained("to confirm that, set their labels to -100 in data_collator"))
        if counts["attended"]:
            warn(
                RunWarning(
                    "left-padding-attended",
                    f"data_collator hides tokens that are labeled or inside the text in {counts['attended']} rows of {self.name},"
                    " and unlike in TRL, the model attends to them (set the labels of padding to -100, and if EOS is the padding"
                    " token, do not derive attention_mask from it)",
                )
            )
        if not counts["changed"]:
            return
        if counts["untrained"] == len(self.rows):
            raise Error(
                f"Invalid data_collator: it leaves no token of {self.name} to train on (if it looks for a response template, pass"
                " the ids that the template has within a row; or raise max_length)"
            )
        remarks = "".join(f"; {counts[fate]} {remark}" for fate, remark in _REMARKS.items() if counts[fate])
        effect = "labels" if self.pixels else f"changes {counts['changed']} of"
        print(f"data_collator: {effect} the {len(self.rows)} rows of {self.name}{remarks}")

    def table(self) -> Any:
        return self._with_labels() if self.pixels else self._of_tokens()

    def _with_labels(self) -> Any:
        """Leaves out what follows the last label, which may be padding and cannot change the loss."""
        cut = [(tokens.ids[: tokens.end or 1].tolist(), tokens.labels[: tokens.end or 1].tolist()) for tokens in self.rows]
        names, table = _columns.COLLATED.values(), self.source
        if isinstance(table, list):
            return [row | dict(zip(names, values, strict=True)) for row, values in zip(table, cut, strict=True)]
        for name, values in zip(names, zip(*cut, strict=True), strict=True):
            table = table.add_column(name, list(values))
        return table

    def _of_tokens(self) -> DataFrame:
        spark, rows = any_session(), [(tokens.ids, tokens.labels) for tokens in self.rows if tokens.ids]
        if is_remote(spark):
            return remote_frame(spark, [(list(ids), list(labels)) for ids, labels in rows], _SCHEMA)
        partitions = 1 + sum(len(ids) for ids, _ in rows) // _PARTITION_TOKENS
        return spark.createDataFrame(spark.sparkContext.parallelize(rows, partitions), _SCHEMA, verifySchema=False)

    def digest(self) -> str:
        hashes = (int.from_bytes(hashlib.sha256(tokens.effect).digest()[:16], "big") for tokens in self.rows)
        return f"{sum(hashes):x}" if self.counts["changed"] else ""


class Collation:
    """The collator of one training or evaluation. It runs in the script's process, so executors need none of its libraries.

    Attributes:
        longest: The tokens of the longest sequence that `tables` has returned.
    """

    def __init__(self, plan: Plan, tokenizer: Any) -> None:
        """Takes a plan with a data_collator, and the script's tokenizer, if any."""
        self._plan, self._tokenizer = plan, tokenizer
        self._digest: str | None = None
        self.longest = 0

    def tables(self, train_dataset: Any, eval_dataset: Any) -> tuple[Any, Any] | None:
        """Returns the datasets as tables of input_ids and labels; None if the collator only pads, so that they need no copy.

        Rows with images keep their columns instead, and get those of `_columns.COLLATED`.

        Raises:
            Error: If the collator fails, is random, mixes rows, or returns what cannot be trained on.
        """
        # evaluate() passes its dataset as both.
        is_evaluation = train_dataset is eval_dataset and train_dataset is not self._plan.given.get("train_dataset")
        train = self._collated("eval_dataset" if is_evaluation else "train_dataset", train_dataset)
        self._digest, done = train.digest(), [train]

        def held_out(dataset: Any) -> _Collated:
            if not is_evaluation:
                done.append(self._collated("eval_dataset", dataset))
            return done[-1]

        others = None if eval_dataset is None else each(eval_dataset, held_out)
        for key, one in others.items() if isinstance(others, Mapping) else ():
            one.name = f"eval_dataset[{key!r}]"
        for one in done:
            one.report()
        if not any(one.counts["changed"] for one in done):
            return None
        self.longest = max(len(tokens.ids) for one in done for tokens in one.rows)
        return train.table(), None if others is None else each(others, _Collated.table)

    def digest(self) -> str:
        """Returns a hash of what the collator makes of the training rows, in any order; empty if it only pads them."""
        if self._digest is None:
            self._digest = self._collated("train_dataset", self._plan.given["train_dataset"]).digest()
        return self._digest

    def _collated(self, name: str, dataset: Any) -> _Collated:
        args, result = self._plan.args, _Collated(name)
        size = args.per_device_train_batch_size if name == "train_dataset" else args.per_device_eval_batch_size
        examples, probe = _examples.examples(self._plan, self._tokenizer, name, dataset), None
        with random_state_kept(), self._tokenizer_as_in_trl():
            while batch := list(itertools.islice(examples, size)):
                rows = [example.prepared for example in batch if not example.is_dropped]
                alone: list[Tokens] = []
                if rows:
                    is_first, probe = probe is None, probe or self._probe(result, dataset, rows[0])
                    alone = list(map(probe.alone, rows))
                    probe.verify(rows, alone)
                    if is_first:
                        first = rows, alone
                found = iter(alone)
                for example in batch:
                    result.add(example, _untrained(example) if example.is_dropped else next(found))
            if probe:
                self._verify_further(probe, result, *first)
        return result

    def _probe(self, result: _Collated, dataset: Any, first: _examples.Row) -> Probe:
        args, name = self._plan.args, result.name
        if _columns.has_images(first) and "input_ids" not in first:
            try:
                _columns.of_example(args, first)
            except Error as error:
                rule = "with images, data_collator may only choose the labels, so build the messages with dataset.map"
                raise Error(f"{error}; {rule}") from None
            result.pixels = Pixels(self._plan, self._tokenizer)
            if _examples.is_hugging_face(dataset) and dataset.format["type"] != "custom":
                result.source = dataset.with_format(None)
        removes_columns = args.remove_unused_columns or _examples.is_packed(args, name)
        return Probe(self._plan.given["data_collator"], name, first, result.pixels, removes_columns=removes_columns)

    def _verify_further(self, probe: Probe, result: _Collated, rows: list[_examples.Row], alone: list[Tokens]) -> None:
        args = self._plan.args
        for _ in range(len(result.rows), _COMPARED_ROWS, len(rows)):
            probe.verify(rows, alone)
        if result.counts["changed"] and _examples.is_packed(args, result.name) and args.packing_strategy == "wrapped":
            probe.verify_joined([rows[0], rows[-1]], [alone[0], alone[-1]])

    @contextmanager
    def _tokenizer_as_in_trl(self) -> Iterator[None]:
        """Gives the script's tokenizer the config's EOS token and chat template, and a padding token if it has none."""
        own = _processors.tokenizer_of(self._tokenizer)
        with ExitStack() as stack:
            for name, value in self._plan.replacements.items():
                if value and own is not None:
                    stack.callback(setattr, own, name, getattr(own, name))
                    setattr(own, name, value)
            tokenizers: list[Any] = [own, getattr(self._plan.given["data_collator"], "tokenizer", None)]
            for tokenizer in tokenizers:
                if getattr(tokenizer, "pad_token", "") is None:
                    stack.callback(setattr, tokenizer, "pad_token", None)
                    tokenizer.pad_token = self._plan.args.pad_token or tokenizer.eos_token
            yield


def _untrained(example: Example) -> Tokens:
    """The run drops and counts such a row."""
    ids = array("i", listed(example.prepared["input_ids"]))
    return Tokens(ids, array("i", [IGNORED]) * len(ids))
