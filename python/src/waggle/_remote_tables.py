"""Sends local rows to a Spark Connect server. Large tables go as a file, since createDataFrame keeps them on its heap."""

from __future__ import annotations

import importlib
import itertools
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pyspark
from pyspark.sql import DataFrame, SparkSession
from pyspark.sql.types import StructType

from waggle._transfer import upload
from waggle._transport import call

# The most that is sent inline, and about the size of a row group, which a task holds in memory.
_GROUP_BYTES = 4 << 20
_CONVERTED_ROWS = 100


def remote_frame(spark: SparkSession, rows: Sequence[tuple[Any, ...]], schema: StructType) -> DataFrame:
    """As createDataFrame. Raises Error if the server has no room for the file."""
    call(spark, "files.home")  # It renews a session that has ended, which createDataFrame would not.
    groups = _row_groups(rows, schema)
    first = next(groups, None)
    if first is None or first.nbytes < _GROUP_BYTES:
        return spark.createDataFrame(list(rows), schema)
    with tempfile.TemporaryDirectory() as scratch:
        file = Path(scratch, "rows.parquet")
        with importlib.import_module("pyarrow.parquet").ParquetWriter(file, first.schema, compression="zstd") as writer:
            for group in itertools.chain([first], groups):
                writer.write_table(group)
        target = f"file:{call(spark, 'files.reserve', file.stat().st_size)}/{file.name}"
        upload(spark, file, target)
    frame: DataFrame = call(spark, "tables.uploaded", target, schema.json())
    return frame


def _arrow_table(rows: list[tuple[Any, ...]], schema: StructType) -> Any:
    """Converts rows as createDataFrame does."""
    if pyspark.__version__.startswith("3."):
        return importlib.import_module("pyspark.sql.connect.conversion").LocalDataToArrowConversion.convert(rows, schema)
    return importlib.import_module("pyspark.sql.conversion").LocalDataToArrowConversion.convert(rows, schema, False)


def _row_groups(rows: Sequence[tuple[Any, ...]], schema: StructType) -> Iterator[Any]:
    parts, size = [], 0
    for start in range(0, len(rows), _CONVERTED_ROWS):
        parts.append(_arrow_table(list(rows[start : start + _CONVERTED_ROWS]), schema))
        size += parts[-1].nbytes
        if size >= _GROUP_BYTES or start + _CONVERTED_ROWS >= len(rows):
            yield importlib.import_module("pyarrow").concat_tables(parts)
            parts, size = [], 0
