"""The attributes by which scripts inspect and replace the datasets and the collator of an SFTTrainer."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from waggle._held_out import each
from waggle._warnings import Collector, collected
from waggle.errors import Error
from waggle.estimator import Method
from waggle.trl import _columns, _examples, _processors, _vision
from waggle.trl._collation import Collation
from waggle.trl._data import Data
from waggle.trl._models import Source
from waggle.trl._padding import PaddingCollator
from waggle.trl._plan import Plan
from waggle.trl._trainer import Trainer


@dataclass(frozen=True)
class _View:
    """A dataset as it was given, the prepared copy that the script has read, and the state of that copy at the time."""

    given: Any
    prepared: Any
    state: str


class CollatingTrainer(Trainer):
    """A trainer whose datasets read as TRL's do, and which applies its data_collator.

    Reading a dataset prepares a copy. The run still starts from the given rows, so that looking at them changes nothing,
    unless the script has changed that copy or assigned another.
    """

    def __init__(self, arguments: Mapping[str, Any]) -> None:
        self._datasets: dict[str, Any] = {}
        self._views: dict[int, _View] = {}
        self._text_roles: tuple[str, ...] = ()
        super().__init__(arguments)

    @property
    def train_dataset(self) -> Any:
        """The training rows with input_ids and labels, truncated but not packed. A DataFrame is returned as it was given."""
        return self._read("train_dataset")

    @train_dataset.setter
    def train_dataset(self, dataset: Any) -> None:
        self._assign("train_dataset", dataset)

    @property
    def eval_dataset(self) -> Any:
        """The evaluation rows, or a dict of them, prepared as train_dataset is."""
        return self._read("eval_dataset")

    @eval_dataset.setter
    def eval_dataset(self, dataset: Any) -> None:
        self._assign("eval_dataset", dataset)

    @property
    def data_collator(self) -> Any:
        """The collator that was given, or else one that pads."""
        if (given := self._given["data_collator"]) is not None:
            return given
        tokenizer = _processors.tokenizer_of(self.processing_class)
        return PaddingCollator(tokenizer.convert_tokens_to_ids(self.args.pad_token or tokenizer.pad_token or tokenizer.eos_token))

    @data_collator.setter
    def data_collator(self, collator: Any) -> None:
        self._require_idle("data_collator")
        self._given["data_collator"] = collator

    def _require_idle(self, name: str) -> None:
        if self._running:
            raise Error(f"Cannot replace {name} during training: the run has stored its rows (call train again afterwards)")

    def _assign(self, name: str, dataset: Any) -> None:
        self._require_idle(name)
        self._datasets[name] = dataset

    def _read(self, name: str) -> Any:
        dataset = self._datasets[name]
        if not isinstance(dataset, Mapping) or name == "train_dataset":
            self._datasets[name] = self._prepared(name, dataset)
        elif any(self._needs_view(one) for one in dataset.values()):
            # Scripts assign to the keys of this dict, so it is kept. The one that they passed stays as it is.
            self._datasets[name] = {key: self._prepared(name, one) for key, one in dataset.items()}
        return self._datasets[name]

    def _needs_view(self, dataset: Any) -> bool:
        is_table = _examples.is_hugging_face(dataset) and dataset.format["type"] != "custom"
        is_local = is_table or (isinstance(dataset, list) and all(isinstance(row, dict) for row in dataset[:1]))
        is_new = is_local and len(dataset) > 0 and id(dataset) not in self._views
        # TRL prepares a row with images only in its collator.
        return is_new and not _columns.is_prepared(self.args) and not _vision.has_images(dataset)

    def _prepared(self, name: str, dataset: Any) -> Any:
        if not self._needs_view(dataset):
            return dataset
        with collected(Collector(self._shown)):
            plan = self._translate(self._dataset("eval_dataset"))
            plan.check()
            rows = dataset if isinstance(dataset, list) else dataset.with_format(None)
            examples = list(_examples.examples(plan, self._policy.tokenizer, name, rows))
        self._text_roles = plan.text_roles or self._text_roles
        is_changed = any(example.changes or example.is_dropped for example in examples)
        prepared = _copy(dataset, examples) if is_changed else dataset
        if _examples.is_packed(self.args, name):
            print(f"note: unlike in TRL, trainer.{name} has the rows before packing")
        self._views[id(prepared)] = _View(dataset, prepared, _state(prepared))
        return prepared

    def _dataset(self, name: str) -> Any:
        return self._as_given(self._datasets[name])

    def _as_given(self, dataset: Any) -> Any:
        if isinstance(dataset, Mapping):
            given = {key: self._as_given(one) for key, one in dataset.items()}
            return dataset if all(given[key] is one for key, one in dataset.items()) else given
        view = self._views.get(id(dataset))
        return view.given if view and view.state == _state(dataset) else dataset

    def _estimator(self, plan: Plan, source: Source, train_dataset: Any, eval_dataset: Any) -> tuple[Method, Data]:
        """A run reads all datasets in one form. If the script has put prepared rows in place of some, the others follow."""
        held_out = eval_dataset.values() if isinstance(eval_dataset, Mapping) else [eval_dataset]
        if len({_is_tokenized(one) for one in (train_dataset, *held_out) if one is not None}) > 1:
            train_dataset = self._prepared("train_dataset", train_dataset)
            eval_dataset = each(eval_dataset, lambda one: self._prepared("eval_dataset", one))
        return super()._estimator(plan, source, train_dataset, eval_dataset)

    def _checked_plan(self, eval_dataset: Any) -> Plan:
        plan = super()._checked_plan(eval_dataset)
        plan.text_roles = self._text_roles
        if "data_collator" in plan.given:
            plan.collation = Collation(plan, self._policy.tokenizer)
        return plan


def _is_tokenized(dataset: Any) -> bool:
    columns = next(iter(dataset), ()) if isinstance(dataset, list) else getattr(dataset, "column_names", None)
    return "input_ids" in (getattr(dataset, "columns", ()) if columns is None else columns)


def _copy(dataset: Any, examples: list[_examples.Example]) -> Any:
    """Returns a list or a datasets.Dataset with the changes of its examples."""
    if isinstance(dataset, list):
        # The script may edit these lists in place.
        rows = (example.prepared for example in examples if not example.is_dropped)
        return [{name: list(value) if isinstance(value, list) else value for name, value in row.items()} for row in rows]
    table = dataset.with_format(None)
    for name in dict.fromkeys(name for example in examples for name in example.changes):
        others = table.remove_columns(name) if name in table.column_names else table
        values = [example.prepared.get(name) for example in examples]
        # A table without columns has no rows to add one to.
        table = others.add_column(name, values) if others.column_names else type(dataset).from_dict({name: values})
    if any(example.is_dropped for example in examples):
        table = table.select([index for index, example in enumerate(examples) if not example.is_dropped])
    return table.with_format(dataset.format["type"])


def _state(prepared: Any) -> str:
    """Changes when a copy is edited in place, as by append or set_transform."""
    if not isinstance(prepared, list):
        return str(prepared._fingerprint)
    digest = hashlib.sha256()
    for row in prepared:
        digest.update(ascii(row).encode())
    return digest.hexdigest()
