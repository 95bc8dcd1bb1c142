"""Tells a resuming script which of its datasets and functions the run ignores in favor of the stored ones.

Other data are no error, so that a script with an unseeded split can still resume.
"""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Container, Mapping
from typing import Any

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
    data = {name: digest(plan.given.get(name)) for name in _DATASETS}
    if (formatting := plan.given.get("formatting_func")) is not None:
        data["formatting_func"] = _hashed(fingerprint("formatting_func", formatting)["parts"])
    code = {name: _names(plan.given.get(name)) for name in _CODE}
    return {"data": data, "code": code, "collated": plan.collation.digest() if plan.collation else ""}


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
    stored, unknown = _migration.trl_inputs(stored, now)
    for name in dict.fromkeys([*now["data"], *stored["data"]]):
        before, after = stored["data"].get(name), now["data"].get(name)
        if before and after and before.startswith(_SPARK) != after.startswith(_SPARK):
            unknown.append(name)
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


def _warn_of_data(change: str) -> None:
    message = f"{change}. Unlike in TRL, it is ignored, and the run continues on its stored rows (to use it, {_REMEDY})"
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


def digest(dataset: Any) -> str | None:
    """Returns a hash of the rows, whatever their order and partitioning. A Spark DataFrame is computed for it."""
    if dataset is None:
        return None
    if isinstance(dataset, Mapping):
        digests = {str(name): digest(one) for name, one in dataset.items()}
        return (_SPARK if any(map(is_distributed, dataset.values())) else "") + _hashed(digests)
    if is_distributed(dataset):
        return _SPARK + _of_table(data_frame(dataset))
    rows = (repr(sorted(row.items(), key=lambda item: str(item[0]))) for row in local_rows(with_encoded_images(dataset)))
    return hashlib.sha256(b"".join(sorted(hashlib.sha256(row.encode()).digest() for row in rows))).hexdigest()


def _of_table(table: DataFrame) -> str:
    """Hashes each row as JSON, because Spark's hash refuses maps and skips nulls. The sum of decimals is exact."""
    names = table.columns
    numbered = table.toDF(*(f"c{index}" for index in range(len(names))))
    ordered = sorted(enumerate(names), key=lambda column: column[1])
    row = functions.struct(*(numbered[f"c{index}"].alias(f"c{place}") for place, (index, _) in enumerate(ordered)))
    text = functions.to_json(row, {"timeZone": "UTC"})
    (totals,) = numbered.agg(functions.count("*"), functions.sum(functions.xxhash64(text).cast("decimal(20,0)"))).collect()
    return _hashed([sorted(names), *map(str, totals)])


def _hashed(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()
