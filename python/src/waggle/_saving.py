# ruff: noqa: N802 (Spark ML's names)
"""Saves and loads a trainer's Params, also in a folder that only the driver has. Spark reads them in a task."""

from __future__ import annotations

from typing import Any, TypeVar, cast

from pyspark.ml.util import DefaultParamsReader, DefaultParamsWriter, MLReadable, MLWritable

from waggle import _functions
from waggle._jvm import translated
from waggle._params import PathLike, absolute
from waggle._tables import any_session
from waggle._transport import call

_Self = TypeVar("_Self", bound="SavedParams")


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


class SavedParams(MLReadable[Any], MLWritable):
    """A trainer or an evaluator, whose `write` returns a ParamsWriter."""

    def save(self, path: PathLike) -> None:
        """Saves the Params, including any reward functions, tools and environment."""
        self.write().save(absolute(any_session(), path))

    @classmethod
    def load(cls: type[_Self], path: PathLike) -> _Self:
        """Loads a saved trainer or evaluator. Its code is unpickled only by `fit` or `evaluate`."""
        return cast(_Self, cls.read().load(absolute(any_session(), path)))

    @classmethod
    def read(cls) -> DefaultParamsReader[Any]:
        """Returns a reader for what `save` wrote."""
        return ParamsReader(cast(Any, cls))
