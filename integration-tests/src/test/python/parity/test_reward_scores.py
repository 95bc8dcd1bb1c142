"""A reward model gives the same scores in Waggle and in transformers, whichever side trained it."""

import json
from pathlib import Path

import pytest

from parity.comparison import train, write_recipe
from parity.methods import REWARD_MODEL
from parity.rows import CHATS, CORPUS
from support.chat_models import CHATML
from support.cli import SharedJvm, from_jsonl
from support.reference import classifier_logits

TOLERANCE = 1e-4


def waggle_scores(waggle: SharedJvm, model: Path, **keys: str) -> list[float]:
    rows = [{"prompt": chat[:-1], "completion": chat[-1]["content"]} for chat in CHATS]
    reward = json.dumps({"type": "model", "model": str(model), **keys})
    return [row["reward"] for row in from_jsonl(waggle("reward", reward, rows=rows))]


def transformers_scores(model: Path) -> list[float]:
    scores = classifier_logits(model, CHATS)[:, 0]
    assert scores.std() > 100 * TOLERANCE
    return scores.tolist()


def test_a_model_trained_by_trl_scores_the_same_after_import(waggle, compare, family, lora):
    model = compare(REWARD_MODEL, family, lora=lora).by_trl.model

    assert waggle_scores(waggle, model) == pytest.approx(transformers_scores(model), abs=TOLERANCE)


def test_a_model_trained_by_waggle_scores_the_same_after_export(waggle, family, lora, tmp_path):
    # Starting from a language model makes Waggle write the head, the adapter and their configuration itself.
    start = {"path": str(family.save_policy(tmp_path / "base", CORPUS)), "adapter": "lora" if lora else "none"}
    checkpoint, exported = train(waggle, write_recipe(tmp_path, REWARD_MODEL, start)).model, tmp_path / "exported"
    waggle("export", checkpoint, "--out", exported)

    expected = pytest.approx(waggle_scores(waggle, checkpoint), abs=TOLERANCE)
    assert transformers_scores(exported) == expected
    assert waggle_scores(waggle, exported) == expected
    assert transformers_scores(checkpoint) == expected


@pytest.mark.parametrize("output", ["logit", "probability", "log-probability"])
def test_a_classifier_returns_the_chosen_output_of_the_chosen_label(waggle, output, tmp_path):
    model = CHATML.save_classifier(tmp_path, CORPUS, ("bad", "good", "unsure"))
    logits = classifier_logits(model, CHATS)
    expected = {"logit": logits, "probability": logits.softmax(1), "log-probability": logits.log_softmax(1)}[output]

    assert waggle_scores(waggle, model, label="good", output=output) == pytest.approx(expected[:, 1].tolist(), abs=TOLERANCE)
