"""A game of the TextWorld package as a Gymnasium-style environment, with the code of the manual."""

import json
import re
import sys

import pyarrow.parquet as pq
import textworld

from support.cli import ROOT, SPARK
from support.tool_models import save_tool_model


def test_the_walkthrough_wins_and_a_model_trains_on_the_game(waggle, tmp_path):
    options = textworld.GameOptions()
    options.seeds, options.nb_rooms, options.nb_objects, options.quest_length = 1, 2, 3, 3
    options.path = str(tmp_path / "game.z8")
    file, game = textworld.make(options)
    guide = (ROOT / "docs/guides/agents/environments.md").read_text(encoding="utf-8")
    blocks = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)
    (code,) = [block for block in blocks if "textworld" in block]
    (tmp_path / "game.py").write_text(code.replace("/shared/game.z8", file))
    keys = {
        "models": str(save_tool_model(tmp_path / "policy", {}, answers=True)),
        "task": {"type": "blank", "held-out": 0},
        "environment": {
            "type": "gym",
            "file": str(tmp_path / "game.py"),
            "factory": "game",
            "threads": False,
            "executable": sys.executable,
        },
        "episodes": {"max-turns": 3},
        "rewards": "environment",
        "engine": {"lanes": 1, "rollout-lanes": 1, "slots": 4},
        "phases": [{"type": "grpo", "steps": 1, "problems": 1, "allocator": {"group-size": 4}}],
    }
    recipe = tmp_path / "recipe.yaml"
    recipe.write_text(json.dumps(keys))

    transcript = waggle("play", recipe, *(word for action in game.walkthrough for word in ("--action", action)))
    waggle("train", recipe, "--run", tmp_path / "run", *SPARK)

    assert "You scored 1 out of a possible 1" in transcript
    assert transcript.endswith("turn reward: reward 1\nend: terminated after 3 turns\n")
    rows = pq.read_table(tmp_path / "run/rollouts").to_pylist(maps_as_pydicts="strict")
    episodes = [json.loads(row["extra"]["episode"]) for row in rows]
    assert [episode["end"] for episode in episodes] == ["max_turns"] * 4
    assert all(game.objective in episode["opening"]["messages"][0]["content"] for episode in episodes)
    assert all("verb I recognise" in turn["observations"][0]["content"] for turn in episodes[0]["turns"])
