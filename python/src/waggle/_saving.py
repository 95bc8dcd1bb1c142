# ruff: noqa: N802 (Spark ML's names)
"""Saves and loads a trainer's Params, also in a folder that only the driver has. Spark writes and reads them in a task."""

from __future__ import annotations

from contextlib import closing
from typing import Any

from pyspark.ml.util import DefaultParamsReader, DefaultParamsWriter
from pyspark.sql import SparkSession

from waggle._jvm import JavaObject, java, translated


class ParamsWriter(DefaultParamsWriter):
    def saveImpl(self, path: str) -> None:
        spark = self.sparkSession
        with translated(), closing(_driver_files(spark).writable(_path(spark, path))) as folder:
            java(spark).org.waggle.driver.files.SharedPaths(spark._jsc).requirePipelineMetadata(_path(spark, path))
            super().saveImpl(folder.path().toString())


class ParamsReader(DefaultParamsReader[Any]):
    def load(self, path: str) -> Any:
        spark = self.sparkSession
        with translated():
            readable = _driver_files(spark).readable(_path(spark, path))
            return super().load(java(spark).org.waggle.common.storage.LiteralPaths.glob(readable))


def _driver_files(spark: SparkSession) -> JavaObject:
    return java(spark).org.waggle.driver.files.DriverFiles(spark._jsc)


def _path(spark: SparkSession, path: str) -> JavaObject:
    return java(spark).org.apache.hadoop.fs.Path(str(path))
