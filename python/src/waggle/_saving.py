# ruff: noqa: N802 (Spark ML's names)
"""Saves and loads a trainer's Params, also in a folder that only the driver has. Spark reads them in a task."""

from __future__ import annotations

from typing import Any

from pyspark.ml.util import DefaultParamsReader, DefaultParamsWriter

from waggle import _functions
from waggle._jvm import translated
from waggle._transport import call


class ParamsWriter(DefaultParamsWriter):
    def _handleOverwrite(self, path: str) -> None:
        """PySpark's own needs a classic session."""
        call(self.sparkSession, "files.deleteStage", str(path))

    def saveImpl(self, path: str) -> None:
        metadata = self._get_metadata_to_save(self.instance, self.sparkSession)
        call(self.sparkSession, "files.saveStage", str(path), metadata, _functions.is_in_json(metadata))


class ParamsReader(DefaultParamsReader[Any]):
    def load(self, path: str) -> Any:
        with translated():
            return super().load(call(self.sparkSession, "files.readableStage", str(path)))
