"""What the worker hides in the texts of tools and environments."""

import importlib
import sys
from pathlib import Path

import pytest


@pytest.fixture
def environments(monkeypatch):
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "executor/src/main/resources/org/waggle/executor/call/python")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    monkeypatch.setenv("WAGGLE_SESSION_VARIABLES", "TASK_LANGUAGE")
    monkeypatch.setenv("TASK_LANGUAGE", "python")
    monkeypatch.setenv("API_KEY", "0123456789abcdef")
    yield importlib.import_module("waggle_worker.environments")
    for name in list(sys.modules):
        if name.startswith("waggle_worker"):
            del sys.modules[name]


def test_an_opening_loses_only_long_keys(environments):
    assert environments.opening([], "", "Error in python at 0123456789abcdef")["text"] == "Error in python at ***"


@pytest.mark.parametrize(
    ("text", "is_error"),
    [
        ("Find the error in python", False),
        ("Terror of python", False),
        ('{"text": "error in python"}', False),
        ('{"error": null, "in": "python"}', False),
        ('{"error": "", "in": "python"}', False),
        ("[ERROR] python", True),
        ("401 Client Error: python", True),
        ("HTTP Error 401: python", True),
        ("Request failed: python", True),
        ("An error occurred in python", True),
        ("requests.HTTPError: python", True),
        ('{"error": "python"}', True),
        ("{'error': 'python'}", True),
    ],
)
def test_a_result_is_an_error_only_if_it_opens_like_one(environments, text, is_error):
    assert environments.without_secrets(text) == (text.replace("python", "***") if is_error else text)
