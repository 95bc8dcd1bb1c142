"""Tells a resuming script which of its datasets and functions the run ignores in favor of the stored ones.

The JVM stops the resume at these warnings, unless they are allowed by name.
"""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Container, Mapping
from typing import Any, NamedTuple

from pyspark.sql import DataFrame, functions

from waggle import _migration, _stored_code
from waggle._fingerprints import fingerprint
from waggle._functions import reward_name
from waggle._images import with_encoded_images
from waggle._rewards import functions as functions_of
from waggle._tables import any_session, data_frame, is_distributed, local_rows
from waggle._warnings import RunWarning, hint, warn
from waggle.errors import Error
from waggle.trl._folder import Folder
from waggle.trl._plan import Plan
from waggle.trl._policy import name_of

_DATASETS = ("train_dataset", "eval_dataset")
_CODE = ("reward_funcs", "tools", "environment_factory")
# Starts the digest of a Spark DataFrame, which cannot be compared with that of local rows.
_SPARK = "spark:"
_REMEDY = "pass the checkpoint as model instead of resuming"


def record(plan: Plan) -> dict[str, Any]:
    """Returns what a new run must remember. The run itself stores the fingerprints of its functions."""
    hashes = {name: hashes_of(plan.given.get(name)) for name in _DATASETS}
    data = {name: one.digest for name, one in hashes.items()}
    if (formatting := plan.given.get("formatting_func")) is not None:
        data["formatting_func"] = _hashed(fingerprint("formatting_func", formatting)["parts"])
    code = {name: _names(plan.given.get(name)) for name in _CODE}
    pooled = f"{sum(one.total for one in hashes.values()):x}"
    return {"data": data, "pooled": pooled, "code": code, "collated": plan.collation.digest() if plan.collation else ""}


def warn_of_changes(run: Folder, stored: Mapping[str, Any], plan: Plan, model: str, adopted: Container[str]) -> None:
    """Warns of each input that differs from the run's, and of those that cannot be compared.

    Args:
        stored: What `record` returned, and the run's model.
        model: The Hub id or folder of the script's model; empty if it need not be compared.
        adopted: The names of the functions whose current code the run takes.

    Raises:
        Error: If the model is another one.
    """
    _require_model(run, stored["model"], model)
    now = record(plan)
    # An earlier release did not record whether the rows are the same.
    is_pooled = "pooled" in stored
    stored, unknown = _migration.trl_inputs(stored, now)
    is_split_anew = _is_split_anew(stored, now)
    if is_split_anew and is_pooled:
        print(f"note: the same rows are now split differently; {run} keeps the split that it started with")
    for name in dict.fromkeys([*now["data"], *stored["data"]]):
        before, after = stored["data"].get(name), now["data"].get(name)
        if before and after and before.startswith(_SPARK) != after.startswith(_SPARK):
            unknown.append(name)
        elif is_split_anew and name in _DATASETS:
            unknown += [] if is_pooled else [name]
        elif before != after:
            _warn_of_data(f"{name} is not the one that {run} started with")
    # A collator is compared by its effect, which other rows would change too.
    if now["data"] == stored["data"] and stored["collated"] != now["collated"]:
        _warn_of_data(f"data_collator gives other tokens or labels than when {run} started")
    if not any(name in unknown for name in _CODE):
        _warn_of_code(run, stored["code"], now["code"], plan, adopted)
    if unknown:
        hint(
            RunWarning(
                "resumed-without-comparison", f"cannot tell whether {', '.join(unknown)} changed; {run} uses what it stored"
            )
        )


def _is_split_anew(stored: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
    """Returns whether rows have only moved between the two datasets, as an unseeded train_test_split moves them."""
    pairs = [(stored["data"].get(name), now["data"][name]) for name in _DATASETS]
    return stored["pooled"] == now["pooled"] and all(before and after and before != after for before, after in pairs)


def _warn_of_data(change: str) -> None:
    message = f"{change}. Unlike in TRL, resuming would ignore it, and use the stored rows (to use it, {_REMEDY})"
    warn(RunWarning("changed-data-ignored", message))


def _warn_of_code(
    run: Folder, before: Mapping[str, list[str]], after: Mapping[str, list[str]], plan: Plan, adopted: Container[str]
) -> None:
    for name in _CODE:
        pairs = zip(before[name], after[name], strict=False)
        is_kept = all(old == new or (new in adopted and new not in before[name]) for old, new in pairs)
        if is_kept and len(before[name]) == len(after[name]):
            continue
        warn(
            RunWarning(
                "changed-code-ignored",
                f"{name} was {before[name]} when {run} started, and is now {after[name]}. Resuming continues with the former"
                f" (to use the latter, {_REMEDY})",
            )
        )
    given = _stored_code.given(*(plan.given.get(name) for name in _CODE))
    stored, process = _stored_code.stored(any_session(), run.uri), getattr(plan.args, "reward_process", "auto")
    _stored_code.warn_of_changes(str(run), stored, given, _REMEDY, adopted=adopted)
    if process == "script" and len(functions_of(plan.given.get("reward_funcs"))) > sum(bool(one["channel"]) for one in stored):
        message = f'reward_process="script" has no effect on the functions that {run} started with on the executors'
        warn(RunWarning("setting-without-effect", f"{message} (to move them, {_REMEDY})"))


def _require_model(run: Folder, source: Mapping[str, Any], model: str) -> None:
    """Compares the last parts of the names, since a model's folder may have moved."""
    known = {_short(source[key]) for key in ("name", "path", "original") if source[key]}
    if model and _short(model) not in known:
        raise Error(
            f"Cannot resume {run} with the model {model}: it started from {source['name'] or source['path']} (pass that model"
            " or one of the run's checkpoints; to train the other model, remove resume_from_checkpoint)"
        )


def _short(model: str) -> str:
    return os.path.basename(os.path.abspath(model)).partition("@")[0]


def _names(value: Any) -> list[str]:
    """Returns the names of rewards, tools or environments."""
    listed = [] if value is None else value if isinstance(value, list | tuple | Mapping) else [value]
    return [_name(one) for one in listed]


def _name(one: Any) -> str:
    if isinstance(one, str | os.PathLike) or hasattr(one, "save_pretrained"):
        return name_of(one)
    return reward_name(one) if callable(one) else json.dumps(one, default=repr, sort_keys=True)


class Hashes(NamedTuple):
    """Two hashes of a dataset's rows, whatever their order and partitioning.

    Attributes:
        total: Adds up over datasets, so the sum does not depend on how rows are divided among them.
    """

    digest: str | None
    total: int


def hashes_of(dataset: Any) -> Hashes:
    """Hashes a dataset, or a dict of them. A Spark DataFrame is computed for it."""
    if dataset is None:
        return Hashes(None, 0)
    if isinstance(dataset, Mapping):
        parts = {str(name): hashes_of(one) for name, one in dataset.items()}
        digest = _hashed({name: one.digest for name, one in parts.items()})
        kind = _SPARK if any(map(is_distributed, dataset.values())) else ""
        return Hashes(kind + digest, sum(one.total for one in parts.values()))
    if is_distributed(dataset):
        return _of_table(data_frame(dataset))
    rows = (repr(sorted(row.items(), key=lambda item: str(item[0]))) for row in local_rows(with_encoded_images(dataset)))
    each = sorted(hashlib.sha256(row.encode()).digest() for row in rows)
    return Hashes(hashlib.sha256(b"".join(each)).hexdigest(), sum(int.from_bytes(one, "big") for one in each))


def _of_table(table: DataFrame) -> Hashes:
    """Hashes each row as JSON, because Spark's hash refuses maps and skips nulls. The sum of decimals is exact."""
    names = table.columns
    numbered = table.toDF(*(f"c{index}" for index in range(len(names))))
    ordered = sorted(enumerate(names), key=lambda column: column[1])
    row = functions.struct(*(numbered[f"c{index}"].alias(f"c{place}") for place, (index, _) in enumerate(ordered)))
    text = functions.to_json(row, {"timeZone": "UTC"})
    (totals,) = numbered.agg(functions.count("*"), functions.sum(functions.xxhash64(text).cast("decimal(20,0)"))).collect()
    total = totals[0] * int(_hashed(sorted(names)), 16) + int(totals[1] or 0)
    return Hashes(_SPARK + _hashed([sorted(names), *map(str, totals)]), total)


def _hashed(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()
