"""Runs the models of the mlflow tracker in Waggle. Their files name this module, so it cannot move."""

from __future__ import annotations

import importlib
import json
import shutil
import tempfile
import uuid
import weakref
from pathlib import Path
from typing import Any

from waggle._local_inference import Request, Rows, answer
from waggle._tables import is_distributed, local_rows
from waggle.errors import Error

_ADAPTER = "adapter_config.json"


class Predictor:
    """Answers as `Model.transform` does, or as `Model.score` does for a reward model."""

    def __init__(self, folder: Path, config: dict[str, Any]) -> None:
        signature = importlib.import_module("mlflow.models").Model.load(str(folder)).signature
        self._prompt, self._outputs = signature.inputs.input_names()[0], signature.outputs.input_names()
        self._required = {self._prompt, *signature.inputs.required_input_names()}
        if (folder / "base").is_dir():
            folder = _on_own_base(folder)
            weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        self._request = Request(uuid.uuid4().hex, str(folder), config, "score" in self._outputs, [], {})
        answer(self._request)  # A server must not report that it is ready with a model that cannot be opened.

    def predict(self, data: Any, params: dict[str, Any] | None = None) -> Any:
        """Returns a pandas DataFrame with a result for each row, and the reason for a missing one."""
        if is_distributed(data):
            raise Error("Cannot predict on a Spark DataFrame (use waggle.Model.transform or mlflow.pyfunc.spark_udf)")
        # spark_udf adds each optional column that it was not given, without values.
        given = [name for name in data if name in self._required or data[name].notna().any()]
        rows = _as_written(local_rows(data[given]), self._prompt)
        results = answer(self._request._replace(rows=rows, params=params or {}))
        # Pandas 3 would turn a missing text into NaN, which a server cannot send as JSON.
        frame = type(data)(results, columns=self._outputs, index=data.index if len(rows) == len(data) else None, dtype=object)
        return frame.astype({"score": float}) if self._request.scores else frame


def _load_pyfunc(path: str, model_config: dict[str, Any] | None = None) -> Predictor:
    return Predictor(Path(path).resolve(), model_config or {})


def _on_own_base(adapter: Path) -> Path:
    """Returns a temporary view of an adapter that names its copy of the base. The folder may be MLflow's own store."""
    view = Path(tempfile.mkdtemp(prefix="waggle-adapter-"))
    for file in adapter.iterdir():
        if file.name not in (_ADAPTER, "base"):
            (view / file.name).symlink_to(file)
    config = json.loads((adapter / _ADAPTER).read_bytes()) | {"base_model_name_or_path": str(adapter / "base")}
    (view / _ADAPTER).write_text(json.dumps(config))
    return view


def _as_written(rows: Rows, prompt: str) -> Rows:
    """Undoes MLflow's reading of a dict, which makes one row of a list of texts, and a row of each message of a chat."""
    cells = [row.get(prompt) for row in rows]
    if len(rows) == 1 and isinstance(cells[0], list) and all(isinstance(text, str) for text in cells[0]):
        if any(isinstance(value, list) and len(value) != len(cells[0]) for value in rows[0].values()):
            raise Error("Invalid input: its lists differ in length (pass a list with a dict for each row)")
        return [
            {name: value[index] if isinstance(value, list) else value for name, value in rows[0].items()}
            for index in range(len(cells[0]))
        ]
    if rows and all(isinstance(cell, dict) and "role" in cell for cell in cells):
        others = [(value, rows[0][name]) for row in rows for name, value in row.items() if name != prompt]
        if not all(isinstance(value, str) and value == first for value, first in others):
            raise Error(f"Invalid input: {prompt} has single messages (pass a list with a dict for each conversation)")
        return [rows[0] | {prompt: cells}]
    return rows
