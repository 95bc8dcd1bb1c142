"""The commands of a client that has no Java."""

import json
import os
import re
import socket
from pathlib import Path

import pytest
from waggle._remote_recipes import _on_server

from service.training import ROWS
from support.cli import from_jsonl, run, to_jsonl

RECIPE = """
models: tiny
task: {path: rows.jsonl, held-out: 0}
rewards: length.py
evaluators: {}
"""
SIZES = ["--problems", "1", "--num_generations", "4", "--max-tokens", "3"]
REWARD = "def reward(completions, **_):\n    return [len(text) / DIVISOR for text in completions]\n"


@pytest.fixture(autouse=True)
def files(project):
    Path("my.yaml").write_text(RECIPE)
    Path("rows.jsonl").write_text(to_jsonl(ROWS))
    Path("length.py").write_text(REWARD.replace("DIVISOR", "1"))


def test_a_recipe_with_local_files_is_submitted_followed_listed_and_deleted(shell, server, project):
    printed = shell("train", "my.yaml", *SIZES, "--steps", "2", "--tag", "größe", "--tag=b")
    run_id, page = re.match(r"run +(\S+)\npage +(\S+)", printed).groups()

    assert "step 2/2" in shell("runs", "log", run_id, "--follow")
    assert "<svg" in server.get(page.removeprefix(server.ui))[1]
    assert re.search(rf"(?m)^{run_id} +finished +ada +größe, b +home/tiny +2/2 ", shell("runs"))
    assert f"runs/{run_id} is finished" in server.log.read_text()
    of_folder = from_jsonl(run("waggle", "runs", server.folder / "runs", "--json", cwd=project))
    assert json.loads(shell("runs", "--json").splitlines()[-1]) == of_folder[-1]
    shell("runs", "delete", run_id)
    assert "it was deleted" in shell("runs", "log", run_id, code=2)


def test_a_failed_run_is_resumed_with_a_corrected_file(shell):
    Path("broken.py").write_text(REWARD.replace("**", "trainer_state, **").replace("DIVISOR", "(1 - trainer_state.global_step)"))
    flags = [
        "--model",
        "tiny",
        "--data",
        "rows.jsonl",
        "--reward",
        "{type: trl, file: broken.py}",
        "--set",
        "task.held-out=0",
        "--set",
        "evaluators={}",
    ]
    assert "ended as failed" in shell("train", *flags, *SIZES, "--steps=2", "--run=runs/mended", "--follow", code=2)

    log = shell("train", "--resume", "mended", "--reward", "length.py", "--follow")

    assert re.search(r"(?s)step 1/2.*ZeroDivisionError.*--resume 'runs/mended' --remote.*step 2/2", log)


def test_a_run_is_cancelled(shell):
    shell("train", "my.yaml", *SIZES, "--steps=10000", "--run=runs/endless")

    assert shell("runs", "cancel", "endless") == "endless is cancelled\n"


def test_bad_input_gets_one_message_in_the_words_of_the_command_line(shell):
    Path("typo.yaml").write_text(RECIPE + "sead: 1\n")
    messages = {
        "train typo.yaml": "typo.yaml line 6",
        "train missing.yaml": "Cannot read missing.yaml",
        "train my.yaml --stepz 2": "--stepz",
        "train my.yaml --master yarn": "pass it to `waggle serve`",
        "runs cancel nobody": "waggle runs lists the ids",
    }
    for command, message in messages.items():
        assert message in shell(*command.split(), code=2)


def test_a_server_that_is_not_there_is_reported(shell):
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        assert "it does not answer" in shell("runs", url=f"sc://127.0.0.1:{unused.getsockname()[1]}", code=2)


def test_an_absolute_path_is_uploaded_unless_the_server_has_the_same_files(spark, server, project):
    def is_uploaded(path):
        return _on_server(spark, {"key": "task.path", "text": str(path), "isModel": False}) != str(path)

    ours, theirs = project / "data", server.seen(project / "data")
    for folder in (ours, theirs):
        (folder / "day=1").mkdir(parents=True)
        (folder / "day=1/a.jsonl").write_text('{"label": 0}')
    os.utime(theirs / "day=1/a.jsonl", (0, 0))
    paths = [ours, ours / "*/*.jsonl", ours / "day=1/a.jsonl"]
    assert [*map(is_uploaded, paths)] == [False, False, False]

    (theirs / "day=1/b.jsonl").write_text('{"label": 0}')
    assert [*map(is_uploaded, paths)] == [True, True, False]

    (ours / "day=1/a.jsonl").write_text('{"label": 1}')
    assert is_uploaded(ours / "day=1/a.jsonl")
