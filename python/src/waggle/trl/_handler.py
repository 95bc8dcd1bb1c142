"""Holds a trainer's callbacks, and tells them what Waggle cannot give them."""

from __future__ import annotations

import inspect
from typing import Any, NoReturn

from waggle._warnings import RunWarning, warn
from waggle.errors import Error
from waggle.trl._state import TrainerControl, TrainerState

# These happen within Spark tasks.
_UNDELIVERED = ("on_substep_end", "on_pre_optimizer_step", "on_optimizer_step", "on_prediction_step")
# In these, a callback can change the gradients or the weights of an update.
_OF_UPDATES = ("on_pre_optimizer_step", "on_optimizer_step")
# The callbacks of these libraries only observe an update, unlike those of PEFT or of libraries that prune.
_OBSERVERS = ("transformers", "trl", "wandb", "mlflow", "trackio", "swanlab", "clearml", "comet_ml", "neptune", "aim", "dvclive")

_RATE = "on_log gets learning_rate and grad_norm"
_INSTEAD = {
    "optimizer": _RATE,
    "lr_scheduler": _RATE,
    "train_dataloader": "use the dataset, or state.max_steps",
    "eval_dataloader": "use the dataset",
    "processing_class": "pass the trainer a tokenizer as processing_class",
}


class UnavailableError(Error, AttributeError):
    """A callback used a placeholder. It is an AttributeError so that callbacks can test with hasattr."""


class _Placeholder:
    def __init__(self, name: str, user: str) -> None:
        self._message = f"Cannot give {user} the {name}: it exists only on Spark's executors ({_INSTEAD[name]})"

    def _refuse(self, *arguments: Any, **keys: Any) -> NoReturn:
        # A copy is asked for attributes before it has any.
        raise UnavailableError(vars(self).get("_message"))

    __getattr__ = __call__ = __iter__ = __len__ = _refuse

    def __bool__(self) -> bool:
        return True


class CallbackHandler:
    """The callbacks of a trainer, in the order in which they are called."""

    def __init__(self) -> None:
        self.callbacks: list[Any] = []

    def add_callback(self, callback: Any) -> None:
        """Appends a callback, or a new instance of its class. Refuses or warns of what will not work."""
        added = callback() if isinstance(callback, type) else callback
        if not any(attribute.startswith("on_") for attribute in dir(added)):
            raise Error(f"Invalid callback: a {type(added).__name__} (must be a TrainerCallback)")
        check_limits(added)
        self.callbacks.append(added)

    def pop_callback(self, callback: Any) -> Any:
        """Removes and returns a callback, or the first one of a class; None if there is none."""
        for index, own in enumerate(self.callbacks):
            if isinstance(own, callback) if isinstance(callback, type) else own == callback:
                return self.callbacks.pop(index)
        return None

    def call_event(self, event: str, args: Any, state: TrainerState, control: TrainerControl, **given: Any) -> TrainerControl:
        """Calls every callback that has a method for the event, and returns the control that the last one left."""
        for callback in list(self.callbacks):
            if method := getattr(callback, event, None):
                user = f"{type(callback).__name__}.{event}"
                missing = {name: _Placeholder(name, user) for name in _INSTEAD if given.get(name) is None}
                control = method(args, state, control, **(given | missing)) or control
        return control

    def states(self) -> dict[str, list[Any]]:
        """Returns the states of the callbacks that export one, by class name."""
        states: dict[str, list[Any]] = {}
        for callback in self.callbacks:
            if inspect.ismethod(getattr(callback, "state", None)):
                states.setdefault(type(callback).__name__, []).append(callback.state())
        return states

    def restore(self, states: dict[str, list[Any]]) -> None:
        """Replaces callbacks by new ones in the states that `states` returned."""
        for name, stored in states.items():
            places = [index for index, callback in enumerate(self.callbacks) if type(callback).__name__ == name]
            if not places:
                warn(
                    RunWarning(
                        "callback-state-unused", f"The checkpoint has the state of a {name}, but the trainer has no such callback"
                    )
                )
            for index, state in zip(places, stored, strict=False):
                self.callbacks[index] = type(self.callbacks[index])(**state.get("args", {}))
                vars(self.callbacks[index]).update(state.get("attributes", {}))


def check_limits(callback: Any) -> None:
    """Warns of the events that a callback will not get. Raises Error if training may differ without them."""
    name = type(callback).__name__
    bases = [base for base in reversed(type(callback).__mro__) if base.__name__ != "TrainerCallback"]
    packages = {key: base.__module__.partition(".")[0] for base in bases for key in vars(base)}
    if refused := [event for event in _OF_UPDATES if event in packages and packages[event] not in _OBSERVERS]:
        raise Error(
            f"Cannot call {name}.{refused[0]}: updates run on Spark's executors, so it could not change their gradients or"
            " weights (remove the method; to observe training, use on_step_end, or on_log, which gets grad_norm)"
        )
    if missed := [event for event in _UNDELIVERED if event in packages]:
        message = f"{name} will not get {', '.join(missed)}: only Spark's executors see them (use on_step_end or on_evaluate)"
        warn(RunWarning("callback-event-not-delivered", message))
