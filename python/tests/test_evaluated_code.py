"""What a function that calls eval takes along of its script's global variables."""

import pickle
import sys
from pathlib import Path
from types import ModuleType

import pytest
import waggle
from waggle._functions import reward_entry
from waggle._reward_process import Placement, check_submitted

EVALUATING = """
import math
from random import choice
RATE = 2
def twice(number):
    return RATE * number
def calculated(completions, **_):
    return [eval(text) for text in completions]
"""
SECRETS = """
props, url = {"user": "me", "password": "hunter2"}, "jdbc:postgresql:db?password=hunter2"
read = props.get
class Database:
    login = "hunter2"
def connect():
    return url
def by_default(login="hunter2"):
    pass
def inline():
    return dict(password="hunter2")
"""


@pytest.fixture
def evaluating(monkeypatch):
    """Runs a script's source, and returns its reward. As in some notebooks, the source has no file."""

    def run(source):
        monkeypatch.setitem(sys.modules, "__main__", script := ModuleType("__main__"))
        exec(source, vars(script))
        return script.calculated

    return run


def test_evaluated_code_gets_code_and_numbers_but_no_secret(evaluating, tmp_path):
    with pytest.warns(UserWarning, match="variables props, url, read, Database, connect, by_default, inline:"):
        stored = Path(reward_entry(evaluating(EVALUATING + SECRETS), tmp_path)["file"]).read_bytes()

    assert b"hunter2" not in stored
    assert pickle.loads(stored.partition(b"\n")[2])(["twice(math.factorial(choice([3])))"]) == [12]


def test_a_reward_whose_evaluated_code_would_lack_globals_stays_in_the_script(evaluating, tmp_path):
    placement = Placement("auto", False, [], tmp_path, {})
    assert placement.script_entry("whole", evaluating(EVALUATING)) is None
    reward = evaluating(EVALUATING + "from sympy.abc import x")

    stored = Path(placement.script_entry("calculated", reward)["file"]).read_bytes()

    assert placement.in_script == {"calculated": reward}
    assert stored.partition(b"\n")[2] == b""
    with pytest.raises(waggle.Error, match="Cannot submit the reward calculated: it evaluates code"):
        waggle.Grpo("model", reward).submit([])


def test_a_reward_can_do_without_a_scripts_other_values(evaluating, tmp_path):
    placement = Placement("auto", False, [], tmp_path, {})
    reward = evaluating(EVALUATING + SECRETS + "MODEL, TARGETS = 'Qwen/Qwen3-0.6B', [24]")

    stored = Path(placement.script_entry("calculated", reward)["file"]).read_bytes()

    assert placement.in_script == {"calculated": reward}
    assert b"hunter2" not in stored
    assert pickle.loads(stored.partition(b"\n")[2])(["(1 + 3) * 6"]) == [24]
    check_submitted("auto", {"calculated": reward}, [])
