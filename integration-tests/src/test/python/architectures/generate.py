"""Writes reference folders: `python -m architectures.generate OUT [NAME ...]`.

Each is a Hugging Face model with what transformers computes from it, in float32 with eager attention:

    golden.json                    a decoder's log-probabilities, entropies and greedy continuation; a classifier's rewards
    golden-gradients.tensors       the gradient of the last case's mean negative log-probability, or of its reward
"""

import copy
import json
import shutil
import sys
import tempfile
import zlib
from pathlib import Path

import torch
from safetensors.torch import save_file
from transformers import (
    AutoConfig,
    AutoModelForCausalLM,
    AutoModelForImageTextToText,
    AutoModelForSequenceClassification,
    PreTrainedConfig,
    PreTrainedModel,
    PreTrainedTokenizerFast,
)

from architectures.catalog import DECODERS, ENCODERS, MODELS, SEED, WINDOW, Config, Variant
from architectures.vocabularies import CORPUS
from support.cli import Row

TOLERANCE = 2e-4
PAIRS = [
    ("What is 12 + 34?", "The answer is 46."),
    ("What is 12 + 34?", "7"),
    ("naïve café?", "über Straße 東京"),
    (CORPUS[0], CORPUS[1]),
]
TRANSFORMERS_5_KEYS = (
    "rope_parameters",
    "layer_types",
    "_sliding_window_pattern",
    "num_local_experts",
    "per_layer_config",
    "dtype",
)


def load(name: str, folder: Path, dtype: torch.dtype = torch.float32, **options: object) -> PreTrainedModel:
    """Opens a folder with a reference model's class, and asserts that it has exactly that class's tensors."""
    model, report = _auto_class(name).from_pretrained(
        folder, attn_implementation="eager", dtype=dtype, output_loading_info=True, **options
    )
    assert "config" in options or not any(report.values()), report
    return model


def outputs(model: PreTrainedModel, case: Row) -> dict[str, torch.Tensor]:
    """Returns a case's reward, or its log-probabilities, [tokens - 1], and entropies, [tokens]."""
    ids = torch.tensor([case["ids"]])
    logits = model(ids, **({"token_type_ids": torch.tensor([case["types"]])} if "types" in case else {})).logits[0]
    if "completion" in case:
        return {"reward": logits[0]}
    logp = logits.float().log_softmax(-1)
    return {"logp": logp[:-1].gather(1, ids[0, 1:, None])[:, 0], "entropy": -(logp.exp() * logp).sum(-1)}


def backward(model: PreTrainedModel, case: Row) -> None:
    """Replaces each trained parameter by its gradient, which `save_pretrained` then stores under the published name."""
    values = outputs(model, case)
    (values["reward"] if "reward" in values else -values["logp"].mean()).backward()
    for parameter in model.parameters():
        if parameter.grad is not None:
            parameter.data = parameter.grad


def generate(name: str, folder: Path) -> None:
    """Writes one reference folder."""
    variant = MODELS[name]
    torch.manual_seed(SEED + zlib.crc32(name.encode()))
    tokenizer = variant.tokenizer()

    def config(change: Config) -> PreTrainedConfig:
        head = {} if name in DECODERS else {"num_labels": 1}
        settings = {"vocab_size": len(tokenizer) + 9} | variant.settings | change
        if variant.vision:
            outer = {key: value for key, value in settings.items() if key == "tie_word_embeddings"}
            settings = outer | {"text_config": settings, "vision_config": variant.vision}
        return AutoConfig.for_model(variant.model_type, **head, **copy.deepcopy(settings))

    _randomized(_auto_class(name).from_config(config({}))).save_pretrained(folder)
    tokenizer.save_pretrained(folder)
    _restyle(folder / "config.json", variant)
    model = load(name, folder)
    cases = [case | {key: value.tolist() for key, value in outputs(model, case).items()} for case in _cases(name, tokenizer)]
    assert _distance(load(name, folder, config=config({})), cases) < TOLERANCE / 10, f"{name}: config.json lost a setting"
    for mistake in variant.mistakes:
        assert _distance(load(name, folder, config=config(mistake)), cases) > 10 * TOLERANCE, f"{name}: {mistake} would not show"
    greedy = {"greedy": _greedy(model, cases[-1]["ids"][:5])} if name in DECODERS else {}
    backward(model, cases[-1])
    _save_gradients(model, variant, folder / "golden-gradients.tensors")
    (folder / "golden.json").write_text(json.dumps({"tolerance": TOLERANCE, "cases": cases, **greedy}))


def _save_gradients(model: PreTrainedModel, variant: Variant, file: Path) -> None:
    constants = {name: scalar.zero_() for name, scalar in (_layer_scalars(model) | _routing_biases(model)).items()}
    if variant.vision:
        save_file(constants | {name: value.grad for name, value in model.named_parameters() if value.grad is not None}, file)
        return
    with tempfile.TemporaryDirectory() as temporary:
        model.save_pretrained(temporary)
        shutil.move(Path(temporary) / "model.safetensors", file)


def _layer_scalars(model: PreTrainedModel) -> dict[str, torch.Tensor]:
    """Returns the factors of Gemma 4's layers, which are stored with the weights but are not trained."""
    return {name: buffer for name, buffer in model.named_buffers() if name.endswith("layer_scalar") and "vision" not in name}


def _routing_biases(model: PreTrainedModel) -> dict[str, torch.Tensor]:
    return {name: buffer for name, buffer in model.named_buffers() if name.endswith("e_score_correction_bias")}


def _auto_class(name: str) -> type:
    if name in DECODERS and DECODERS[name].vision:
        return AutoModelForImageTextToText
    return AutoModelForCausalLM if name in DECODERS else AutoModelForSequenceClassification


def _randomized(model: PreTrainedModel) -> PreTrainedModel:
    """Gives activations unit variance, and moves norms and biases away from their initial values."""
    for name, parameter in model.named_parameters():
        if name.endswith("A_log"):
            # Heads remember from several chunks down to a token or two. Initially most forget at once, which hides the
            # state and makes the gradient so ill-conditioned that transformers itself is 1e-2 from its float64 value.
            parameter.data = torch.linspace(-6, 0.5, len(parameter))
        elif parameter.ndim == 1:
            parameter.data.add_(0.2 * torch.randn_like(parameter))
        else:
            # GPT-2's c_attn, c_proj and c_fc are stored transposed.
            parameter.data.normal_(0, parameter.shape[0 if ".c_" in name else -1] ** -0.5)
    for name, scalar in _layer_scalars(model).items():
        scalar.uniform_(0.6, 1.1)
        # Gemma 4 does not scale its attention scores, and leaves that to the weights of its norms.
        weight = model.get_parameter(name.replace("layer_scalar", "self_attn.q_norm.weight"))
        weight.data *= len(weight) ** -0.5
    for bias in _routing_biases(model).values():
        # As in GLM's published models, bfloat16 would round the differences away.
        bias.normal_(34, 0.1)
    return model


def _restyle(file: Path, variant: Variant) -> None:
    saved = json.loads(file.read_text())
    if variant.minimal:
        file.write_text(json.dumps({key: saved[key] for key in ("architectures", "model_type", "vocab_size")} | variant.settings))
    elif variant.old_style:
        kept = {key: value for key, value in saved.items() if key not in TRANSFORMERS_5_KEYS}
        file.write_text(json.dumps(kept | variant.settings | {"torch_dtype": "float32"}))


def _cases(name: str, tokenizer: PreTrainedTokenizerFast) -> list[Row]:
    if name in DECODERS:
        return [{"ids": torch.randint(3, len(tokenizer), (length,)).tolist()} for length in (2, WINDOW, WINDOW + 2, 40, 100)]
    cases = []
    for prompt, completion in [("", "The lazy dog jumps."), *PAIRS] if name in ENCODERS else PAIRS:
        if name in ENCODERS:
            encoded = tokenizer(prompt, completion) if prompt else tokenizer(completion)
        else:
            encoded = tokenizer.apply_chat_template(
                [{"role": "user", "content": prompt}, {"role": "assistant", "content": completion}]
            )
        types = {"types": encoded["token_type_ids"]} if "token_type_ids" in encoded else {}
        cases.append({"prompt": prompt, "completion": completion, "ids": encoded["input_ids"], **types})
    return cases


@torch.no_grad()
def _distance(model: PreTrainedModel, cases: list[Row]) -> float:
    return max(
        float((value - torch.tensor(case[key])).abs().max()) for case in cases for key, value in outputs(model, case).items()
    )


@torch.no_grad()
def _greedy(model: PreTrainedModel, prompt: list[int]) -> Row:
    ids = list(prompt)
    for _ in range(2 * WINDOW):
        ids.append(int(model(torch.tensor([ids])).logits[0, -1].argmax()))
    return {"prompt": prompt, "completion": ids[len(prompt) :]}


if __name__ == "__main__":
    for chosen in sys.argv[2:] or MODELS:
        generate(chosen, Path(sys.argv[1]) / chosen)
