"""EconProver's soft prefixes, as transformers loads them."""

import dataclasses
import json

import pyarrow.parquet as pq
import pytest
import torch
from transformers import AutoModelForCausalLM, AutoTokenizer

from support.chat_models import CHATML
from support.cli import SPARK, from_jsonl, to_jsonl

TOKENS = ("<a>", "<b>", "<c>", "<d>")
COPY = {"type": "lora", "rank": 1, "modules-to-save": ["embed_tokens"]}
GRPO = {"type": "grpo", "problems": 2, "allocator": 4}
SAMPLER = {"type": "econ-prover", "prefixes": ["<a><b>", "<d>"], "soft": True, "settings": {"max-tokens": 4}}


def save_model(folder, model_type):
    """Llama's embeddings are untied, and Gemma's are tied."""
    family = dataclasses.replace(CHATML, model_type=model_type, markers=(*CHATML.markers, *TOKENS))
    return family.save_policy(folder / "model", ["Name a number."])


def write_recipe(folder, model, adapter, *phases):
    (folder / "data.jsonl").write_text(to_jsonl({"prompt": f"Name {n} numbers."} for n in range(4)))
    recipe = {
        "models": {"policy": {"path": str(model), "adapter": adapter}},
        "task": {"path": str(folder / "data.jsonl"), "held-out": 0},
        "rewards": "random",
        "evaluators": {},
        "engine": {"lanes": 2, "shards": 3, "precision": "float32"},
        "phases": phases,
    }
    (folder / "recipe.yaml").write_text(json.dumps(recipe))
    return folder / "recipe.yaml"


@pytest.mark.parametrize(("model_type", "adapter", "method"), [("llama", "none", "ppo"), ("gemma3_text", COPY, "grpo")])
def test_only_the_embeddings_of_the_prefixes_change(model_type, adapter, method, waggle, tmp_path):
    model = save_model(tmp_path, model_type)
    optimizer = {"learning-rate": 0.1, "weight-decay": 0.1, "schedule": {"warm-up": 0}}
    phase = GRPO | {"type": method, "steps": 2, "sampler": SAMPLER, "optimizer": optimizer}
    waggle("train", write_recipe(tmp_path, model, adapter, phase), "--run", tmp_path / "run", *SPARK)
    waggle("export", tmp_path / "run", "--out", tmp_path / "export", "--dtype", "float32")

    before, after = (AutoModelForCausalLM.from_pretrained(folder).state_dict() for folder in (model, tmp_path / "export"))
    (changed,) = (name for name in before if not torch.equal(before[name], after[name]))
    assert changed == "model.embed_tokens.weight"
    rows = (before[changed] != after[changed]).any(1).nonzero().flatten().tolist()
    assert AutoTokenizer.from_pretrained(model).convert_ids_to_tokens(rows) == ["<a>", "<b>", "<d>"]


def test_the_gradient_is_that_of_vectors_before_a_frozen_model(waggle, tmp_path):
    folder = save_model(tmp_path, "gemma3_text")
    phase = GRPO | {
        "steps": 1,
        "selector": "all",
        "sampler": SAMPLER,
        "objective": {"aggregation": "token-mean", "kl-coefficient": 0},
    }
    waggle("train", write_recipe(tmp_path, folder, COPY, phase), "--run", tmp_path / "run", *SPARK)

    model, tokenizer = AutoModelForCausalLM.from_pretrained(folder), AutoTokenizer.from_pretrained(folder)
    model.lm_head.weight = torch.nn.Parameter(model.lm_head.weight.detach().clone())
    terms = []
    for row in pq.read_table(tmp_path / "run/rollouts").to_pylist():
        prefix = tokenizer.encode(SAMPLER["prefixes"][int(dict(row["extra"])["prefix"])])
        ids = torch.tensor(row["prompt_tokens"] + row["completion_tokens"])
        start = len(row["prompt_tokens"]) + len(prefix)
        logp = model(ids[None]).logits[0, start - 1 : -1].log_softmax(-1).gather(1, ids[start:, None])
        terms.append(-row["advantage"] * logp)
    torch.cat(terms).mean().backward()

    expected = model.get_input_embeddings().weight.grad[tokenizer.encode("<a><b><d>")].norm().item()
    assert from_jsonl((tmp_path / "run/metrics.jsonl").read_text())[0]["grad_norm"] == pytest.approx(expected, rel=1e-4)


@pytest.mark.parametrize(
    ("adapter", "keys", "message"),
    [
        ("none", {}, "modules-to-save: [embed_tokens]"),
        ("lora", {}, "must be trainable"),
        (COPY | {"ensure-weight-tying": True}, {}, "not tied to the LM head"),
        (COPY, {"sampler": SAMPLER | {"prefixes": ["<a><b>", "<b>"]}}, "the token '<b>' occurs twice"),
        (COPY, {"sampler": SAMPLER | {"prefixes": ["<a>", ""]}}, "must each have a token"),
        (COPY, {"optimizer": {"moments": "kept"}}, "set optimizer.moments: fresh"),
    ],
)
def test_settings_that_would_train_something_else_are_refused(adapter, keys, message, waggle, tmp_path):
    phases = GRPO, GRPO | {"name": "heads", "sampler": SAMPLER} | keys
    recipe = write_recipe(tmp_path, save_model(tmp_path, "gemma3_text"), adapter, *phases)

    code, _, error = waggle.execute(["check", str(recipe), *SPARK], b"")

    assert code == 2
    assert message in error


def test_frozen_embeddings_are_refused(waggle, tmp_path):
    recipe = write_recipe(tmp_path, save_model(tmp_path, "llama"), "none", GRPO | {"sampler": SAMPLER})

    code, _, error = waggle.execute(["check", str(recipe), "--set=models.policy.frozen=[embed_tokens]", *SPARK], b"")

    assert code == 2
    assert "remove them from models.policy.frozen" in error
