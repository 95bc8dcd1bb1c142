"""Reads the tables of batch inference, which may be paths of data files as in training."""

from __future__ import annotations

import json
import os
from typing import Literal

from pyspark.sql import DataFrame

from waggle._jvm import translated
from waggle._params import data_path
from waggle._tables import any_session, data_frame, has_splits
from waggle._transport import call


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
        rows = data_frame([json.loads(line) for (line,) in lines], exact=exact)
        frame = call(spark, "tables.withImageFolder", path, splits, rows)
    return frame
