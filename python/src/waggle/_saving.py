# ruff: noqa: N802 (Spark ML's names)
"""Saves and loads a trainer's Params, also in a folder that only the driver has. Spark writes and reads them in a task."""

from __future__ import annotations

from typing import Any

from pyspark.ml.util import DefaultParamsReader, DefaultParamsWriter

from waggle._jvm import translated
from waggle._transport import Handle, call


class ParamsWriter(DefaultParamsWriter):
    def _handleOverwrite(self, path: str) -> None:
        """PySpark's own needs a classic session."""
        call(self.sparkSession, "files.deleteStage", str(path))

    def saveImpl(self, path: str) -> None:
        spark, folder = self.sparkSession, Handle()
        writable = call(spark, "files.openStage", folder, str(path))
        try:
            with translated():
                super().saveImpl(writable)
        finally:
            call(spark, "files.close", folder)


class ParamsReader(DefaultParamsReader[Any]):
    def load(self, path: str) -> Any:
        with translated():
            return super().load(call(self.sparkSession, "files.readableStage", str(path)))
