"""A run shows what its rewards received, and warns about what happened between a completion and its score."""

import json

import pytest

from support.cli import SPARK, from_jsonl, to_jsonl
from support.tool_models import save_reply_model

TAGS = ("<think>", "</think>", "<answer>", "</answer>")
TAGGED = [["<think>"], ["I add up to 3"], ["</think>"], ["<answer>"], ["7.0", "8.0"], ["</answer>"]]
HEADING = "completions of phase grpo, as the rewards received them:"


def train(waggle, folder, model, rewards, *options, steps=1, tokens=10, **phase):
    """Returns the output, the metrics and the warnings by name."""
    (folder / "rows.jsonl").write_text(to_jsonl({"question": f"What is {n} + {7 - n}?", "answer": "7"} for n in range(8)))
    sampling = {"problems": 2, "allocator": 8, "sampler": {"settings": {"max-tokens": tokens}}}
    keys = {
        "models": str(model),
        "task": {"path": str(folder / "rows.jsonl"), "held-out": 0},
        "rewards": rewards,
        "evaluators": {},
        "engine": {"lanes": 1, "rollout-lanes": 2, "precision": "float32"},
        "phases": [{"type": "grpo", "steps": steps, "optimizer": {"learning-rate": 1e-6}, **sampling, **phase}],
    }
    (folder / "recipe.yaml").write_text(json.dumps(keys))
    printed = waggle("train", folder / "recipe.yaml", "--run", folder / "run", *options, *SPARK)
    stored = folder / "run/warnings.jsonl"
    warnings = from_jsonl(stored.read_text()) if stored.exists() else []
    return printed, from_jsonl((folder / "run/metrics.jsonl").read_text()), {each["name"]: each for each in warnings}


def test_a_healthy_run_shows_its_best_and_worst_completion_once_and_passes_strict(waggle, tmp_path):
    model = save_reply_model(tmp_path / "model", TAGGED)
    rewards = {"format": "format-tags", "right": "math"}

    printed, _, warnings = train(waggle, tmp_path, model, rewards, "--set=warnings.strict=true", steps=3)

    assert warnings == {}
    assert printed.count(HEADING) == 1
    assert printed.split(HEADING)[1].splitlines()[1:5] == [
        '  best: reward 2 (format 1, right 1), ended with EOS, ground truth "7"',
        '    "<think>I add up to 3</think><answer>7.0</answer>"',
        '  worst: reward 1 (format 1, right 0), ended with EOS, ground truth "7"',
        '    "<think>I add up to 3</think><answer>8.0</answer>"',
    ]


@pytest.mark.parametrize(("special", "stop"), [(TAGS, []), ((), ["</answer>"])])
def test_rewards_get_tags_that_are_special_tokens_or_the_stop_string(waggle, tmp_path, special, stop):
    model = save_reply_model(tmp_path / "model", TAGGED, special=special)
    sampler = {"settings": {"max-tokens": 10, "stop": stop}}

    _, (line,), warnings = train(waggle, tmp_path, model, {"format": "format-tags", "right": "math"}, sampler=sampler)

    assert line["reward/format"] == 1 > line["reward/right"] > 0
    assert warnings == {}


def test_a_channel_that_pays_nothing_is_named(waggle, tmp_path):
    model = save_reply_model(tmp_path / "model", TAGGED)
    rewards = {"format": {"type": "format-tags", "tags": ["solution"]}, "right": "math"}

    printed, metrics, warnings = train(waggle, tmp_path, model, rewards, steps=3)

    assert warnings["constant-reward"]["step"] == 3
    assert warnings["constant-reward"]["message"] in metrics[2]["hints"]
    assert "hint: the reward format gave every completion 0 for 3 steps" in printed


def test_a_truncated_completion_is_not_paid_for_its_last_number(waggle, tmp_path):
    model = save_reply_model(tmp_path / "model", [["Take 7.0", "Take 8.0"], [" apples"], [" and"]])

    _, (line,), _ = train(waggle, tmp_path, model, {"right": "math", "ended": "finished"}, tokens=2)

    assert line["reward/right"] == line["reward/ended"] == 0


def test_a_truncated_completion_is_paid_for_an_answer_that_it_stated(waggle, tmp_path):
    model = save_reply_model(tmp_path / "model", [["Answer: 7.0", "Answer: 8.0"], [", as"], [" you see"]])

    _, (line,), warnings = train(waggle, tmp_path, model, {"right": "math"}, tokens=2)

    assert line["reward_truncated/right"] == line["reward/right"] > 0
    assert "rewarded-truncation" not in warnings


@pytest.mark.parametrize(
    ("special", "tokens", "rule", "score"),
    [((), 1, "zero", 0), ((), 1, "score", 1), (TAGS, 1, "zero", 0), (TAGS, 10, "zero", 1)],
)
def test_reasoning_that_the_template_opened_must_be_closed(waggle, tmp_path, special, tokens, rule, score):
    model = save_reply_model(tmp_path / "model", [["Answer: 7.0"], ["</think>"], [" It is 7.0"]], special)
    (model / "chat_template.jinja").write_text("{{ messages[-1].content }}<|im_end|><think>\n\n")

    _, (line,), _ = train(waggle, tmp_path, model, {"right": {"type": "math", "unfinished-reasoning": rule}}, tokens=tokens)

    assert line["reward/right"] == score


def test_rewards_are_normalized_separately_only_under_a_weighted_sum(waggle, tmp_path):
    model = save_reply_model(tmp_path / "model", TAGGED)
    gated = {"type": "gated", "channel": "right"}

    with pytest.raises(AssertionError, match=r"Invalid phases\.grpo\.composer: it is no weighted sum"):
        train(waggle, tmp_path, model, {"right": "math"}, advantage="normalize-then-sum", composer=gated)
