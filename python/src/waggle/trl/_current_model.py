"""Gives a script's model object the weights of the latest step when it is first used.

PyTorch reads every weight through its module's `_parameters`, whether for a forward pass, state_dict, parameters or an
attribute. So while the weights are out of date, those dicts are replaced by ones that load them first.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib import import_module
from typing import Any, SupportsIndex

from waggle.errors import Error

_USES_MODEL = "it uses the model"


class CurrentModel:
    """Follows one training.

    Args:
        held: Returns the script's model object; None while it has none.
        folder: Has the run write its weights, and returns where; None if the object has them already.
        receive: Loads the weights in a folder into the object, which it may have to create.
    """

    def __init__(self, held: Callable[[], Any], folder: Callable[[], str | None], receive: Callable[[str], None]) -> None:
        self.folder = folder
        self._held, self._receive = held, receive
        # A reward may use the model from several threads. The one that loads reads the parameters too.
        self._lock = threading.RLock()
        self._is_paused = False
        self._guarded: list[Any] = []
        self._is_current = False
        self._marks: list[tuple[int, bool]] = []

    def expire(self) -> None:
        """Makes the next use load the weights."""
        with self._lock:
            if not self._guarded:
                self.close()
                self._guarded = [] if self._held() is None else list(self._held().modules())
                for module in self._guarded:
                    vars(module)["_parameters"] = _Guarded(module._parameters, self.refresh)

    def refresh(self) -> None:
        """Loads the weights, unless the object has those of the latest step."""
        with self._lock:
            if self._is_current or self._is_paused or (folder := self.folder()) is None:
                return
            torch = import_module("torch")
            # Tensors that are created in inference mode cannot be updated later, and loading draws random numbers.
            with self.paused(), torch.inference_mode(False), torch.random.fork_rng(devices=[]):
                self._receive(folder)
            self._unguard()
            self._is_current, self._marks = True, _marks(self._held())

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Lets this thread read the parameters as they are, as for their dtype."""
        with self._lock:
            before, self._is_paused = self._is_paused, True
            try:
                yield
            finally:
                self._is_paused = before

    def require_unchanged(self) -> None:
        """Raises Error, once, if the script has changed the weights that it was given."""
        with self._lock:
            if self._is_current and (marks := _marks(self._held())) != self._marks:
                self._marks = marks
                raise Error(
                    "Cannot continue training: a callback or a reward changed, froze or unfroze weights of the model object,"
                    " which is a copy that training does not see (make the change before train(), with a trainer for each stage)"
                )

    def close(self) -> None:
        """Stops following, and checks the weights a last time."""
        with self._lock:
            self._unguard()
            try:
                self.require_unchanged()
            finally:
                self._is_current = False

    def _unguard(self) -> None:
        for module in self._guarded:
            vars(module)["_parameters"] = dict(dict.items(module._parameters))
        self._guarded = []


def _marks(model: Any) -> list[tuple[int, bool]]:
    """PyTorch counts the changes that are made to a tensor in place."""
    return [(0 if one.is_inference() else one._version, one.requires_grad) for one in model.parameters()]


class _Guarded(dict[str, Any]):
    """A module's parameters, which are brought up to date in place before any of them is read."""

    _why_not_sent = _USES_MODEL

    def __init__(self, parameters: dict[str, Any], refresh: Callable[[], None]) -> None:
        super().__init__(parameters)
        self._refresh = refresh

    def __getitem__(self, name: str) -> Any:
        self._refresh()
        return super().__getitem__(name)

    def items(self) -> Any:
        self._refresh()
        return super().items()

    def values(self) -> Any:
        self._refresh()
        return super().values()

    def __reduce_ex__(self, protocol: SupportsIndex) -> Any:
        return dict, (list(self.items()),)


class LazyModel:
    """Stands for a model object that costs time or memory to create, until a callback uses it."""

    _why_not_sent = _USES_MODEL
    _load: Callable[[], Any]

    def __init__(self, load: Callable[[], Any]) -> None:
        vars(self)["_load"] = load

    def __getattr__(self, name: str) -> Any:
        return getattr(self._load(), name)

    def __setattr__(self, name: str, value: Any) -> None:
        setattr(self._load(), name, value)

    def __call__(self, *arguments: Any, **keys: Any) -> Any:
        return self._load()(*arguments, **keys)

    def __repr__(self) -> str:
        return repr(self._load())

    def __reduce_ex__(self, protocol: SupportsIndex) -> Any:
        return self._load().__reduce_ex__(protocol)

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        """Makes isinstance see the model's class."""
        return type(self._load())
