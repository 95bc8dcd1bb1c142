"""Llama models whose weights are set so that they call a tool. Only NumPy is needed, so python/tests can load this file."""

import importlib.util
import itertools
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
    _save(folder, config, _weights(config, chain), "qwen2_5")
    return folder


def save_reply_model(folder: Path, steps: list[list[str]], special: tuple[str, ...] = ()) -> Path:
    """Saves a model whose reply is one text of each step, drawn uniformly, as one token. Those in `special` are special."""
    folder.mkdir(parents=True, exist_ok=True)
    tokenizer = Tokenizer.from_file(str(TINY / "tokenizer.json"))
    texts = dict.fromkeys([*special, *itertools.chain(*steps)])
    tokenizer.add_tokens([AddedToken(text, normalized=False, special=text in special) for text in texts])
    tokenizer.save(str(folder / "tokenizer.json"))
    chain = [[tokenizer.token_to_id(text) for text in step] for step in [*steps, ["<|im_end|>"]]]
    config = json.loads((TINY / "config.json").read_text())
    config |= {"vocab_size": tokenizer.get_vocab_size(), "tie_word_embeddings": False, "max_position_embeddings": 2048}
    config |= {"dtype": "float32", "torch_dtype": "float32"}
    _save(folder, config, _weights(config, chain), "qwen2_5")
    return folder


def save_scripted_model(folder: Path, scripts: dict[str, list[str]], template: str = "qwen2_5") -> Path:
    """Saves a model that takes given turns, with one of TRL's ChatML templates.

    `scripts` maps a word of the prompt to at most four turns. Each word and turn is one token, and must occur only once.
    """
    folder.mkdir(parents=True, exist_ok=True)
    tokenizer = Tokenizer.from_file(str(TINY / "tokenizer.json"))
    tokenizer.add_tokens([AddedToken(text, normalized=False) for word, turns in scripts.items() for text in (word, *turns)])
    tokenizer.save(str(folder / "tokenizer.json"))
    chains = [[tokenizer.token_to_id(text) for text in (word, *turns)] for word, turns in scripts.items()]
    size = (sum(len(turns) for turns in scripts.values()) + 9) // 8 * 16
    config = json.loads((TINY / "config.json").read_text())
    config |= {"vocab_size": tokenizer.get_vocab_size(), "tie_word_embeddings": False, "max_position_embeddings": 8192}
    config |= dict.fromkeys(["hidden_size", "intermediate_size", "head_dim"], size) | {"rms_norm_eps": 1e-6}
    config |= dict.fromkeys(["num_hidden_layers", "num_attention_heads", "num_key_value_heads"], 1)
    config |= {"dtype": "float32", "torch_dtype": "float32"}
    _save(folder, config, _scripted_weights(config, chains, tokenizer.token_to_id("<|im_end|>")), template)
    return folder


def _scripted_weights(config: dict, chains: list[list[int]], end: int) -> dict[str, np.ndarray]:
    """Uniform attention records which tokens of a chain the context has. The latest weighs most, and selects the next."""
    size = config["hidden_size"]
    embedding, head = np.zeros((2, config["vocab_size"], size), np.float32)
    value, output, zeros = np.zeros((3, size, size), np.float32)
    logit = 60 / size**0.5
    embedding[:, 0], head[end, 1] = 1, logit
    links = [(depth, *pair) for chain in chains for depth, pair in enumerate(itertools.pairwise(chain))]
    for number, (depth, before, after) in enumerate(links):
        flag, seen = 2 + 2 * number, 3 + 2 * number
        embedding[after, 1] = 1e13  # A turn outweighs what attention adds, and is followed by the end token.
        embedding[before, flag] = 1e13 if depth else 1
        value[flag, flag], output[seen, flag], head[after, seen] = 1, 1e5 * 30**depth, logit
    layer = dict.fromkeys(["self_attn.q_proj", "self_attn.k_proj", "mlp.gate_proj", "mlp.up_proj", "mlp.down_proj"], zeros)
    layer |= {"self_attn.v_proj": value, "self_attn.o_proj": output}
    layer |= dict.fromkeys(["input_layernorm", "post_attention_layernorm"], np.ones(size, np.float32))
    weights = {"model.embed_tokens": embedding, "lm_head": head, "model.norm": np.ones(size, np.float32)}
    weights |= {f"model.layers.0.{name}": array for name, array in layer.items()}
    return {f"{name}.weight": array.copy() for name, array in weights.items()}


def _save(folder: Path, config: dict, weights: dict[str, np.ndarray], template: str) -> None:
    (folder / "config.json").write_text(json.dumps(config))
    settings = {"tokenizer_class": "PreTrainedTokenizerFast", "eos_token": "<|im_end|>", "pad_token": "<|endoftext|>"}
    (folder / "tokenizer_config.json").write_text(json.dumps(settings))
    trl = Path(importlib.util.find_spec("trl").origin).parent
    shutil.copy(trl / f"chat_templates/{template}.jinja", folder / "chat_template.jinja")
    save_file(weights, folder / "model.safetensors", {"format": "pt"})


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
