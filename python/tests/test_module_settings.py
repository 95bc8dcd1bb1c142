"""A script's changes to a module that executors import anew."""

import pickle
import runpy
import sys

import pytest
from waggle._functions import Pickle

GRADING = """
import os, threading
client, KEY, _opened = threading.Lock(), os.environ["GRADING_KEY"], None
THRESHOLD, SCALE, BONUS, WORDS = 0.5, float("1"), 0, ["a"]
LIMIT = 3

class Config:
    weight = 1

CONFIG = Config()

def configure(bonus):
    global BONUS
    BONUS = bonus

def reward():
    global _opened
    _opened = _opened or threading.Lock()
    with client:
        return dict(threshold=THRESHOLD, scale=SCALE, bonus=BONUS, words=WORDS, limit=LIMIT, weight=CONFIG.weight, key=KEY)
"""
UNCHANGED = {"threshold": 0.5, "scale": 1, "bonus": 0, "words": ["a"], "limit": 3, "weight": 1, "key": "of the executor"}


@pytest.fixture
def pickled(monkeypatch, tmp_path):
    (tmp_path / "grading.py").write_text(GRADING)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setenv("GRADING_KEY", "of the driver")

    def after(change, value="grading.reward"):
        (tmp_path / "script.py").write_text(f"import grading, threading\n{change}\nresult = Pickle.of({value})\n")
        result = runpy.run_path(str(tmp_path / "script.py"), {"Pickle": Pickle})["result"]
        del sys.modules["grading"]
        monkeypatch.setenv("GRADING_KEY", "of the executor")
        return result

    yield after
    sys.modules.pop("grading", None)


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("", {}),
        ("grading.reward()", {}),
        ("grading.THRESHOLD = 0.9", {"threshold": 0.9}),
        ("grading.SCALE *= 2", {"scale": 2}),
        ("setattr(grading, 'LIMIT', 4)", {"limit": 4}),
        ("from grading import configure\nconfigure(5)", {"bonus": 5}),
        ("grading.WORDS.append('b')", {"words": ["a", "b"]}),
        ("from grading import CONFIG\nCONFIG.weight = 7", {"weight": 7}),
        ("grading.Config.weight = 8", {"weight": 8}),
    ],
)
def test_a_module_with_a_client_has_the_settings_of_the_script(pickled, change, expected):
    result = pickled(change)

    assert b"of the driver" not in result.content
    assert pickle.loads(result.content)() == UNCHANGED | expected


def test_a_tool_has_the_settings_of_the_script(pickled):
    result = pickled("grading.THRESHOLD = 0.9", "{'tool': lambda: grading.reward()}")

    assert pickle.loads(result.content)["tool"]()["threshold"] == 0.9


@pytest.mark.parametrize("body", ["import grading; return grading.reward()", "from grading import reward; return reward()"])
def test_a_module_that_only_the_function_imports_has_the_settings_of_the_script(pickled, body):
    result = pickled(f"grading.THRESHOLD = 0.9\ngrading.Config.weight = 8\ndef scored(): {body}", "scored")

    assert b"of the driver" not in result.content
    assert pickle.loads(result.content)() == UNCHANGED | {"threshold": 0.9, "weight": 8}


def test_a_module_that_both_the_script_and_the_function_import_has_all_settings(pickled, tmp_path):
    (tmp_path / "grading.py").write_text("BEST = 1\nLANG = 'en'\ndef best(): return BEST\ndef lang(): return LANG\n")
    script = "from grading import best\ngrading.BEST = 6\ngrading.LANG = 'de'\n"
    result = pickled(script + "def scored(): from grading import lang; return best(), lang()", "scored")

    assert pickle.loads(result.content)() == (6, "de")


def test_a_module_that_the_function_does_not_import_keeps_what_it_has_filled(pickled, tmp_path):
    (tmp_path / "vocab.py").write_text(
        "_ALL = set()\ndef load(words): _ALL.update(words)\ndef known(word): return word in _ALL\n"
    )
    script = "import vocab\nvocab.load(['cat'])\ngrading.LIMIT = 6\n"
    result = pickled(script + "def scored(): import grading; return grading.LIMIT, vocab.known('cat')", "scored")
    del sys.modules["vocab"]

    assert pickle.loads(result.content)() == (6, True)


def test_settings_reach_a_package_through_the_imports_of_its_functions(pickled, tmp_path):
    (tmp_path / "marks").mkdir()
    (tmp_path / "marks/__init__.py").write_text("def best():\n    from . import scale\n    return scale.BEST\n")
    (tmp_path / "marks/scale.py").write_text("BEST = 1\n")
    result = pickled("import marks.scale\nmarks.scale.BEST = 6\ndef scored(): import marks; return marks.best()", "scored")
    del sys.modules["marks"], sys.modules["marks.scale"]

    assert pickle.loads(result.content)() == 6
    del sys.modules["marks"], sys.modules["marks.scale"]


def test_a_setting_that_cannot_be_sent_is_named(pickled):
    assert "the script sets grading.client, which cannot be sent" in pickled("grading.client = threading.Lock()").failure
