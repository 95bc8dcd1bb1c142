"""Converts local data to Spark DataFrames."""

from __future__ import annotations

import contextlib
import importlib
import itertools
from collections.abc import Callable
from typing import Any

from pyspark.sql import DataFrame, SparkSession
from pyspark.sql.types import ArrayType, DataType, DoubleType, StringType, StructField, StructType, _infer_type

from waggle._images import encoded, with_encoded_images
from waggle._jvm import active, is_remote, is_running
from waggle._params import ArgumentError, plain
from waggle._remote_tables import remote_frame
from waggle._session import session
from waggle._transport import call
from waggle._values import fit_doubles, json_text, needs_json, require_size
from waggle._warnings import RunWarning, warn
from waggle.errors import Error

# The field metadata that the JVM's JsonColumns reads.
_JSON_PATHS = "waggle.json"
_DIGITS = "waggle.digits"
# The field metadata that the JVM's ClassLabels reads.
_CLASS_NAMES = "waggle.classes"
# The rows that are transformed twice, to notice a random transform.
_COMPARED_ROWS = 100


def any_session() -> SparkSession:
    """Returns the running session, or starts one."""
    return active() if is_running() else session()


def is_distributed(table: Any) -> bool:
    """Returns whether a table is a DataFrame of Spark or of its pandas API."""
    return hasattr(table, "sparkSession") or hasattr(table, "to_spark")


def data_frame(table: Any, *, exact: bool = False, digits: dict[str, list[str | None]] | None = None) -> DataFrame:
    """Accepts a Spark or pandas DataFrame, a datasets.Dataset, an Arrow table or a list of dicts or Rows.

    A Spark type gives all rows the same keys, key order and number types. A column becomes JSON text, which the JVM
    parses, where that would change a prompt.

    Args:
        exact: Use JSON text wherever a type could change any value, as reward functions receive them all.
        digits: The JSON texts that stand in for some columns until they are `restored`.
    """
    if is_distributed(table):
        frame: DataFrame = table if hasattr(table, "sparkSession") else table.to_spark()
        return frame
    rows = local_rows(with_encoded_images(table))
    if not rows:
        raise Error("Invalid table: it has no rows")
    fields, columns = [], []
    features = table.features if hasattr(table, "with_transform") else {}
    for name in dict.fromkeys(name for row in rows for name in row):
        values = [row.get(name) for row in rows]
        require_size(values, str(name))
        field, stored = _column(str(name), values, needs_json(values, exact=exact, padded=_is_padded(table, name)))
        if digits and name in digits:
            field = StructField(name, StringType(), metadata={_JSON_PATHS: [""], _DIGITS: field.dataType.json()})
            stored = digits[name]
        if names := getattr(features.get(name), "names", None):
            field.metadata = {**field.metadata, _CLASS_NAMES: [str(each) for each in names]}
        fields.append(field)
        columns.append(stored)
    if not fields:
        raise Error("Invalid table: it has no columns")
    spark, tuples, schema = any_session(), list(zip(*columns, strict=True)), StructType(fields)
    return remote_frame(spark, tuples, schema) if is_remote(spark) else spark.createDataFrame(tuples, schema)


def restored(result: DataFrame) -> DataFrame:
    """Returns a model's result with their own types in the columns for which `data_frame` was given `digits`."""
    has_digits = any(_DIGITS in field.metadata for field in result.schema)
    return call(result.sparkSession, "tables.restored", result) if has_digits else result


def splits(table: Any, *, hold_out: bool, drop_tests: bool = True) -> tuple[Any, Any, list[Any]]:
    """Returns the training data, the held-out data and the other test splits of a DatasetDict, and prints their uses.

    Args:
        hold_out: If false, or if no split has a name for it, the held-out data are None.
        drop_tests: Whether training rows that copy a test row are to be dropped; if not, no test split is returned.
    """
    by_name = {str(name): split for name, split in table.items()}
    train, held_out, tests = call(any_session(), "tables.splits", list(by_name))
    held_out = held_out if hold_out else []
    tests = [name for name in tests if drop_tests and name not in held_out and any(True for _ in by_name[name])]
    if not train:
        raise ArgumentError(
            f"Invalid table: a {type(table).__name__} with the splits {', '.join(by_name)} "
            "(must have the split train; or pass one split of a datasets.Dataset)"
        )
    uses = dict.fromkeys(by_name, "unused") | dict.fromkeys(train, "train") | dict.fromkeys(held_out, "held out")
    uses |= dict.fromkeys(tests, "kept out of training")
    print("splits:", ", ".join(f"{name} ({use})" for name, use in uses.items()))
    return _joined(by_name, train), _joined(by_name, held_out) if held_out else None, [by_name[name] for name in tests]


def _joined(by_name: dict[str, Any], names: list[str]) -> Any:
    for name in names:
        if getattr(by_name[name], "num_rows", None) == 0:
            raise Error(f"Invalid split: {name} has no rows (remove it, or pass one split of a datasets.Dataset)")
    if len(names) == 1:
        return by_name[names[0]]
    try:
        return importlib.import_module("datasets").concatenate_datasets([by_name[name] for name in names])
    except ValueError:
        raise Error(f"Cannot join the splits {', '.join(names)}: their column types differ (pass one of them)") from None


def has_splits(table: Any) -> bool:
    """Returns whether a table is a DatasetDict or an IterableDatasetDict."""
    return isinstance(table, dict) and (hasattr(table, "with_transform") or hasattr(table, "with_format"))


def _is_padded(table: Any, name: str) -> bool:
    """Returns whether a column was an Arrow struct, in which None stands for a key that only other rows have."""
    if hasattr(table, "itertuples"):
        return any(hasattr(cell, "dtype") and getattr(cell, "ndim", 0) for cell in table[name])
    if features := getattr(table, "features", None):
        return name in features and "Json(" not in repr(features[name])
    return not isinstance(table, list)


def _column(name: str, values: list[Any], as_json: bool) -> tuple[StructField, list[Any]]:
    if as_json:
        # Bytes, dates and NaN have no JSON form, but may have a Spark type.
        with contextlib.suppress(TypeError, ValueError):
            texts = [None if value is None else json_text(value) for value in values]
            return StructField(name, StringType(), metadata={_JSON_PATHS: [""]}), texts
    kind = _type(values, name)
    return StructField(name, kind), [_converted(value, kind) for value in values]


def _struct(rows: list[dict[str, Any]], prefix: str) -> StructType:
    """Spark's own inference sorts the columns, turns messages into maps, and fails on a field that is always null."""
    names = dict.fromkeys(name for row in rows for name in row)
    return StructType([StructField(str(name), _type([row.get(name) for row in rows], f"{prefix}{name}")) for name in names])


def _type(values: list[Any], column: str) -> DataType:
    values = [value for value in values if value is not None]
    kinds = {type(value) for value in values}
    if kinds == {dict}:
        return _struct(values, f"{column}.")
    if kinds == {list}:
        return ArrayType(_type([item for value in values for item in value], column))
    if kinds == {int, float} and fit_doubles(values):
        return DoubleType()
    if len(kinds) > 1:
        raise Error(
            f"Invalid column: {column} mixes {' and '.join(sorted(kind.__name__ for kind in kinds))} (must have one type)"
        )
    if kinds == {int} and not all(-(2**63) <= value < 2**63 for value in values):
        raise Error(f"Invalid column: {column} has an integer of more than 64 bits (convert the column to strings)")
    try:
        return _infer_type(values[0]) if values else StringType()
    except TypeError:
        raise Error(f"Invalid column: {column} has type {kinds.pop().__name__}, which Spark lacks (convert or drop it)") from None


def _converted(value: Any, kind: DataType) -> Any:
    if value is None:
        return None
    if isinstance(kind, StructType) and isinstance(value, dict):
        fields = {str(name): item for name, item in value.items()}
        return tuple(_converted(fields.get(field.name), field.dataType) for field in kind)
    if isinstance(kind, ArrayType):
        return [_converted(item, kind.elementType) for item in value]
    return float(value) if isinstance(kind, DoubleType) else value


def _has_transform(table: Any) -> bool:
    # A DataFrame of Spark Connect has every attribute, as a column.
    return hasattr(type(table), "with_transform") and table.format["type"] == "custom"


def warn_of_random_transform(table: Any, is_repeated: Callable[[int], bool]) -> None:
    """Reports a training set whose transform should give other rows in each pass.

    Args:
        is_repeated: Whether the training may take more than one pass over this many rows.
    """

    def first_rows() -> str:
        # NaN equals itself only as text.
        return repr(plain(list(map(encoded, itertools.islice(table, _COMPARED_ROWS)))))

    if _has_transform(table) and is_repeated(len(table)) and first_rows() != first_rows():
        warn(
            RunWarning(
                "random-transform",
                "The training set's transform is random, but Waggle reads the rows once, so all epochs see the same ones "
                "(for new ones, set num_train_epochs=1, and train on dataset.repeat(epochs).with_transform(...))",
            )
        )


def local_rows(table: Any) -> list[dict[str, Any]]:
    """Returns the rows of a table that is not distributed."""
    rows = table
    if has_splits(table):
        raise ArgumentError(
            f"Invalid table: a {type(table).__name__} (must be one split of a datasets.Dataset: {', '.join(table)})"
        )
    if hasattr(table, "itertuples"):
        if not table.columns.is_unique:
            raise Error(f"Invalid column: {table.columns[table.columns.duplicated()][0]} (the table has several; rename them)")
        rows = table.astype(object).where(table.notna(), None).to_dict("records")
    elif hasattr(table, "to_pylist"):
        rows = table.to_pylist()
    elif _has_transform(table):
        rows = list(map(encoded, table))  # Dataset.to_list would skip the transform.
    elif hasattr(table, "to_list"):
        rows = table.to_list()
    rows = plain(rows) if isinstance(rows, list) else rows
    if not isinstance(rows, list) or not all(isinstance(row, dict) for row in rows):
        raise ArgumentError(
            f"Invalid table: a {type(table).__name__} (must be a Spark or pandas DataFrame, one split of a "
            "datasets.Dataset, or a list of dicts; spark.read and spark.table return a DataFrame)"
        )
    return rows
