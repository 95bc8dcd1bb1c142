"""Callbacks for scripts that run without transformers, whose own classes work as well."""

from __future__ import annotations

from typing import Any

from waggle.errors import Error
from waggle.trl._state import TrainerControl, TrainerState


class TrainerCallback:
    """Receives a trainer's events on the thread that called it, while the run waits.

    A method may change control, or return a new one. It gets the keyword arguments of transformers. The model receives the
    current weights when it is used. optimizer, lr_scheduler and the data loaders are placeholders, which raise Error then.
    """

    def on_init_end(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """The trainer has been constructed."""

    def on_train_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """The run is ready for its first step, or has been resumed."""

    def on_epoch_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """A pass over the data begins, or is resumed."""

    def on_step_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """A step begins; state.global_step does not count it yet."""

    def on_step_end(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """A step has updated the model. Logging, evaluation and saving follow, as control asks."""

    def on_log(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """An entry, passed as logs, has been added to state.log_history."""

    def on_evaluate(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """An evaluation has ended; its results are passed as metrics."""

    def on_save(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """A checkpoint has been written."""

    def on_epoch_end(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """A pass over the data has ended, or training stops within it."""

    def on_train_end(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """Training has ended without an error."""

    def on_push_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> Any:
        """The model is about to be pushed to the Hub."""


class EarlyStoppingCallback(TrainerCallback):
    """Ends training when metric_for_best_model stops improving.

    Args:
        early_stopping_patience: The number of consecutive evaluations without improvement that end training.
        early_stopping_threshold: An improvement must beat the best value so far by more than this.
    """

    def __init__(self, early_stopping_patience: int = 1, early_stopping_threshold: float | None = 0.0) -> None:
        self.early_stopping_patience = early_stopping_patience
        self.early_stopping_threshold = early_stopping_threshold
        self.early_stopping_patience_counter = 0

    def on_train_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        if args.metric_for_best_model is None or args.eval_strategy == "no":
            raise Error('Cannot stop early: set metric_for_best_model, and eval_strategy to "steps" or "epoch"')

    def on_evaluate(
        self, args: Any, state: TrainerState, control: TrainerControl, metrics: dict[str, float] | None = None, **kwargs: Any
    ) -> None:
        value = watched_metric(args, metrics or {})
        if value is not None:
            improved = state.best_metric is None or gain(args, state.best_metric, value) > (self.early_stopping_threshold or 0)
            self.early_stopping_patience_counter = 0 if improved else self.early_stopping_patience_counter + 1
            control.should_training_stop |= self.early_stopping_patience_counter >= self.early_stopping_patience

    def state(self) -> dict[str, Any]:
        """Returns what restore_callback_states_from_checkpoint restores."""
        return {
            "args": {name: getattr(self, name) for name in ("early_stopping_patience", "early_stopping_threshold")},
            "attributes": {"early_stopping_patience_counter": self.early_stopping_patience_counter},
        }


def watched_metric(args: Any, metrics: dict[str, float]) -> float | None:
    """Returns an evaluation's value of metric_for_best_model, if it has one."""
    name = args.metric_for_best_model
    return None if name is None else metrics.get("eval_" + name.removeprefix("eval_"))


def gain(args: Any, best: float, value: float) -> float:
    """Returns by how much a value of metric_for_best_model beats the best one."""
    return value - best if args.greater_is_better else best - value
