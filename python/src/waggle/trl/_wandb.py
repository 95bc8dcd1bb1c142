"""Logs a trainer's entries to Weights & Biases, under the names that transformers gives them."""

from __future__ import annotations

import importlib
import json
import os
import re
import tempfile
from numbers import Number
from typing import Any

from waggle._warnings import RunWarning, warn
from waggle.errors import Error
from waggle.trl import _shared_fields
from waggle.trl._callbacks import TrainerCallback
from waggle.trl._flow import Steered
from waggle.trl._folder import Folder
from waggle.trl._state import TrainerControl, TrainerState

# Identifies the W&B run, in the same form as the recipe's tracker does.
_FILE = "wandb/run.json"
_STEP = "train/global_step"
_TOTALS = ("train_runtime", "train_samples_per_second", "train_steps_per_second", "train_loss", "total_flos")

# The values of WANDB_LOG_MODEL that ask for the final model.
_UPLOADS = ("end", "checkpoint")


class WandbCallback(TrainerCallback):
    """Logs to the script's W&B run, or else opens one. It stays open until wandb.finish() or the end of the script."""

    def __init__(self, trainer: Steered) -> None:
        self._trainer = trainer
        self._wandb: Any = importlib.import_module("wandb")
        self._configured: Any = None
        self._log_model = os.environ.get("WANDB_LOG_MODEL", "")

    def on_train_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        if self._log_model not in _UPLOADS and self._log_model.lower() not in ("", "false"):
            warn(RunWarning("setting-without-effect", 'WANDB_LOG_MODEL is ignored: it must be "end", "checkpoint" or "false"'))
        if os.environ.get("WANDB_WATCH", "").lower() not in ("", "false"):
            warn(
                RunWarning(
                    "setting-without-effect", "WANDB_WATCH is ignored: Waggle sends W&B no histograms of weights or gradients"
                )
            )
        if flow := self._trainer._running:
            run = self._run(json.loads(flow.steps.read(_FILE) or "{}"))
            if not run.disabled:
                flow.steps.write(_FILE, json.dumps({"id": run.id, "project": run.project, "entity": run.entity}))

    def on_log(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        run, logs = self._run({}), kwargs["logs"]
        run.summary.update({name: logs[name] for name in _TOTALS if name in logs})
        run.log({_chart(name): value for name, value in logs.items() if name not in _TOTALS} | {_STEP: state.global_step})

    def on_save(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        if self._log_model == "checkpoint":
            self._upload([f"epoch_{round(state.epoch, 2)}", f"checkpoint_global_step_{state.global_step}"], {})

    def on_train_end(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        if self._log_model in _UPLOADS:
            self._upload(["final_model"], {"final_model": True})

    def _upload(self, aliases: list[str], metadata: dict[str, Any]) -> None:
        """Logs the current model as a version of the artifact that transformers would name."""
        run, args = self._run({}), self._trainer.args
        name = run.id if args.run_name in (None, args.output_dir) else run.name
        numbers = {key: value for key, value in dict(run.summary).items() if isinstance(value, Number) and key[:1] != "_"}
        artifact = self._wandb.Artifact(re.sub(r"[^A-Za-z0-9._-]", "-", f"model-{name}"), "model", metadata=numbers | metadata)
        # Not output_dir, whose run folder holds the training data. W&B copies the files that it is given.
        with tempfile.TemporaryDirectory() as local:
            self._trainer._write_model(Folder(f"file:{local}", is_own=True))
            artifact.add_dir(local)
            run.log_artifact(artifact, aliases=aliases)

    def log_table(self, name: str, rows: list[dict[str, Any]]) -> None:
        """Logs rows as a table of the latest step."""
        columns = list(dict.fromkeys(column for row in rows for column in row))
        self._run({}).log({name: self._wandb.Table(columns, [[row.get(column) for column in columns] for row in rows])})

    def _run(self, stored: dict[str, Any]) -> Any:
        run = self._wandb.run or self._open(stored)
        if run is not self._configured:
            run.config.update(_shared_fields.of(self._trainer.args), allow_val_change=True)
            run.define_metric(_STEP)
            run.define_metric("*", step_metric=_STEP, step_sync=True)
            self._configured = run
        return run

    def _open(self, stored: dict[str, Any]) -> Any:
        settings = {"project": os.environ.get("WANDB_PROJECT", "huggingface"), "name": self._trainer.args.run_name}
        if stored:
            settings |= {key: stored[key] or None for key in ("id", "project", "entity")} | {"resume": "allow"}
        if "WANDB_CONSOLE" not in os.environ:
            # W&B would upload the script's output, in which the message of a failure can quote a row.
            settings["settings"] = self._wandb.Settings(console="off")
        try:
            return self._wandb.init(**settings)
        except self._wandb.Error as error:
            raise Error(f"Cannot report to W&B: {error} (run wandb login, or set WANDB_API_KEY or WANDB_MODE=offline)") from None


def _chart(name: str) -> str:
    return name.replace("_", "/", 1) if name.startswith(("eval_", "test_")) else f"train/{name}"
