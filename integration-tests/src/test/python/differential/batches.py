"""Scales the number of examples of every Hypothesis test by the environment variable WAGGLE_CASES_MULTIPLIER."""

import os

import pytest
from hypothesis import settings

VARIABLE = "WAGGLE_CASES_MULTIPLIER"


def multiplier() -> int:
    value = os.environ.get(VARIABLE) or "1"
    if not value.isdecimal() or int(value) < 1:
        raise pytest.UsageError(f"Invalid {VARIABLE}: {value} (must be a positive integer)")
    return int(value)


def batches(count: int) -> settings:
    """Makes a test draw `count` batches of cases, times the multiplier."""
    return settings(max_examples=count * multiplier())
