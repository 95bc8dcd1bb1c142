"""A reply gets the same score in training and in evaluation."""

import json

from support.cli import SPARK, to_jsonl
from support.tool_models import save_scripted_model


def test_evaluators_stop_where_training_does(waggle, tmp_path):
    model = save_scripted_model(tmp_path / "policy", {"#sum#": ["It is 7.\nQuestion: What is 5 + 3?"]})
    (tmp_path / "rows.jsonl").write_text(to_jsonl({"question": f"{n} + {7 - n} #sum#", "answer": "7"} for n in range(8)))
    sampler = {"settings": {"max-tokens": 8, "stop": ["Question:"]}}
    recipe = {
        "models": str(model),
        "task": {"path": str(tmp_path / "rows.jsonl"), "held-out": 0.5},
        "rewards": "math",
        "phases": [{"type": "grpo", "steps": 1, "problems": 2, "allocator": 2, "sampler": sampler}],
    }
    (tmp_path / "recipe.yaml").write_text(json.dumps(recipe))

    waggle("train", tmp_path / "recipe.yaml", "--run", tmp_path / "run", *SPARK)

    line = json.loads((tmp_path / "run/metrics.jsonl").read_text())
    assert (line["reward/mean"], line["eval/held-out/mean-score"]) == (1, 1)
