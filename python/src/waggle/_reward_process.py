"""Implements reward_process: decides for each reward function whether it runs in the script or on the executors."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from waggle._fingerprints import mentions, shares_state
from waggle._functions import Pickle, reward_name
from waggle._params import ArgumentError

CHOICES = ("auto", "script", "executors")


def checked(process: Any) -> str:
    """Returns a valid reward_process."""
    if process not in CHOICES:
        raise ArgumentError(f'Invalid reward_process: {process!r} (must be "auto", "script" or "executors")')
    return str(process)


@dataclass(frozen=True)
class Placement:
    """Places the functions of one training.

    Attributes:
        process: One of CHOICES.
        prefers_script: Whether "auto" chooses the script also for a function that could be sent.
        environment: The tools and factories, which always run on the executors.
        folder: Receives the pickles, and must exist until the run has started.
        in_script: Receives the functions that stay in the script, by channel.
        follows_trl: Whether "auto" chooses the script on a cluster too, if a function may change its variables.
    """

    process: str
    prefers_script: bool
    environment: Sequence[Any]
    folder: Path
    in_script: dict[str, Callable[..., Any]]
    follows_trl: bool = False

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
