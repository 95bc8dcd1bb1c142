"""Implements reward_process: decides for each reward function whether it runs in the script or on the executors."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from waggle._fingerprints import mentions, share_results, shares_state
from waggle._functions import Pickle, reward_name
from waggle._params import ArgumentError

CHOICES = ("auto", "script", "executors")


def checked(process: Any) -> str:
    """Returns a valid reward_process."""
    if process not in CHOICES:
        raise ArgumentError(f'Invalid reward_process: {process!r} (must be "auto", "script" or "executors")')
    return str(process)


def need_script(functions: Iterable[Any], environment: Sequence[Any]) -> bool:
    """Returns whether rewards pass results to each other. Only the script calls them in order, with one copy of a variable.

    Those that are tied to tools or an environment do not count, since they share the process of that code.
    """
    free = [one for one in functions if not (environment and (mentions(one, "environments") or shares_state(one, environment)))]
    return share_results(free)


def check_submitted(process: str, functions: Mapping[str, Any], environment: Sequence[Any]) -> None:
    """Raises ArgumentError if rewards need the script, which a submitted run does not wait for."""
    if process == "script":
        raise ArgumentError('Invalid reward_process: "script" (a submitted run does not wait for its script; use fit)')
    if process == "auto" and need_script(functions.values(), environment):
        raise ArgumentError(
            f"Cannot submit the rewards {', '.join(functions)}: some pass results to each other in a variable, and on the"
            " executors each has its own copy (use fit, or join them in one function; for a mere cache, set"
            ' reward_process="executors")'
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
        pickle = Pickle.of(function)
        if not is_wanted:
            if pickle.failure is None or shares_state(function, self.environment):
                return None
            print(f"note: the reward function {channel} runs in this script; it cannot be sent, because {pickle.failure}")
        self.in_script[channel] = function
        return pickle.script_entry(self.folder, reward_name(function), channel)
