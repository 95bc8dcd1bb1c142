"""Tools and environment classes as they are written for TRL."""

from __future__ import annotations

import datetime
import json
import os
import shutil
import time
from pathlib import Path
from random import randrange
from runpy import run_path
from typing import Literal

import pytest
import waggle
from pyspark import SparkFiles
from waggle._environments import Environment
from waggle._overrides import overrides
from waggle._reward_process import Placement
from waggle.trl import GRPOConfig, GRPOTrainer

MODELS = run_path(str(Path(__file__).parents[2] / "integration-tests/src/test/python/support/tool_models.py"))
SMALL = {
    "steps": 2,
    "problems": 2,
    "num_generations": 4,
    "max_completion_length": 400,
    "settings": {"engine.lanes": 1, "engine.rollout-lanes": 1, "engine.slots": 8},
}
QUESTIONS = [{"prompt": [{"role": "user", "content": f"What do {n} teas cost?"}], "count": n} for n in range(8)]


@pytest.fixture(scope="module")
def policy(tmp_path_factory: pytest.TempPathFactory) -> Path:
    call = {"name": "lookup", "arguments": {"item": "tea"}}
    return MODELS["save_tool_model"](tmp_path_factory.mktemp("policy"), call, answers=True)


def lookup(item: Literal["tea", "jam"]) -> int:
    """Returns a price.

    Args:
        item: The product.
    """
    time.sleep(0.01)
    return randrange(1000)


def tool_results(completions, **kwargs):
    return [sum(int(message["content"]) for message in messages if message["role"] == "tool") for messages in completions]


class Shop:
    def reset(self, day, **row):
        self.calls = 0
        return f"Day {day.isoformat()}, code {randrange(10**6)}"

    async def lookup(self, item: str) -> str:
        """Returns a price.

        Args:
            item: The product.
        """
        self.calls += 1
        raise LookupError(f"no {item}")

    def get_reward(self) -> float:
        return self.calls


def squared_calls(environments, prompts, **kwargs):
    assert all(prompt[-1]["content"].startswith("Day 2025-01-") for prompt in prompts)
    return [shop.calls**2 if isinstance(shop, Shop) else None for shop in environments]


def test_tools_train_resume_to_the_same_weights_and_transform(spark, policy, tmp_path):
    trainer = waggle.Grpo(model=policy, tools=[lookup], reward=tool_results, max_tool_calling_iterations=1, save_steps=1, **SMALL)
    trainer.save(tmp_path / "trainer")
    model = waggle.Grpo.load(tmp_path / "trainer").fit(QUESTIONS, tmp_path / "run")

    turns = model.turns.collect()
    totals = {(turn.group_id, turn["sample"]): turn.reward for turn in turns}
    for turn in turns:
        totals[turn.group_id, turn["sample"]] -= sum(int(observation.content) for observation in turn.observations)
    assert set(totals.values()) == {0}
    assert {(turn.turn, len(turn.observations)) for turn in turns if turn.tool_calls} == {(1, 1), (2, 0)}

    last = tmp_path / "run/checkpoints/step-000002"
    weights = (last / "policy/model.safetensors").read_bytes()
    shutil.rmtree(last)
    model = waggle.resume(tmp_path / "run")
    assert (last / "policy/model.safetensors").read_bytes() == weights

    sampling = {"temperature": 1, "max_tokens": 400}
    played = model.transform(QUESTIONS, **sampling).collect()
    loaded = waggle.Model.load(model.path)
    assert loaded.transform(QUESTIONS, tools=[lookup], max_tool_calling_iterations=1, **sampling).collect() == played
    with pytest.raises(waggle.Error, match="Missing value: environment"):
        loaded.transform(QUESTIONS)
    assert loaded.transform(QUESTIONS, environment="none").columns == ["prompt", "count", "answer", "answer_reason"]
    assert any(row.answer == MODELS["ANSWER"] and len(row.answer_episode.turns) > 1 for row in played)
    (schema,) = json.loads(played[0].answer_episode.opening)["tools"]
    assert schema["function"]["parameters"]["properties"]["item"]["enum"] == ["tea", "jam"]


def test_an_environment_class_gets_typed_rows_without_prompts_and_is_read_by_rewards(spark, policy, tmp_path):
    days = [{"day": datetime.date(2025, 1, day)} for day in range(1, 9)]
    trainer = waggle.Rloo(model=policy, environment_factory=Shop, reward=squared_calls, reward_weights=[10], **SMALL)

    model = trainer.fit(days[:6], tmp_path / "run", eval_dataset=days[6:])

    rollouts = model.rollouts.collect()
    episodes = [json.loads(row.extra["episode"]) for row in rollouts]
    calls = [sum(len(turn["observations"]) for turn in episode["turns"]) for episode in episodes]
    assert max(calls) > 1
    assert [row.reward for row in rollouts] == [count + 10 * count**2 for count in calls]
    assert len({json.dumps(episode["opening"]) for episode in episodes}) == 4
    assert {row.content for row in model.turns.selectExpr("inline(observations)").collect()} == {"{'error': 'no tea'}"}
    assert "eval/held-out-squared_calls/mean-score" in model.metrics.columns
    assert "Day 2025-01-01" in model.transform(days[:1], max_tokens=50).first().answer_episode.opening


def partners(gene: str) -> list[tuple]:
    """Returns the partners of a gene.

    Args:
        gene: Its name.
    """
    return [("MDM2", 5)]


def as_text(completions, **kwargs):
    return [(messages[1]["content"] == [("MDM2", 5)]) + 10 * ("5" not in messages[-1]["content"]) for messages in completions]


def test_a_reward_gets_lists_and_reasoning_as_in_trl_unless_it_asks_for_text(spark, tmp_path):
    def as_trl(**kwargs):
        return as_text(**kwargs)

    call = json.dumps({"name": "partners", "arguments": {"gene": "TP53"}})
    turns = [f"<tool_call>\n{call}\n</tool_call>", "<think>\nIs it 4, 5 or 6?\n</think>\n\nI cannot say."]
    scripted = MODELS["save_scripted_model"](tmp_path / "model", {"TP53?": turns})
    settings = {"task.held-out": 0, "engine.precision": "float32", "evaluators": {}, "rewards.as_text.messages": "text"}
    trainer = waggle.Grpo(scripted, [as_text, as_trl], settings, tools=[partners], steps=1, problems=1, num_generations=2)

    model = trainer.fit([{"prompt": [{"role": "user", "content": "What binds TP53?"}]}], tmp_path / "run")

    assert model.rollouts.first().rewards == {"as_text": 0, "as_trl": 11}


def test_the_episodes_of_a_trl_trainer_go_as_in_trl(spark, tmp_path):
    async def later() -> str:
        """Returns a word."""
        return "async"

    def sooner() -> str:
        """Returns many words."""
        return "sync " * 300

    def call(name):
        return f"<tool_call>\n{json.dumps({'name': name, 'arguments': {}})}\n</tool_call>"

    turns = [call("later") + call("sooner"), "<tool_call>{</tool_call>", "More."]
    scripted = MODELS["save_scripted_model"](tmp_path / "model", {"Go?": turns})
    sizes = {"max_steps": 1, "per_device_train_batch_size": 2, "num_generations": 2, "max_completion_length": 1900}
    rows, seen = [{"prompt": [{"role": "user", "content": "Go?"}]}], []

    def recorded(completions, **kwargs):
        seen.extend(completions)
        return [0.0, 1.0]

    GRPOTrainer(str(scripted), recorded, GRPOConfig(tmp_path / "out", bf16=False, **sizes), rows, tools=[later, sooner]).train()

    assert [message["content"] for message in seen[0] if message["role"] == "tool"] == [sooner(), "async"]
    assert seen[0][-1] == {"role": "assistant", "content": turns[1]}
    assert "max-turns: 1900" in (tmp_path / "out/run/recipe.yaml").read_text()


def test_mistakes_stop_the_run_with_one_message(spark, policy, tmp_path):
    def undocumented(item: str):
        pass

    dropping = waggle.Grpo(model=policy, tools=[undocumented], reward=tool_results, failed_rewards="drop", **SMALL)
    with pytest.raises(waggle.Error, match="the tool undocumented cannot be described: it has no docstring"):
        dropping.fit(QUESTIONS, tmp_path / "a")
    with pytest.raises(waggle.Error, match=r"(?s)failed: AttributeError.*\nTraceback .*\n +return f\"Day "):
        waggle.Grpo(model=policy, environment_factory=Shop, **SMALL).fit([{"day": 1}], tmp_path / "b")
    rows = [{"day": datetime.date(2026, 1, day), "environment": "shpo" if day == 17 else "shop"} for day in range(1, 31)]
    with pytest.raises(waggle.Error, match="the row's environment is 'shpo'"):
        waggle.Grpo(model=policy, environment_factory={"shop": Shop}, **SMALL).fit(rows, tmp_path / "c")
    assert not (tmp_path / "c/recipe.yaml").exists()
    with pytest.raises(TypeError, match="Invalid environment_factory: a Shop"):
        waggle.Grpo(environment_factory=Shop())


def test_a_gymnasium_environment_needs_no_dataset(spark, policy, tmp_path):
    class Countdown:
        def reset(self, *, seed=None, options=None):
            self.left = 1 + seed % 3
            return f"{self.left} left", {}

        def step(self, action):
            self.left -= 1
            return f"{self.left} left", len(action), self.left == 0, False, {}

    trainer = waggle.Grpo(model=policy, environment_factory=Countdown, environment="gym", **SMALL)
    trainer.settings["task.held-out"] = 2

    turns = trainer.fit(run=tmp_path / "run").turns.collect()

    assert len({(turn.group_id, turn["sample"]) for turn in turns}) == 16
    assert all(turn.observations[0].content == f"{turn.turn_count - turn.turn} left" for turn in turns)
    assert all(turn.turn_rewards == {"reward": len(turn.text)} for turn in turns)


def test_forked_workers_have_broadcasts_and_added_files(spark, policy, tmp_path):
    prices = spark.sparkContext.broadcast({"tea": 3})
    (tmp_path / "currency.txt").write_text("EUR")
    spark.sparkContext.addFile(str(tmp_path / "currency.txt"))

    def lookup(item: str) -> str:
        """Returns a price.

        Args:
            item: The product.
        """
        return f"{os.getpid()} {prices.value[item]} {Path(SparkFiles.get('currency.txt')).read_text()}"

    table = spark.range(16, numPartitions=1).selectExpr("concat('Tea ', id) AS prompt")
    keys = {"environment": {"workers": 3}, "max_tool_calling_iterations": 1, "temperature": 1, "max_tokens": 400}
    rows = waggle.Model(policy).transform(table, tools=[lookup], **keys).collect()

    results = [each.content.split(" ", 1) for row in rows for each in row.answer_episode.turns[0].observations]
    assert {price for _, price in results} == {"3 EUR"}
    assert len({process for process, _ in results}) > 1


def test_json_for_a_server_keeps_its_underscores(spark, tmp_path):
    body = {"dataset_name": "legs", "options": [{"min_length": 4}]}
    environment = Environment(environment={"type": "openenv", "action_field": "my_text", "reset": body})
    params = {
        "base_model": {"path": "m"},
        "reward": [{"type": "judge", "extra_body": body}],
        "recipe_settings": {"environment.reset.more_keys": body, "task": {"held_out": 0, "columns": {"db_id": "x"}}},
    }

    written = [
        text.partition("=") for text in overrides(spark, "grpo", params, environment, Placement("auto", False, [], tmp_path, {}))
    ]

    values = {key.split()[-1]: json.loads(value) for key, _, value in written}
    assert values["environment"] == {"type": "openenv", "action-field": "my_text", "reset": body}
    assert values["rewards"]["judge"]["extra-body"] == values["environment.reset.more_keys"] == body
    assert values["rewards"]["environment"] == "environment"
    assert values["task"] == {"held-out": 0, "columns": {"db_id": "x"}}
    assert json.loads(environment.spec(spark, {"max_turns": 2}, tmp_path))["environment"] == values["environment"]
