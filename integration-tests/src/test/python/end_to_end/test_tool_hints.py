"""`check` and `train` print the same hints about tools."""

import json
import re

import pytest

from support.cli import SPARK, to_jsonl
from support.tool_models import save_scripted_model

CITIES = ["Lima", "Oslo", "Rome", "Bern"]
BODIES = {
    "weather": 'return f"Leider nichts zu {city}"',
    "hotels": "raise KeyError(city)",
    "history": "return city[::-1] * 200",
    "leave": "__import__('os')._exit(3)",
}
TOOL = '''
def {name}(city: str):
    """Looks up a city.

    Args:
        city: Its name.
    """
    open({log!r}, "a").close()
    {body}
'''


def recipe(folder, called):
    """Writes a recipe whose policy calls these tools on its prompt's city."""

    def calls(city):
        return "".join(f"<tool_call>\n{json.dumps({'name': name, 'arguments': {'city': city}})}\n</tool_call>" for name in called)

    scripts = {f"#{n}#": [calls(city), f"Done {n}."] for n, city in enumerate(CITIES)}
    code = [TOOL.format(name=name, body=body, log=str(folder / "called")) for name, body in BODIES.items()]
    (folder / "tools.py").write_text("".join(code))
    (folder / "rows.jsonl").write_text(to_jsonl({"prompt": word} for word in scripts))
    keys = {
        "models": str(save_scripted_model(folder / "policy", scripts)),
        "task": {"path": str(folder / "rows.jsonl"), "held-out": 0},
        "environment": {"type": "trl", "file": str(folder / "tools.py"), "tools": list(BODIES), "workers": 1},
        "episodes": {"max-observation-tokens": 40},
        "rewards": {"finished": "finished"},
        "engine": {"lanes": 1, "rollout-lanes": 2, "slots": 4, "precision": "float32"},
        "phases": [{"type": "grpo", "steps": 1, "problems": 4, "allocator": {"group-size": 2}}],
    }
    (folder / "recipe.yaml").write_text(json.dumps(keys))
    return folder / "recipe.yaml"


def test_check_prints_the_hints_of_the_first_step(waggle, tmp_path):
    file = recipe(tmp_path, ["weather", "hotels", "history"])

    checked = waggle("check", file, *SPARK)
    waggle("train", file, "--run", tmp_path / "run", *SPARK)

    trained = (tmp_path / "run/metrics.jsonl").read_text()
    for printed in (checked, trained):
        assert "the tool weather gave essentially the same result to 4 of its last 4 calls" in printed
        assert "the tool hotels failed on 8 of its last 8 calls" in printed
        assert "the tool history" not in printed
    assert "no result from: leave " in checked


@pytest.mark.parametrize(("count", "failed"), [(0, []), (1, ["1 of 1"])])
def test_check_plays_as_many_as_asked_and_succeeds_though_they_fail(waggle, tmp_path, count, failed):
    checked = waggle("check", recipe(tmp_path, ["leave"]), f"--episodes={count}", *SPARK)

    assert re.findall(r"# hint: (.*) episodes failed", checked) == failed
    assert (tmp_path / "called").exists() == bool(count)
