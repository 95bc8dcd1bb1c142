"""Reads what a script built from the classes of TRL and transformers, or for them."""

from __future__ import annotations

import dataclasses
import enum
import inspect
import re
from collections.abc import Iterator
from typing import Any

from waggle._params import ArgumentError
from waggle.trl import _table
from waggle.trl._arguments import Arguments
from waggle.trl._configs import CONFIGS
from waggle.trl._fields import Outcome

_LIBRARIES = ("trl.", "transformers.", "waggle.trl.")


def config(kind: str, args: Any) -> tuple[Arguments, list[str]]:
    """Returns a config as this package's class, and the fields that it sets but that class lacks.

    Args:
        args: This package's config, TRL's, or a transformers.TrainingArguments. Fields that a script added are kept.
    """
    own = CONFIGS[kind]
    if isinstance(args, own):
        return args, []
    library = next((base for base in type(args).__mro__ if base.__module__.startswith(_LIBRARIES)), None)
    if library is None or not dataclasses.is_dataclass(library):
        raise ArgumentError(f"Invalid args: a {type(args).__name__} (must be a {own.__name__} or a TrainingArguments)")
    values = {field.name: _plain(getattr(args, field.name)) for field in dataclasses.fields(args) if field.init}
    # TRL derives each of these from the other.
    if values.get("generation_batch_size") and values.get("steps_per_generation"):
        values["generation_batch_size"] = None
    known = {field.name for field in dataclasses.fields(own)}
    defaults = {field.name: field.default for field in dataclasses.fields(library)}
    # Only the script's own choices are to be listed as having no effect.
    idle = {name for name, row in _table.rows(kind) if row.outcome is Outcome.WITHOUT_EFFECT}
    unchosen = {name for name in idle.intersection(values) if values[name] == defaults.get(name) or _is_filled_in(name, values)}
    converted = own(**{name: value for name, value in values.items() if name in known - unchosen})
    converted._named = frozenset(values)
    vars(converted).update({name: value for name, value in values.items() if name not in known})
    others = (field for field in dataclasses.fields(library) if field.init and field.name not in known)
    return converted, [field.name for field in others if values[field.name] not in (field.default, None, [], {})]


def _plain(value: Any) -> Any:
    return value.value if isinstance(value, enum.Enum) else value


def _is_filled_in(name: str, values: dict[str, Any]) -> bool:
    """Returns whether a field has the value that the library's constructor makes of its default."""
    value = values[name]
    match name:
        case "accelerator_config":
            return bool(value == type(value)())
        case "logging_dir":
            return re.search(r"runs/\w{3}\d\d_\d\d-\d\d-\d\d_[^/]*$", str(value)) is not None
        case "fsdp_config":
            return not isinstance(value, str) and not any((value or {}).values())
        case "dataloader_pin_memory":
            return bool(values.get("use_cpu"))
        case "average_tokens_across_devices" | "disable_tqdm" | "fsdp" | "local_rank" | "pad_to_multiple_of":
            return not value
    return False


def unused_overrides(trainer: object) -> Iterator[str]:
    """Yields the methods and parts that a script gave a trainer for TRL's loop to use, such as compute_loss."""
    members = [(name, value) for base in type(trainer).__mro__ for name, value in vars(base).items() if name[:2] != "__"]
    methods = [(name, value) for name, value in members if inspect.isroutine(value)]
    own = {name for name, method in methods if method.__module__.startswith("waggle.")}
    yield from dict.fromkeys(name for name, _ in methods if name not in own)
    for name, value in vars(trainer).items():
        is_part = name in ("optimizer", "lr_scheduler", "data_collator", "ref_model") and value is not None
        if is_part or (inspect.isroutine(value) and name not in own):
            yield name
