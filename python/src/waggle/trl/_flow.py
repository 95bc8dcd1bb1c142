"""Turns the steps of a run into a trainer's events, in transformers' order."""

from __future__ import annotations

import json
import math
import os
import re
import time
from collections.abc import Iterable
from contextlib import closing
from typing import Any, Protocol

from waggle._held_out import set_names
from waggle._steps import Steps
from waggle.errors import Error
from waggle.trl import _logs
from waggle.trl._callbacks import gain, watched_metric
from waggle.trl._folder import Folder
from waggle.trl._handler import CallbackHandler
from waggle.trl._history import History
from waggle.trl._plan import SAMPLING
from waggle.trl._policy import Policy
from waggle.trl._state import TrainerControl, TrainerState, TrainOutput

_EVALUATED = re.compile(r"eval_(.*_)?runtime")


class Steered(Protocol):
    """What a flow and the built-in callbacks need of a trainer. `Events` describes the members."""

    args: Any
    state: TrainerState
    control: TrainerControl
    callback_handler: CallbackHandler
    _kind: str
    _policy: Policy
    _running: Flow | None

    @property
    def _counts_tokens(self) -> bool: ...

    def log(self, logs: dict[str, float]) -> None: ...

    def _dataset(self, name: str) -> Any: ...

    def _fire(self, event: str, **given: Any) -> None: ...

    def _evaluated(self, entries: Iterable[dict[str, float]]) -> dict[str, float]: ...

    def _checkpoint_name(self) -> str: ...

    def _export_checkpoint(self, name: str, step: int) -> None: ...

    def _write_model(self, folder: Folder) -> None: ...


class Flow:
    """One call of `train`: pass `follow` to the run, and call `end` when it has returned.

    Attributes:
        steps: The run, once it has started.
        step: Its latest step, which may have made several of the updates that state.global_step counts.
    """

    steps: Steps

    def __init__(self, trainer: Steered) -> None:
        self._trainer = trainer
        self._args = trainer.args
        self._sets = set_names(trainer._dataset("eval_dataset"))
        self._state = TrainerState(train_batch_size=self._args.per_device_train_batch_size)
        self._trained: list[_logs.Line] = []
        self._unlogged: list[_logs.Line] = []
        self._updates = 1
        self._epoch_scale = 1.0
        self._started = 0.0
        self._code_version = 0.0
        self.step = 0

    def follow(self, steps: Steps) -> None:
        """Steers the run until it ends or a callback stops it."""
        trainer, plan = self._trainer, steps.start()
        self.steps, self._started = steps, time.monotonic()
        self._adopt(plan)
        self._history = History(steps, self._state, plan["finished"])
        with closing(self._history):
            self._catch_up(plan["finished"])
            if self._args.restore_callback_states_from_checkpoint:
                trainer.callback_handler.restore(self._state.stateful_callbacks)
            trainer.state, trainer.control, trainer._running = self._state, TrainerControl(), self
            try:
                self._train()
            finally:
                trainer._running = None
                self._store()

    def end(self) -> TrainOutput:
        """Logs the totals and fires on_train_end."""
        seconds = time.monotonic() - self._started
        speed = len(self._trained) * self._updates / seconds
        args = self._args
        batch = args.per_device_train_batch_size * args.gradient_accumulation_steps * getattr(args, "num_devices", 1)
        metrics = {
            "train_runtime": seconds,
            "train_steps_per_second": speed,
            "train_loss": _logs.mean_loss(self._trained),
            "train_samples_per_second": speed * batch,
            "total_flos": self._state.total_flos,
        }
        metrics |= _logs.remainder(self._trainer._kind, self._unlogged)
        self._trainer.log(metrics)
        self._trainer._fire("on_train_end")
        return TrainOutput(self._state.global_step, metrics["train_loss"], metrics)

    def evaluate(self, prefix: str = "eval") -> list[dict[str, float]]:
        """Evaluates the latest step, and returns each dataset's metrics by TRL's names."""
        self._require_step("evaluate")
        if entries := _logs.evaluations(self._trainer._kind, self.steps.evaluate(), self._sets, prefix):
            return entries
        raise Error(f"Cannot evaluate at step {self._state.global_step}: the trainer has no eval_dataset")

    def save(self) -> None:
        """Writes the run's checkpoint of the latest step."""
        self._require_step("save")
        self._store()
        self.steps.save()

    def _require_step(self, action: str) -> None:
        if not self._trained:
            raise Error(f"Cannot {action} in a callback before the first step (do so before train(), or in on_step_end)")

    def _adopt(self, plan: dict[str, Any]) -> None:
        state, self._updates = self._state, plan["updates_per_step"]
        state.max_steps = plan["updates"]
        state.num_train_epochs = math.ceil(plan["passes"])
        if self._trainer._kind not in SAMPLING:
            # Within an epoch, transformers counts micro-batches, of which the last update may have fewer.
            args = self._args
            batches = math.ceil(plan["rows"] / (args.per_device_train_batch_size * args.num_devices))
            self._epoch_scale = (batches + -batches % args.gradient_accumulation_steps) / batches
        for name in ("logging_steps", "eval_steps", "save_steps"):
            if (interval := getattr(self._args, name)) is not None:
                setattr(state, name, math.ceil(interval * state.max_steps if interval < 1 else interval))

    def _catch_up(self, finished: int) -> None:
        """Goes through a resumed run's steps, and adds the entries of those that ended unseen, as after Ctrl-C."""
        history, kind = self._state.log_history, self._trainer._kind
        latest = max((entry.get("step", 0) for entry in history), default=0)
        logged = {entry.get("step") for entry in history if "loss" in entry}
        evaluated = {entry.get("step") for entry in history if any(map(_EVALUATED.fullmatch, entry))}
        for line in map(json.loads, self.steps.read("metrics.jsonl").splitlines()):
            if line["step"] > finished:
                # The run has yet to end this step, and shows it like a new one.
                break
            ends_epoch = self._advance(line)
            step = self._state.global_step
            if step > latest:
                self._follow_correction(line)
            self._code_version = line.get("code_version", 0)
            place = {"epoch": self._state.epoch, "step": step}
            if step in logged or self._is_log_due() or (ends_epoch and self._args.logging_strategy == "epoch"):
                if step >= latest and step not in logged:
                    history.append(_logs.training(kind, self._unlogged) | place)
                self._unlogged = []
            if step >= latest and step not in evaluated and (entries := _logs.evaluations(kind, line, self._sets)):
                history.extend(metrics | place for metrics in entries)
                self._update_best({name: value for metrics in entries for name, value in metrics.items()})
        self._unlogged = []

    def _advance(self, line: _logs.Line) -> bool:
        """Moves the state past a step, and returns whether that completed an epoch."""
        state, before = self._state, self._state.epoch
        self.step = line["step"]
        state.global_step = min(self.step * self._updates, state.max_steps)
        # An environment that generates its problems has one epoch, like an iterable dataset.
        whole, part = divmod(line.get("data/epoch", state.global_step / state.max_steps), 1)
        state.epoch = whole + part * self._epoch_scale
        if self._trainer._counts_tokens:
            state.num_input_tokens_seen = int(line.get("num_tokens", 0))
        self._unlogged.append(line)
        return int(state.epoch) > int(before)

    def _train(self) -> None:
        trainer = self._trainer
        trainer._fire("on_train_begin")
        if self.step == 0 and (initial := self.steps.read("initial-metrics.jsonl")):
            line = json.loads(initial)
            line |= {"time/evaluate": line["time/evaluate_initial"], "num_tokens": 0}
            trainer._evaluated(_logs.evaluations(trainer._kind, line, self._sets))
        while self._state.global_step < self._state.max_steps:
            trainer.control.should_epoch_stop = False
            trainer._fire("on_epoch_begin")
            if not self._train_epoch():
                trainer._fire("on_epoch_end")
                return
            self._end_epoch()
            if trainer.control.should_training_stop or (trainer.control.should_epoch_stop and self._is_last_epoch()):
                self._store()
                self.steps.finish()
                return

    def _train_epoch(self) -> bool:
        """Returns False if the recipe has ended the run early, so that nothing can be evaluated or saved anymore."""
        trainer = self._trainer
        while True:
            trainer.control.should_log = trainer.control.should_evaluate = trainer.control.should_save = False
            trainer._fire("on_step_begin")
            trainer._policy.require_unchanged()
            self._store()
            begun = time.monotonic()
            if (line := self.steps.train()) is None:
                return False
            trainer._policy.expire()
            line["time/step"] = time.monotonic() - begun
            self._trained.append({"loss": line.get("loss", 0)})
            self._follow_correction(line)
            ends_epoch = self._advance(line)
            self._end_step()
            if ends_epoch or trainer.control.should_training_stop:
                return True
            if trainer.control.should_epoch_stop:
                if not self._is_last_epoch():
                    raise Error("Cannot honor should_epoch_stop: a run cannot skip rows (set should_training_stop instead)")
                return True

    def _follow_correction(self, line: _logs.Line) -> None:
        """Replaces a best value that other code measured, by that step's new score if the run has measured one."""
        state, before = self._state, self._code_version
        self._code_version = line.get("code_version", 0)
        if self._code_version == before:
            return
        rescored = {name.removeprefix("rescored/"): value for name, value in line.items() if name.startswith("rescored/")}
        entries = _logs.evaluations(self._trainer._kind, rescored, self._sets)
        state.best_metric = watched_metric(self._args, {name: value for entry in entries for name, value in entry.items()})
        if state.best_metric is None:
            state.best_global_step = state.best_model_checkpoint = None

    def _is_last_epoch(self) -> bool:
        return math.ceil(self._state.epoch) >= self._state.num_train_epochs

    def _end_step(self) -> None:
        args, state, control = self._args, self._state, self._trainer.control
        is_last = state.global_step >= state.max_steps
        control.should_log |= self._is_log_due()
        if args.eval_strategy == "steps" and state.global_step >= args.eval_delay:
            control.should_evaluate |= is_last or self._has_reached(state.eval_steps)
        if args.save_strategy == "steps":
            control.should_save |= is_last or self._has_reached(state.save_steps)
        control.should_training_stop |= is_last
        self._trainer._fire("on_step_end")
        self._obey()

    def _end_epoch(self) -> None:
        args, control = self._args, self._trainer.control
        control.should_log |= args.logging_strategy == "epoch"
        control.should_evaluate |= args.eval_strategy == "epoch" and self._state.epoch >= args.eval_delay
        control.should_save |= args.save_strategy == "epoch"
        self._trainer._fire("on_epoch_end")
        self._obey()

    def _is_log_due(self) -> bool:
        is_first = self._args.logging_first_step and self.step == 1
        return bool(is_first or (self._args.logging_strategy == "steps" and self._has_reached(self._state.logging_steps)))

    def _has_reached(self, interval: int) -> bool:
        """Returns whether the number of one of the latest step's updates is a multiple of the interval."""
        return interval > 0 and self._state.global_step // interval > (self.step - 1) * self._updates // interval

    def _obey(self) -> None:
        """Logs, evaluates and saves. The callbacks of each can still ask for the next."""
        trainer, state, is_best = self._trainer, self._state, False
        if trainer.control.should_log and self._unlogged:
            lines, self._unlogged = self._unlogged, []
            trainer.log(_logs.training(trainer._kind, lines))
        if trainer.control.should_evaluate:
            is_best = self._update_best(trainer._evaluated(self.evaluate()))
            if self._args.save_strategy == "best":
                trainer.control.should_save = is_best
        # The run keeps its best step, so best_model_checkpoint must exist even if no checkpoint is due.
        if trainer.control.should_save or (is_best and state.best_global_step == state.global_step):
            name = trainer._checkpoint_name()
            if state.best_global_step == state.global_step:
                state.best_model_checkpoint = os.path.join(self._args.output_dir, name)
            self.save()
            trainer._export_checkpoint(name, self.step)
        if trainer.control.should_save:
            trainer.control.should_save = False
            trainer._fire("on_save")

    def _update_best(self, metrics: dict[str, float]) -> bool:
        """Returns whether an evaluation is the best so far."""
        state, value = self._state, watched_metric(self._args, metrics)
        if (
            value is None
            or math.isnan(value)
            or (state.best_metric is not None and gain(self._args, state.best_metric, value) <= 0)
        ):
            return False
        state.best_metric = value
        if self._args.save_strategy != "no":
            state.best_global_step = state.global_step
        return True

    def _store(self) -> None:
        self._state.stateful_callbacks = self._trainer.callback_handler.states()
        self._history.store(self.step)
