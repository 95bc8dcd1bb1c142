"""Puts some cases of a parametrized test into the slice that every CI run includes."""

from collections.abc import Collection

import pytest


def sliced(cases: Collection[object], *chosen: object) -> list[object]:
    """Returns all cases for `parametrize`, with the mark `slice` on the chosen ones."""
    assert all(case in cases for case in chosen), f"{chosen} must be among {cases}"
    return [pytest.param(case, marks=pytest.mark.slice) if case in chosen else case for case in cases]
