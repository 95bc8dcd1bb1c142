"""Implements reward_process: decides for each reward function whether it runs in the script or on the executors."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from waggle._fingerprints import keeps_state, mentions, share_results, shares_state
from waggle._functions import LACKS_SYMBOLS, Pickle, reward_name
from waggle._params import ArgumentError

CHOICES = ("auto", "script", "executors")


def checked(process: Any) -> str:
    """Returns a valid reward_process."""
    if process not in CHOICES:
        raise ArgumentError(f'Invalid reward_process: {process!r} (must be "auto", "script" or "executors")')
    return str(process)


def need_script(functions: Iterable[Any], environment: Sequence[Any], *, surely: bool = False) -> bool:
    """Returns whether rewards keep state or pass results on. Only the script calls them in order, with one copy of a variable."""
    free = [one for one in functions if not _is_tied(one, environment)]
    return any(keeps_state(one, surely=surely) for one in free) or share_results(free)


def _is_tied(function: Any, environment: Sequence[Any]) -> bool:
    """Returns whether a reward must share the process of tools or an environment, with `fit` as with `submit`."""
    return bool(environment) and (mentions(function, "environments") or shares_state(function, environment))


def check_submitted(process: str, functions: Mapping[str, Any], environment: Sequence[Any]) -> None:
    """Raises ArgumentError if rewards need the script, which a submitted run does not wait for."""
    if process == "script":
        raise ArgumentError('Invalid reward_process: "script" (a submitted run does not wait for its script; use fit)')
    if process != "auto":
        return
    if need_script(functions.values(), environment, surely=True):
        raise ArgumentError(
            f"Cannot submit the rewards {', '.join(functions)}: some pass results to each other or to later calls in a variable,"
            ' and each executor has its own copy (use fit; for a mere cache, set reward_process="executors")'
        )
    for name, function in functions.items():
        if not _is_tied(function, environment) and Pickle.of(function, needs_symbols=True).failure == LACKS_SYMBOLS:
            raise ArgumentError(
                f"Cannot submit the reward {name}: it evaluates code that may use SymPy symbols which the executors would"
                ' lack (use fit, or pass eval a namespace, as in eval(text, {"x": x}))'
            )


@dataclass(frozen=True)
class Placement:
    """Places the functions of one training.

    Attributes:
        process: One of CHOICES.
        prefers_script: Whether "auto" chooses the script also for a function that could be sent.
        environment: The tools and factories, which always run on the executors.
        folder: Receives the pickles, and must exist until the run has started.
        in_script: Receives the functions that stay in the script, by channel.
    """

    process: str
    prefers_script: bool
    environment: Sequence[Any]
    folder: Path
    in_script: dict[str, Callable[..., Any]]

    def script_entry(self, channel: str, function: Callable[..., Any]) -> dict[str, str] | None:
        """Returns the recipe entry of a function that stays in the script; None for one that the executors call.

        Raises:
            ArgumentError: If "script" was chosen for a function that reads the instances of an environment.
        """
        if self.process == "executors":
            return None
        if self.environment and mentions(function, "environments"):
            if self.process == "script":
                raise ArgumentError(
                    f'Invalid reward_process: "script" (the reward function {channel} reads environments, which exist only on'
                    ' the executors; use "auto")'
                )
            return None
        is_wanted = self.process == "script" or (self.prefers_script and not shares_state(function, self.environment))
        pickle = Pickle.of(function, needs_symbols=True)
        if not is_wanted:
            if (pickle.failure is None and not pickle.warnings) or shares_state(function, self.environment):
                return None
            reason = f"cannot be sent, because {pickle.failure}" if pickle.failure else "may evaluate any global variable"
            print(f"note: the reward function {channel} runs in this script; it {reason}")
        self.in_script[channel] = function
        return pickle.script_entry(self.folder, reward_name(function), channel)
