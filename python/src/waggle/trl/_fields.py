"""How a module declares what becomes of config fields."""

from __future__ import annotations

import enum
from dataclasses import dataclass


class Outcome(enum.Enum):
    """What happens when a field differs from its default."""

    HONORED = "honored"
    WITHOUT_EFFECT = "without effect"
    REFUSED = "refused"


@dataclass(frozen=True)
class Fields:
    """One row of the field table.

    Attributes:
        note: A phrase for the manual. That of a refused field is also its error message.
        kinds: The trainers that the row applies to, such as "sft"; if empty, all whose config has the field.
    """

    names: tuple[str, ...]
    outcome: Outcome
    note: str
    kinds: tuple[str, ...]


def honored(names: str, how: str, kinds: str = "") -> Fields:
    """Declares fields that mean what they do in TRL. Names and kinds are separated by spaces."""
    return Fields(tuple(names.split()), Outcome.HONORED, how, tuple(kinds.split()))


def without_effect(names: str, why: str, kinds: str = "") -> Fields:
    """Declares fields that are ignored, because they do not change the trained model beyond rounding."""
    return Fields(tuple(names.split()), Outcome.WITHOUT_EFFECT, why, tuple(kinds.split()))


def refused(names: str, instead: str, kinds: str = "") -> Fields:
    """Declares fields that accept only their default."""
    return Fields(tuple(names.split()), Outcome.REFUSED, instead, tuple(kinds.split()))
