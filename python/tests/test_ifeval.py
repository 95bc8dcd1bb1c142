"""Runs the IFEval recipe and its scripts, shortened, on prompts of their own."""

import importlib
import json
import sys
from itertools import islice
from pathlib import Path
from random import Random

import pytest
from test_manual import ROOT, TINY_MODEL
from test_tutorial import shell

SENTENCES = [
    "Bees gather nectar from flowers, and carry it home to their hive.",
    "Younger workers fan the cells until most water has gone.",
    "Keepers collect honey twice during a warm summer.",
]


@pytest.fixture
def script(monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "recipes/ifeval")
    yield importlib.import_module
    for file in (ROOT / "recipes/ifeval").glob("*.py"):
        sys.modules.pop(file.stem, None)


def read(file):
    return [json.loads(line) for line in Path(file).read_text().splitlines()]


def test_every_instruction_type_gets_demonstrations_and_the_splits_share_no_topic(script):
    prepare = script("prepare")
    drafts = [prepare.Draft(topic, f"Describe {topic}.", SENTENCES) for topic in ("beekeeping", "composting")]

    for validation, topic in ((False, "beekeeping"), (True, "composting")):
        rows = list(islice(prepare.examples(drafts, validation, Random(1)), 150))

        assert {name for row in rows for name in row["instruction_id_list"]} == set(prepare.WORDING["instructions"])
        assert all(f"Describe {topic}." in row["prompt"] for row in rows)


def test_stubs_and_loops_are_not_substantial(script):
    text = " ".join(SENTENCES)

    assert script("rewards").substantial([text, "", "<<Bees>> P.S. Honey.", text * 2]) == [1, 0, 0, 0]


def test_the_checkers_skip_nothing_and_repeat_their_verdict(script):
    def score(answer, name, **arguments):
        return script("rewards").check("Write.", answer, [name], [arguments]).partial_strict

    with pytest.raises(ValueError, match="no instruction type detectable_format:titel"):
        score("Hi", "detectable_format:titel")
    assert score("a, b</think>Hi", "punctuation:no_comma") == 0
    paragraph = {"num_paragraphs": 1.0, "nth_paragraph": 1.0, "first_word": "bees", "num_words": float("nan")}
    assert score("Bees fly.", "length_constraints:nth_paragraph_first_word", **paragraph) == 1
    symbol = {"letter": "#", "let_frequency": 1, "let_relation": "at least"}
    assert len({score("abcdefghijklm", "keywords:letter_frequency", **symbol) for _ in range(20)}) == 1


def test_accuracies_count_prompts_and_instructions(script):
    both = {"prompt": "", "instruction_id_list": ["punctuation:no_comma", "detectable_format:title"], "kwargs": [{}, {}]}
    # The Hub's copy of IFEval fills in the arguments of other types with null.
    one = {"prompt": "", "instruction_id_list": ["punctuation:no_comma"], "kwargs": [{"num_words": None}]}
    cases = [(both, "Sure, here:\n<<Bees>>"), (both, ""), (one, "Bees fly."), (one, "Bees, wasps")]

    figures = script("score").summary([row | {"response": response} for row, response in cases])

    assert [figures[f"{level}_{rule}"] for level in ("prompt", "instruction") for rule in ("strict", "loose")] == pytest.approx(
        [25, 50, 100 / 3, 50]
    )


def test_generating_training_and_scoring(spark, script, tmp_path, monkeypatch, capfd):
    def main(name, *arguments):
        monkeypatch.setattr(sys, "argv", [name, *arguments])
        script(name).main()

    monkeypatch.chdir(tmp_path)
    Path("recipes").symlink_to(ROOT / "recipes")
    monkeypatch.setitem(script("prepare").WORDING, "topics", ["beekeeping", "composting"])
    main("prepare", "data/ifeval", "--drafts", "5", "--rows", "40")
    leaked = read("data/ifeval/train.jsonl")[0]
    del leaked["completion"]
    Path("data/ifeval/input_data.jsonl").write_text(json.dumps(leaked))

    shell(f"waggle train recipes/ifeval.yaml --set models.policy={TINY_MODEL} --steps 1 --problems 8 --max-tokens 32")
    assert "dropped as contaminated" in capfd.readouterr().out
    main("score", "runs/ifeval", "data/ifeval/validation.jsonl", "--max-tokens", "8", "--answers", "answers.jsonl")

    assert 0 < read("runs/ifeval/metrics.jsonl")[-1]["reward/followed"] < 1
    assert json.loads(capfd.readouterr().out.splitlines()[-1])["prompts"] == len(read("answers.jsonl")) == 2
