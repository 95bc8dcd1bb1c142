"""Runs the guides' quick starts as they are written."""

import os
import re
import shlex

import pytest

from support.cli import LAUNCHER, ROOT, SPARK, from_jsonl, run, shared_jvm

EXPLORATION = "../../plugins/explore/README.md"


def first_block(page: str, language: str) -> str:
    return re.search(rf"```{language}\n(.*?)```", (ROOT / "docs/guides" / page).read_text(encoding="utf-8"), re.DOTALL)[1]


def test_training_exporting_and_querying_a_run(tmp_path):
    (tmp_path / "my.yaml").write_text(first_block("training.md", "yaml"))
    lines = [line for page in ("training.md", "runs.md", "rollouts.md") for line in first_block(page, "bash").splitlines()]

    with shared_jvm(tmp_path) as waggle:
        outputs = {words[1]: waggle(*words[1:]) for words in (shlex.split(line, comments=True) for line in lines)}

    assert outputs["generate"].startswith("3+4=")
    assert "avg(reward)" in outputs["rollouts"]
    assert (tmp_path / "my-model" / "model.safetensors").is_file()


@pytest.mark.slice
@pytest.mark.parametrize("page", ["rewards.md", "code.md"])
def test_trying_a_reward(page, tmp_path):
    output = run("bash", "-c", first_block(page, "bash"), cwd=tmp_path, PATH=f"{LAUNCHER.parent}:{os.environ['PATH']}")

    assert output == first_block(page, "text")


def test_searching_a_gymnasium_environment(tmp_path):
    (tmp_path / "pole.py").write_text(first_block(EXPLORATION, "python"))
    (tmp_path / "my.yaml").write_text(first_block(EXPLORATION, "yaml"))

    run(LAUNCHER, "train", "my.yaml", "--run", "run", *SPARK, cwd=tmp_path)

    last = from_jsonl((tmp_path / "run/metrics.jsonl").read_text())[-1]
    assert last["eval/search/best-return"] > 100  # Random actions balance the pole for about 22 steps.
    assert "search/best-return" in (tmp_path / "run/report.html").read_text(encoding="utf-8")
