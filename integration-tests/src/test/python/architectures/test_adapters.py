"""Adapters that PEFT saved give its outputs and gradients, on a plain base and on one in NF4."""

from contextlib import closing
from pathlib import Path

import numpy as np
import pytest
import torch
from peft import LoraConfig, PeftModel, get_peft_model
from safetensors.numpy import load_file, save_file
from transformers import AutoModelForCausalLM, AutoTokenizer

from architectures.assertions import assert_same_gradients, assert_same_outputs, recomputed
from architectures.catalog import DECODERS, ENCODERS, SEED
from architectures.engine import Engine, floats, read_model
from architectures.generate import TOLERANCE, backward, load, outputs
from architectures.quantized import load_4bit
from architectures.vocabularies import CORPUS
from support.cli import from_jsonl

# One decoder of each model_type.
FAMILIES = list({variant.model_type: name for name, variant in DECODERS.items() if not variant.minimal}.values())
WEIGHTS = "adapter_model.safetensors"
TEXT_LAYERS = r".*(language|text)_model.*_proj(_.+)?"
TARGETS = {"qwen3-moe": ["q_proj", "v_proj"]} | {name: TEXT_LAYERS for name, variant in DECODERS.items() if variant.vision}
TARGETS |= dict.fromkeys(("gemma4-multimodal", "gemma4-unified-multimodal"), r".*language_model.*(proj|projection|input_gate)")
TARGETS["glm4-moe-lite"] = ["q_a_proj", "q_b_proj", "kv_a_proj_with_mqa", "kv_b_proj", "o_proj"]

pytestmark = pytest.mark.filterwarnings("ignore:fan_in_fan_out")


def save_adapter(name: str, base: Path, folder: Path, quantization: str = "none", **targets: object) -> PeftModel:
    torch.manual_seed(SEED)
    config = LoraConfig(r=3, lora_alpha=5, task_type="CAUSAL_LM" if name in DECODERS else "SEQ_CLS", **targets)
    model = get_peft_model((load_4bit if quantization == "nf4" else load)(name, base), config)
    for parameter in model.parameters():
        if parameter.requires_grad:
            parameter.data.normal_(0, 0.1)
    model.save_pretrained(folder)
    return model


@pytest.mark.parametrize(
    ("name", "targets", "quantization"),
    [
        *((name, TARGETS.get(name, "all-linear"), quantization) for name in FAMILIES for quantization in ("none", "nf4")),
        *((name, "all-linear", "none") for name in ("gemma3-classifier", *ENCODERS)),
        *((name, None, "none") for name in ("gpt2-classifier", "bert", "roberta", "deberta-v2")),
        *((name, None, "nf4") for name in ("llama-classifier", "gpt2-classifier", "bert", "roberta", "deberta-v2")),
        ("gpt-neox", None, "none"),
        ("gpt-neox-classifier", None, "nf4"),
        ("distilbert", ["q_lin", "lin1"], "nf4"),
        ("gpt2", ["mlp.c_proj"], "none"),
    ],
)
def test_outputs_and_gradients_agree(waggle, name, targets, quantization, folder, golden, tmp_path):
    adapter, case = tmp_path / "adapter", golden["cases"][-1]
    model = save_adapter(name, folder, adapter, quantization, target_modules=targets)

    assert_same_outputs(waggle, adapter, recomputed(model, [case]), quantization)
    if name in DECODERS:
        with closing(Engine(waggle, adapter, quantization)) as engine:
            [steps] = engine.greedy([case["ids"][:5]], 4)
        [decoded] = recomputed(model, [{"ids": case["ids"][:5] + [token for token, _ in steps]}])
        assert [logp for _, logp in steps] == pytest.approx(decoded["logp"][-4:], abs=TOLERANCE)
    backward(model, case)
    model.save_pretrained(tmp_path / "gradients")
    assert_same_gradients(waggle, adapter, case, tmp_path / "gradients" / "adapter_model.safetensors", quantization)


@pytest.mark.filterwarnings("ignore:Model has `tie_word_embeddings", "ignore:Input and output embeddings")
@pytest.mark.parametrize(
    ("name", "options", "quantization"),
    [
        # Llama has its own LM head; Phi-3 with LongRoPE, Gemma and GPT-2 tie it.
        ("llama", dict(modules_to_save=["embed_tokens", "lm_head", "norm", "input_layernorm"]), "none"),
        ("llama", dict(modules_to_save=["embed_tokens", "lm_head"]), "nf4"),
        *(
            (name, dict(modules_to_save=saved), "none")
            for name in ("phi3-longrope", "gemma3")
            for saved in (["embed_tokens"], ["lm_head"], ["embed_tokens", "lm_head"])
        ),
        *((name, dict(modules_to_save=["lm_head"], ensure_weight_tying=True), "none") for name in ("phi3-longrope", "gemma3")),
        # GPT-NeoX's LM head is stored as embed_out.
        ("gpt-neox", dict(modules_to_save=["embed_in", "lm_head"]), "none"),
        ("lfm2", dict(modules_to_save=["embed_tokens", "embedding_norm"]), "none"),
        ("qwen3-yarn", dict(modules_to_save=["q_norm", "post_attention_layernorm"]), "none"),
        ("gpt2", dict(modules_to_save=["wte", "wpe", "lm_head", "ln_f"]), "nf4"),
        ("gemma3-multimodal", dict(modules_to_save=["embed_tokens", "lm_head"], target_modules=TEXT_LAYERS), "none"),
        ("llama-classifier", dict(modules_to_save=["embed_tokens", "score"]), "none"),
        ("bert", dict(modules_to_save=["word_embeddings", "LayerNorm"]), "none"),
        ("llama", dict(target_modules=["q_proj", "down_proj"], layers_to_transform=[1]), "none"),
        ("gpt2", dict(target_modules=["attn.c_proj"], layers_to_transform=0), "none"),
    ],
)
def test_saved_modules_and_chosen_layers_agree(waggle, name, options, quantization, folder, golden, tmp_path):
    adapter, case = tmp_path / "adapter", golden["cases"][-1]
    model = save_adapter(name, folder, adapter, quantization, **{"target_modules": "all-linear"} | options)
    cases = recomputed(model, [case])

    assert_same_outputs(waggle, adapter, cases, quantization)
    if name in DECODERS:
        with closing(Engine(waggle, adapter, quantization)) as engine:
            [steps] = engine.greedy([case["ids"][:5]], 4)
        [decoded] = recomputed(model, [{"ids": case["ids"][:5] + [token for token, _ in steps]}])
        assert [logp for _, logp in steps] == pytest.approx(decoded["logp"][-4:], abs=TOLERANCE)
    if quantization == "none":
        waggle("export", adapter, "--out", tmp_path / "merged", "--dtype", "float32")
        waggle("export", adapter, "--out", tmp_path / "exported", "--adapter-only")
        assert load_file(tmp_path / "exported" / WEIGHTS).keys() == load_file(adapter / WEIGHTS).keys()
        for exported in (load(name, tmp_path / "merged"), PeftModel.from_pretrained(load(name, folder), tmp_path / "exported")):
            key = "reward" if "reward" in case else "logp"
            assert recomputed(exported, [case])[0][key] == pytest.approx(cases[0][key], abs=TOLERANCE)
    backward(model, case)
    model.save_pretrained(tmp_path / "gradients")
    if options.get("ensure_weight_tying"):
        gradients = load_file(tmp_path / "gradients" / WEIGHTS)
        del gradients["base_model.model.lm_head.weight"]
        save_file(gradients, tmp_path / "gradients" / WEIGHTS)
    assert_same_gradients(waggle, adapter, case, tmp_path / "gradients" / WEIGHTS, quantization)


@pytest.mark.parametrize("quantization", ["none", "nf4"])
@pytest.mark.parametrize(
    ("name", "targets"),
    [
        ("qwen3-moe", dict(target_modules="all-linear")),
        ("qwen3-moe-classifier", dict(target_modules=["gate_proj", "up_proj"])),
        ("qwen3-moe-defaults", dict(target_modules=["q_proj"], target_parameters=["experts.down_proj", "experts.gate_up_proj"])),
    ],
)
def test_an_adapter_of_stacked_experts_agrees(waggle, name, targets, quantization, folder, golden, tmp_path):
    model = save_adapter(name, folder, tmp_path, quantization, **targets)

    assert_same_outputs(waggle, tmp_path, recomputed(model, golden["cases"][-1:]), quantization)


@pytest.mark.parametrize("quantization", ["none", "nf4"])
@pytest.mark.parametrize("name", ["qwen3-moe-defaults"])
def test_gradients_of_stacked_experts_agree(waggle, name, quantization, folder, golden, tmp_path):
    """PEFT's gradients are read as an adapter, which unstacks them."""
    adapter, case = tmp_path / "adapter", golden["cases"][-1]
    model = save_adapter(name, folder, adapter, quantization, target_modules=["q_proj"], target_parameters=["experts.down_proj"])
    backward(model, case)
    model.save_pretrained(tmp_path / "gradients")

    with closing(Engine(waggle, adapter, quantization)) as engine:
        actual = np.concatenate(list(engine.gradients(case).values()))
    expected = floats(waggle, read_model(waggle, tmp_path / "gradients", "auto").weights().read(0, len(actual)))
    assert np.abs(actual - expected).max() < TOLERANCE * min(1, np.abs(expected).max())


def test_bfloat16_keeps_the_effect_of_a_small_update(waggle, smollm2, tmp_path):
    """B is as after ten AdamW steps at 1e-5, so most of B A is below the resolution of the bfloat16 weights."""
    torch.manual_seed(SEED)
    config = LoraConfig(r=16, lora_alpha=32, target_modules="all-linear", task_type="CAUSAL_LM")
    model = get_peft_model(AutoModelForCausalLM.from_pretrained(smollm2, dtype=torch.float32), config)
    case = {"ids": AutoTokenizer.from_pretrained(smollm2)(" ".join(CORPUS))["input_ids"][:128]}
    before = outputs(model, case)["logp"].sum()
    before.backward()
    for key, parameter in model.named_parameters():
        if "lora_B" in key:
            parameter.data = 1e-4 * parameter.grad.sign()
    model.save_pretrained(tmp_path)

    def logp(folder: Path, precision: str) -> float:
        return sum(from_jsonl(waggle("logprobs", "--model", folder, "--precision", precision, rows=[case]))[0]["logp"])

    exact, rounded = (logp(tmp_path, precision) - logp(smollm2, precision) for precision in ("float32", "bfloat16"))
    with torch.no_grad():
        merged = model.merge_and_unload()
        for parameter in merged.parameters():
            parameter.copy_(parameter.bfloat16())
        after_merging = float(outputs(merged, case)["logp"].sum() - before)
    print(f"nats gained: {exact:.2f} in float32, {rounded:.2f} in bfloat16, {after_merging:.2f} merged into bfloat16")
    assert after_merging < 0.7 * exact, "the update is too large to show rounding"
    assert rounded == pytest.approx(exact, rel=0.15)
