"""The part of a trainer that deals with callbacks and logs."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable
from typing import Any

from waggle._warnings import Collector, RunWarning, collected, current
from waggle.trl import _reporting
from waggle.trl._flow import Flow
from waggle.trl._folder import Folder
from waggle.trl._handler import CallbackHandler
from waggle.trl._policy import Policy
from waggle.trl._state import TrainerControl, TrainerState


class Events(ABC):
    """A trainer's state and callbacks.

    Attributes:
        state: The progress and the log history of the latest training.
        control: The flags that callbacks set.
    """

    args: Any
    eval_dataset: Any = None
    _tokenizer: Any
    _kind: str
    _policy: Policy
    # The warnings that this trainer has shown. Each training records them again.
    _shown: set[RunWarning]
    _running: Flow | None = None
    _why_not_sent = "it uses the trainer"

    def _init_events(self, callbacks: Iterable[Any] | None) -> None:
        self.state = TrainerState()
        self.control = TrainerControl()
        self.callback_handler = CallbackHandler()
        for callback in [*_reporting.callbacks(self), *(callbacks or ())]:
            self.add_callback(callback)
        self._fire("on_init_end")

    def _dataset(self, name: str) -> Any:
        """Returns the train_dataset or the eval_dataset that a run reads. Reading the attribute itself may tokenize it."""
        return getattr(self, name)

    def add_callback(self, callback: Any) -> None:
        """Appends a callback, or a new instance of a callback class."""
        with collected(Collector(self._shown, run=current().run)):
            self.callback_handler.add_callback(callback)

    def pop_callback(self, callback: Any) -> Any:
        """Removes and returns a callback, or the first one of a class; None if there is none."""
        return self.callback_handler.pop_callback(callback)

    def remove_callback(self, callback: Any) -> None:
        """Removes a callback, or the first one of a class."""
        self.pop_callback(callback)

    def log(self, logs: dict[str, float], start_time: float | None = None) -> None:
        """Adds the epoch to an entry, appends it to state.log_history, and fires on_log. start_time is unused."""
        logs["epoch"] = self.state.epoch
        if self._counts_tokens:
            logs["num_input_tokens_seen"] = self.state.num_input_tokens_seen
        self.state.log_history.append(logs | {"step": self.state.global_step})
        self.control.should_log = False
        self._fire("on_log", logs=logs)

    @property
    def _counts_tokens(self) -> bool:
        return self.args.include_num_input_tokens_seen not in ("no", False)

    def _evaluated(self, entries: Iterable[dict[str, float]]) -> dict[str, float]:
        """Logs the entry of each evaluated dataset, and returns all their metrics."""
        merged: dict[str, float] = {}
        for metrics in entries:
            self.log(metrics)
            self.control.should_evaluate = False
            self._fire("on_evaluate", metrics=metrics)
            merged |= metrics
        return merged

    @abstractmethod
    def _checkpoint_name(self) -> str:
        """Returns the name in output_dir of the current step's checkpoint."""

    @abstractmethod
    def _export_checkpoint(self, name: str, step: int) -> None:
        """Writes checkpoint-N for a step that the run has saved."""

    @abstractmethod
    def _write_model(self, folder: Folder) -> None:
        """Writes the current model and its tokenizer."""

    def _fire(self, event: str, **given: Any) -> None:
        given |= {"model": self._policy.lazily(), "processing_class": self._tokenizer}
        self.control = self.callback_handler.call_event(event, self.args, self.state, self.control, **given)
