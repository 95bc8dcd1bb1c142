"""Llama models whose weights are set so that they call a tool. Only NumPy is needed, so python/tests can load this file."""

import importlib.util
import json
import shutil
from pathlib import Path

import numpy as np
from safetensors.numpy import save_file
from tokenizers import AddedToken, Tokenizer

TINY = Path(__file__).resolve().parents[5] / "executor/src/test/resources/golden/models/llama-tied"
ANSWER = "It is done."


def save_tool_model(folder: Path, call: dict, *, base: Path = TINY, words: int = 0, answers: bool = False) -> Path:
    """Saves a model with the shape and tokenizer of a ChatML base model, and Qwen2.5's chat template.

    Each turn has `words` filler tokens, the call as one token, and the end-of-turn token. With `answers`, half of the turns
    have ANSWER in place of the call.
    """
    folder.mkdir(parents=True, exist_ok=True)
    texts = [*(f"<word{number}>" for number in range(words)), f"<tool_call>\n{json.dumps(call)}\n</tool_call>", ANSWER]
    tokenizer = Tokenizer.from_file(str(base / "tokenizer.json"))
    tokenizer.add_tokens([AddedToken(text, normalized=False) for text in texts])
    tokenizer.save(str(folder / "tokenizer.json"))
    *filler, calling, answering = map(tokenizer.token_to_id, texts)
    chain = [
        *([token] for token in filler),
        [calling, answering] if answers else [calling],
        [tokenizer.token_to_id("<|im_end|>")],
    ]

    config = json.loads((base / "config.json").read_text())
    config |= {"vocab_size": tokenizer.get_vocab_size(), "tie_word_embeddings": False, "max_position_embeddings": 2048}
    config |= {"dtype": "float32", "torch_dtype": "float32"}
    (folder / "config.json").write_text(json.dumps(config))
    settings = {"tokenizer_class": "PreTrainedTokenizerFast", "eos_token": "<|im_end|>", "pad_token": "<|endoftext|>"}
    (folder / "tokenizer_config.json").write_text(json.dumps(settings))
    trl = Path(importlib.util.find_spec("trl").origin).parent
    shutil.copy(trl / "chat_templates/qwen2_5.jinja", folder / "chat_template.jinja")
    save_file(_weights(config, chain), folder / "model.safetensors", {"format": "pt"})
    return folder


def _weights(config: dict, chain: list[list[int]]) -> dict[str, np.ndarray]:
    """A token's embedding is its position in the chain, which the head maps to the next. The layers add almost nothing."""
    hidden, inner = config["hidden_size"], config["intermediate_size"]
    keys = hidden // config["num_attention_heads"] * config["num_key_value_heads"]
    embedding, head = np.zeros((2, config["vocab_size"], hidden), np.float32)
    embedding[:, 0] = 1
    for position, tokens in enumerate(chain):
        head[tokens, position] = 40 / hidden**0.5
        if position + 1 < len(chain):
            embedding[tokens] = np.eye(hidden)[position + 1]
    weights = {"model.embed_tokens.weight": embedding, "lm_head.weight": head, "model.norm.weight": np.ones(hidden, np.float32)}
    shapes = {
        **dict.fromkeys(["self_attn.q_proj", "self_attn.o_proj"], (hidden, hidden)),
        **dict.fromkeys(["self_attn.k_proj", "self_attn.v_proj"], (keys, hidden)),
        **dict.fromkeys(["mlp.gate_proj", "mlp.up_proj"], (inner, hidden)),
        "mlp.down_proj": (hidden, inner),
    }
    random = np.random.default_rng(0)
    for layer in range(config["num_hidden_layers"]):
        for name, shape in shapes.items():
            weights[f"model.layers.{layer}.{name}.weight"] = random.standard_normal(shape, np.float32) / (4 * hidden)
        for name in ("input_layernorm", "post_attention_layernorm"):
            weights[f"model.layers.{layer}.{name}.weight"] = np.ones(hidden, np.float32)
    return weights
