"""`waggle tokenize`, `generate` and `logprobs` agree with transformers. `--model=FOLDER` adds any checkpoint to the last."""

import json
from pathlib import Path

import pytest
import torch
from transformers import AutoModelForCausalLM, AutoTokenizer

from parity.methods import SFT
from parity.rows import CHATS, CORPUS
from support.chat_models import QWEN3
from support.cli import SharedJvm, from_jsonl

LENGTHS = (1, 2, 17, 64, 300)
PROMPTS = ("What is 2 + 3?", "Hello", "The answer is 5, and the answer is 5")
NEW_TOKENS = 24


@torch.no_grad()
def assert_same_log_probabilities(waggle: SharedJvm, folder: Path, tolerance: float) -> None:
    model = AutoModelForCausalLM.from_pretrained(folder, dtype=torch.float32)
    config, generator = model.config, torch.Generator().manual_seed(1)
    assert len(AutoTokenizer.from_pretrained(folder)) <= config.vocab_size
    lengths = [min(length, config.max_position_embeddings) for length in LENGTHS]
    sequences = [torch.randint(config.vocab_size, (length,), generator=generator) for length in lengths]

    actual = from_jsonl(waggle("logprobs", "--model", folder, rows=[{"ids": ids.tolist()} for ids in sequences]))

    for ids, row in zip(sequences, actual, strict=True):
        expected = model(ids[None]).logits[0, :-1].log_softmax(1).gather(1, ids[1:, None])[:, 0]
        assert row["logp"] == pytest.approx(expected.tolist(), abs=tolerance), folder


def test_prompts_and_conversations_have_the_same_token_ids(waggle, family, tmp_path):
    tokenizer = AutoTokenizer.from_pretrained(family.save_policy(tmp_path, CORPUS))
    prompts = [chat[:-1] for chat in CHATS]
    rows = [{"messages": chat} for chat in CHATS] + [{"messages": chat, "add_generation_prompt": True} for chat in prompts]

    expected = tokenizer.apply_chat_template(CHATS)["input_ids"]
    expected += tokenizer.apply_chat_template(prompts, add_generation_prompt=True)["input_ids"]
    assert [row["ids"] for row in from_jsonl(waggle("tokenize", "--model", tmp_path, rows=rows))] == expected


def greedy_tokens(folder: Path) -> list[list[int]]:
    model, tokenizer = AutoModelForCausalLM.from_pretrained(folder), AutoTokenizer.from_pretrained(folder)
    prompts = [tokenizer(prompt, return_tensors="pt") for prompt in PROMPTS]
    return [model.generate(**each, max_new_tokens=NEW_TOKENS)[0, each.input_ids.shape[1] :].tolist() for each in prompts]


@pytest.mark.parametrize("key", ["repetition_penalty", "suppress_tokens", "begin_suppress_tokens"])
def test_greedy_decoding_applies_the_models_generation_settings(waggle, key, tmp_path):
    tokenizer = AutoTokenizer.from_pretrained(QWEN3.save_policy(tmp_path, CORPUS))
    plain, file = greedy_tokens(tmp_path), tmp_path / "generation_config.json"
    value = 1.3 if key == "repetition_penalty" else [token for tokens in plain for token in tokens[:4]]
    file.write_text(json.dumps(json.loads(file.read_text()) | {key: value}))
    expected = greedy_tokens(tmp_path)

    actual = waggle("generate", tmp_path, *(f"--prompt={prompt}" for prompt in PROMPTS), "--max-tokens", str(NEW_TOKENS))

    assert expected != plain
    texts = tokenizer.batch_decode(expected, skip_special_tokens=True)
    assert actual == "".join(f"{prompt}{text}\n" for prompt, text in zip(PROMPTS, texts, strict=True))


def test_a_trained_policy_has_the_same_log_probabilities(waggle, compare, family, lora):
    assert_same_log_probabilities(waggle, compare(SFT, family, lora=lora).by_waggle.model, tolerance=1e-4)


def test_published_models_have_the_same_log_probabilities(waggle, smollm2, pytestconfig):
    for folder in (smollm2, *pytestconfig.getoption("model")):
        assert_same_log_probabilities(waggle, folder.resolve(), tolerance=2e-3)
