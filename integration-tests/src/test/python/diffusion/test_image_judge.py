"""HiCoGen's subject and relation rewards, from a judge that sees the generated images."""

import hashlib
import json

import pandas as pd
import pytest

from support.chat_models import CHATML
from support.chat_server import chat_server
from support.cli import ROOT, SPARK
from support.vision_models import save_vision_model

SCENES = [
    {"prompt": "1", "subjects": ["a cat", "a dog's bowl", "a hat"], "relations": ["the cat wears the hat"]},
    {"prompt": "2", "subjects": ["a fox"], "relations": None},
]


def arguments(folder, judge, suffix="jsonl", columns=("subjects", "relations")):
    """Writes the data and a recipe, and returns the command that trains."""
    data, rows = folder / f"scenes.{suffix}", pd.DataFrame(SCENES)
    if suffix == "jsonl":
        rows.to_json(data, orient="records", lines=True)
    else:
        getattr(rows, f"to_{suffix}")(data, index=False)
    reward = {"type": "image-judge", "judge": {"type": "judge", "question": "Is this shown?", **judge}}
    composer = {"subjects": [columns[0]], "relations": [columns[1]]}
    recipe = {
        "models": {"policy": {"type": "from-config", "path": str(ROOT / "recipes/models/digits")}},
        "task": {"path": str(data), "held-out": 0},
        "rewards": {"whole": reward} | {column: reward | {"column": column} for column in columns},
        "evaluators": {},
        "phases": [{"type": "hicogen", "steps": 1, "problems": 2, "allocator": 3, "sampler": {"steps": 2}, "composer": composer}],
    }
    (folder / "recipe.yaml").write_text(json.dumps(recipe))
    return ["train", str(folder / "recipe.yaml"), "--run", str(folder / "run"), *SPARK]


def grade(description, image):
    return hashlib.sha256(description.encode() + image).digest()[0]


@pytest.mark.parametrize("suffix", ["jsonl", "csv", "parquet"])
def test_each_level_is_the_mean_grade_of_its_descriptions_for_that_image(suffix, waggle, tmp_path):
    with chat_server(lambda text, images: str(grade(text.split("\n\n")[1], *images))) as url:
        waggle(*arguments(tmp_path, {"server": url, "model": "any", "verdict": {"type": "grade", "from": 0, "to": 255}}, suffix))

    rollouts, outputs = (pd.read_parquet(tmp_path / "run" / table) for table in ("rollouts", "outputs"))
    rows = rollouts.merge(outputs, on=["group_id", "sample"]).to_dict("records")
    assert len({row["content"] for row in rows}) == 6
    for row in rows:
        scene = SCENES[int(row["prompt"]) - 1]
        levels = [[scene["prompt"]], scene["subjects"], scene["relations"] or []]
        assert row["reward"] == pytest.approx(
            sum(grade(text, row["content"]) / 255 / len(level) for level in levels for text in level)
        )
        assert dict(row["extra"])["judge/subjects"].splitlines() == [
            f"{text}: {grade(text, row['content'])}" for text in levels[1]
        ]


def test_an_unreadable_verdict_of_a_local_judge_fails_the_reward(waggle, tmp_path):
    judge = {"model": str(save_vision_model(tmp_path / "judge")), "sampling": {"max-tokens": 2}}

    code, _, error = waggle.execute([*arguments(tmp_path, judge), "--set=phases.hicogen.failed-rewards=stop"], b"")

    assert code == 2
    assert "Cannot read the judge's verdict" in error


def test_a_judge_that_reads_only_text_is_refused_before_the_run(waggle, tmp_path):
    code, _, error = waggle.execute(arguments(tmp_path, {"model": str(CHATML.save_policy(tmp_path / "judge", ["yes"]))}), b"")

    assert code == 2
    assert "Cannot show the generated images to" in error
    assert not (tmp_path / "run").exists()


def test_a_misspelled_column_is_named_before_the_first_step(waggle, tmp_path):
    with chat_server(lambda *_: "yes") as url:
        code, _, error = waggle.execute(
            arguments(tmp_path, {"server": url, "model": "any"}, columns=("subject", "relations")), b""
        )

    assert code == 2
    assert "scenes.jsonl line 1" in error
    assert "column subject " in error
