"""Reads the tables of batch inference, which may be paths of data files as in training."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from decimal import Decimal
from typing import Any, Literal

from pyspark.sql import DataFrame

from waggle._jvm import translated
from waggle._params import data_path
from waggle._tables import any_session, data_frame, has_splits
from waggle._transport import call
from waggle._values import json_text


def table_or_files(table: object, prompts: str, *, exact: bool, splits: Literal["ALL", "EVALUATED"] = "ALL") -> DataFrame:
    """Returns a table as a DataFrame. Files other than Parquet declare no types, so their rows pass through the driver.

    Args:
        prompts: The prompt column; empty to infer it.
        exact: As for `data_frame`.
        splits: Which files of a folder are read; see the JVM's `FileRows.Splits`.
    """
    if isinstance(table, dict) and has_splits(table) and len(table) == 1:
        # load_dataset returns a file as the split train. Of several splits, the caller must choose one.
        (table,) = table.values()
    if not isinstance(table, str | os.PathLike):
        return data_frame(table, exact=exact)
    spark = any_session()
    path = data_path(spark, table)
    frame: DataFrame = call(spark, "tables.typed", path, splits)
    if frame is None:
        with translated():
            lines = call(spark, "tables.json", path, prompts, splits).collect()
        digits = _with_digits([json.loads(line, parse_float=Decimal) for (line,) in lines])
        rows = data_frame([json.loads(line) for (line,) in lines], exact=exact, digits=digits)
        frame = call(spark, "tables.withNotes", path, splits, rows)
    return frame


def _with_digits(rows: list[dict[str, Any]]) -> dict[str, list[str | None]]:
    """Returns the JSON texts of the columns in which a float would change a number, which training reads as written."""
    # The JVM also drops the fraction of a whole float, unless it lies within a list or an object.
    names = {
        name
        for row in rows
        for name, value in row.items()
        if _changes(value) or (isinstance(value, Decimal) and value == value.to_integral_value())
    }
    return {name: [None if row.get(name) is None else _text(row[name]) for row in rows] for name in names}


def _changes(value: Any) -> bool:
    if isinstance(value, dict | list):
        return any(map(_changes, value.values() if isinstance(value, dict) else value))
    return isinstance(value, Decimal) and value.as_tuple() != Decimal(repr(float(value))).as_tuple()


def _text(value: Any, leaf: Callable[[Any], str] = json_text) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)}: {_text(item, json.dumps)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(_text(item, json.dumps) for item in value) + "]"
    return str(value) if isinstance(value, Decimal) else leaf(value)
