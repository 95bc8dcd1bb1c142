"""Logs a trainer's entries to Weights & Biases, under the names that transformers gives them."""

from __future__ import annotations

import importlib
import json
import os
import re
from typing import Any

from waggle._warnings import Kind, warn
from waggle.errors import Error
from waggle.trl._callbacks import TrainerCallback
from waggle.trl._flow import Steered
from waggle.trl._state import TrainerControl, TrainerState

# Identifies the W&B run, in the same form as the recipe's tracker does.
_FILE = "wandb/run.json"
_STEP = "train/global_step"
_TOTALS = ("train_runtime", "train_samples_per_second", "train_steps_per_second", "train_loss", "total_flos")

_SECRET_KEY = re.compile(r"(?i)(?<!eos_)(?<!pad_)token$|(key|password|secret)$|headers")
_URL = re.compile(r"(\w+://)(?:[^/\s]*@)?([^?\s]*)\S*")


class WandbCallback(TrainerCallback):
    """Logs to the script's W&B run, or else opens one. It stays open until wandb.finish() or the end of the script."""

    def __init__(self, trainer: Steered) -> None:
        self._trainer = trainer
        self._wandb: Any = importlib.import_module("wandb")
        self._configured: Any = None

    def on_train_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        for name in ("WANDB_LOG_MODEL", "WANDB_WATCH"):
            if os.environ.get(name, "").lower() not in ("", "false"):
                warn(Kind.SETTING_WITHOUT_EFFECT.of(f"{name} is ignored: Waggle sends W&B neither weights nor gradients"))
        if flow := self._trainer._running:
            run = self._run(json.loads(flow.steps.read(_FILE) or "{}"))
            if not run.disabled:
                flow.steps.write(_FILE, json.dumps({"id": run.id, "project": run.project, "entity": run.entity}))

    def on_log(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        run, logs = self._run({}), kwargs["logs"]
        run.summary.update({name: logs[name] for name in _TOTALS if name in logs})
        run.log({_chart(name): value for name, value in logs.items() if name not in _TOTALS} | {_STEP: state.global_step})

    def log_table(self, name: str, rows: list[dict[str, Any]]) -> None:
        """Logs rows as a table of the latest step."""
        columns = list(dict.fromkeys(column for row in rows for column in row))
        self._run({}).log({name: self._wandb.Table(columns, [[row.get(column) for column in columns] for row in rows])})

    def _run(self, stored: dict[str, Any]) -> Any:
        run = self._wandb.run or self._open(stored)
        if run is not self._configured:
            run.config.update(_without_secrets(self._trainer.args.to_dict()), allow_val_change=True)
            run.define_metric(_STEP)
            run.define_metric("*", step_metric=_STEP, step_sync=True)
            self._configured = run
        return run

    def _open(self, stored: dict[str, Any]) -> Any:
        settings = {"project": os.environ.get("WANDB_PROJECT", "huggingface"), "name": self._trainer.args.run_name}
        if stored:
            settings |= {key: stored[key] or None for key in ("id", "project", "entity")} | {"resume": "allow"}
        try:
            return self._wandb.init(**settings)
        except self._wandb.Error as error:
            raise Error(f"Cannot report to W&B: {error} (run wandb login, or set WANDB_API_KEY or WANDB_MODE=offline)") from None


def _chart(name: str) -> str:
    return name.replace("_", "/", 1) if name.startswith(("eval_", "test_")) else f"train/{name}"


def _without_secrets(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _without_secrets(item) for key, item in value.items() if not _SECRET_KEY.search(str(key))}
    if isinstance(value, list | tuple):
        return [_without_secrets(item) for item in value]
    return _URL.sub(r"\1\2", value) if isinstance(value, str) else value
