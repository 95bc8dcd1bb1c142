"""Guided decoding of a chat model against transformers."""

import json
import re
import shlex

import pytest
import torch
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, AutoTokenizer, pipeline

from support.chat_models import CHATML
from support.cli import ROOT

SYSTEM = "Name the topic of the message."
MESSAGE = "The striker scored twice and the home team won the cup."
CHAT = [{"role": "system", "content": SYSTEM}, {"role": "user", "content": MESSAGE}]
LABELS = ["Sports", "Sports news", "Football", "Politics", "The weather", "The match", "Cooking and recipes"]


def generate(waggle, model, sampler, *options):
    arguments = ["--system", SYSTEM, "--chat", MESSAGE, "--precision", "float32", "--max-tokens", "12"]
    return waggle("generate", model, *arguments, "--sampler", json.dumps(sampler), *options).splitlines()


@pytest.fixture(scope="module")
def constrained(smollm2):
    """Returns transformers' completions among the labels, for options of its `generate`."""
    tokenizer = AutoTokenizer.from_pretrained(smollm2)
    model = AutoModelForCausalLM.from_pretrained(smollm2, dtype=torch.float32)
    prompt = tokenizer.apply_chat_template(CHAT, add_generation_prompt=True, return_tensors="pt", return_dict=True)
    start = prompt["input_ids"].shape[1]
    paths = [[*tokenizer(label)["input_ids"], tokenizer.eos_token_id] for label in LABELS]

    def allowed(_, tokens):
        prefix = tokens[start:].tolist()
        found = {path[len(prefix)] for path in paths if path[: len(prefix)] == prefix and len(path) > len(prefix)}
        return sorted(found) or [tokenizer.eos_token_id]

    def completions(**options):
        tokens = model.generate(**prompt, prefix_allowed_tokens_fn=allowed, max_new_tokens=12, do_sample=False, **options)
        return tokenizer.batch_decode(tokens[:, start:], skip_special_tokens=True)

    return completions


def test_labels_are_decoded_and_ranked_as_by_transformers(waggle, smollm2, constrained):
    greedy = generate(waggle, smollm2, {"type": "labels", "labels": LABELS}, "--temperature", "0")
    ranked = generate(waggle, smollm2, {"type": "label-beams", "labels": LABELS}, "--samples", "4")

    assert greedy == constrained()
    assert ranked == constrained(num_beams=len(LABELS), num_return_sequences=4, length_penalty=0.0, early_stopping="never")


@torch.no_grad()
def test_greedy_vas_follows_the_values_of_whole_forward_passes(waggle, tmp_path):
    corpus = [SYSTEM, MESSAGE, *LABELS]
    policy_folder, value_folder = (
        CHATML.save_policy(tmp_path / "policy", corpus),
        CHATML.save_classifier(tmp_path / "value", corpus),
    )
    tokenizer = AutoTokenizer.from_pretrained(policy_folder)
    policy = AutoModelForCausalLM.from_pretrained(policy_folder, dtype=torch.float32)
    value = AutoModelForSequenceClassification.from_pretrained(value_folder, dtype=torch.float32)
    prompt = tokenizer.apply_chat_template(CHAT, add_generation_prompt=True, tokenize=False)

    def greedy(beta):
        tokens = []
        while len(tokens) < 12 and tokenizer.eos_token_id not in tokens:
            logits = policy(torch.tensor([tokenizer(prompt)["input_ids"] + tokens])).logits[0, -1]
            top = logits.topk(5).indices.tolist()
            texts = [prompt + tokenizer.decode([*tokens, token], skip_special_tokens=True) for token in top]
            texts = [text + "<|im_end|>\n" * (token == tokenizer.eos_token_id) for text, token in zip(texts, top, strict=True)]
            values = torch.cat([value(**tokenizer(text, return_tensors="pt")).logits[0].sigmoid() for text in texts])
            logits[top] += beta * (values - values.mean())
            tokens.append(logits.argmax().item())
        return tokenizer.decode(tokens, skip_special_tokens=True)

    options = ["--temperature", "0", "--reward", f"{{type: value, model: '{value_folder}'}}"]
    steered = generate(waggle, policy_folder, {"type": "vas", "beta": 30, "candidates": 5}, *options)

    assert steered == greedy(30).splitlines()
    assert greedy(30) != greedy(0)


@pytest.mark.usefixtures("smollm2", "sst2")
def test_the_guides_commands(waggle):
    commands = re.findall(r"```bash\n\./waggle (.*?)```", (ROOT / "docs/guides/search.md").read_text(), re.DOTALL)
    steered, label = (waggle(*shlex.split(command.replace("\\\n", ""))) for command in commands)
    classifier = pipeline("text-classification", "distilbert/distilbert-base-uncased-finetuned-sst-2-english")

    assert steered.startswith("The film was")
    assert classifier(steered)[0]["label"] == "POSITIVE"
    assert label.strip() in ("Football", "Politics", "Cooking")
