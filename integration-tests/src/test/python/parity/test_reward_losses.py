"""The contrastive loss, MetaRM and PR-LSVI's query rule agree with their formulas on transformers' hidden states."""

import json
import math
from dataclasses import replace

import pytest
import torch
from peft import LoraConfig, get_peft_model
from torch.nn.functional import cosine_similarity, logsigmoid
from transformers import AutoModelForSequenceClassification, AutoTokenizer

from parity.comparison import train, write_recipe
from parity.methods import REWARD_MODEL
from parity.rows import CORPUS, PREFERENCES
from support.chat_models import CHATML
from support.cli import SPARK, from_jsonl, to_jsonl
from support.reference import LEARNING_RATE

pytestmark = pytest.mark.parametrize("model_type", ["llama", "gemma2"])
ROWS = [row | {"chosen_probability": label} for row, label in zip(PREFERENCES, (1.0, 0.5, 1.0, 0.5), strict=True)]


class RewardModel:
    def __init__(self, folder, model_type, *, lora=False):
        base = replace(CHATML, model_type=model_type).save_classifier(folder / "base", CORPUS)
        self.tokenizer = AutoTokenizer.from_pretrained(base)
        self.model = AutoModelForSequenceClassification.from_pretrained(base, attn_implementation="eager")
        self.recipe = {"path": str(base)}
        if lora:
            config = LoraConfig(r=4, lora_alpha=8, target_modules="all-linear", task_type="SEQ_CLS")
            self.model = get_peft_model(self.model, config)
            self.model.save_pretrained(folder / "adapter")
            self.recipe = {"path": str(folder / "adapter"), "adapter": "kept"}
        self.weights = [weight for weight in self.model.parameters() if weight.requires_grad]

    def compare(self, row):
        """Returns a pair's margin, and the final hidden states of its two texts."""
        chosen, rejected = (
            self.model(
                **self.tokenizer.apply_chat_template(row["prompt"] + row[side], return_tensors="pt"), output_hidden_states=True
            )
            for side in ("chosen", "rejected")
        )
        return (chosen.logits - rejected.logits).squeeze(), chosen.hidden_states[-1][0, -1], rejected.hidden_states[-1][0, -1]


def assert_same_updates(waggle, folder, reference, rows, objective, backward):
    file = write_recipe(folder, replace(REWARD_MODEL, rows=rows), reference.recipe)
    recipe = json.loads(file.read_text())
    recipe["phases"][0]["objective"] = objective
    recipe["task"]["columns"] = {"messages" if column == "prompt" else column: column for column in rows[0]}
    recipe["engine"] |= {"lanes": 2, "shards": 2}
    file.write_text(json.dumps(recipe))
    optimizer = torch.optim.AdamW(reference.weights, LEARNING_RATE, weight_decay=0)

    for logged in train(waggle, file).metrics:
        optimizer.zero_grad()
        expected = backward(), torch.nn.utils.clip_grad_norm_(reference.weights, 1).item()
        optimizer.step()
        assert (logged["loss"], logged["grad_norm"]) == pytest.approx(expected, rel=1e-4, abs=1e-5)


def test_contrastive_updates_equal_autograds(waggle, tmp_path, model_type, lora):
    reference = RewardModel(tmp_path, model_type, lora=lora)

    def backward():
        loss = sum(
            -logsigmoid(margin) - 2 * logsigmoid((1 - cosine_similarity(chosen, rejected, dim=0)) / 0.5)
            for margin, chosen, rejected in map(reference.compare, PREFERENCES)
        ) / len(PREFERENCES)
        loss.backward()
        return loss.item()

    objective = {"type": "contrastive", "weight": 2, "temperature": 0.5, "dropout": 0}
    assert_same_updates(waggle, tmp_path, reference, PREFERENCES, objective, backward)


def test_meta_rm_updates_equal_autograds(waggle, tmp_path, model_type, lora):
    reference, rate = RewardModel(tmp_path, model_type, lora=lora), 0.02

    def total(term, label):
        return sum(term(reference.compare(row)[0]) for row in ROWS if row["chosen_probability"] == label) / len(ROWS)

    def backward():
        before = [weight.data for weight in reference.weights]
        ascent = torch.autograd.grad(total(lambda margin: margin.abs().sigmoid(), 0.5), reference.weights)
        for weight, slope in zip(reference.weights, ascent, strict=True):
            weight.data = weight.data + rate * slope
        loss = -total(logsigmoid, 1)
        loss.backward()
        for weight, data in zip(reference.weights, before, strict=True):
            weight.data = data
        return loss.item()

    assert_same_updates(waggle, tmp_path, reference, ROWS, {"type": "meta-rm", "inner-learning-rate": rate}, backward)


@pytest.mark.parametrize(("factor", "queries"), [(0.999, 2), (1.001, 1)])
def test_pr_lsvi_queries_the_pairs_above_its_threshold(waggle, tmp_path, model_type, factor, queries):
    reference, ridge = RewardModel(tmp_path, model_type), 0.5
    with torch.no_grad():
        distances = [(a / a.norm() - b / b.norm()).norm().item() for _, a, b in map(reference.compare, PREFERENCES)]
    threshold = factor * 2 * sorted(distances)[-2] / math.sqrt(math.pi * ridge)
    scorer = {"type": "model", "model": reference.recipe["path"]}
    oracle = {"type": "regex", "pattern": "A heron"}
    (tmp_path / "rows.jsonl").write_text(to_jsonl(PREFERENCES))
    recipe = {
        "models": {"policy": str(CHATML.save_policy(tmp_path / "policy", CORPUS))},
        "task": {"path": str(tmp_path / "rows.jsonl"), "held-out": 0},
        "rewards": {"learned": {"type": "pr-lsvi", "model": scorer, "oracle": oracle, "threshold": threshold, "ridge": ridge}},
        "phases": [{"type": "score", "steps": 2, "problems": len(PREFERENCES)}],
    }
    (tmp_path / "recipe.yaml").write_text(json.dumps(recipe))

    waggle("train", tmp_path / "recipe.yaml", "--run", tmp_path / "run", *SPARK)

    logged = from_jsonl((tmp_path / "run/metrics.jsonl").read_text())
    assert [step["oracle/queries"] for step in logged] == [0, queries]
