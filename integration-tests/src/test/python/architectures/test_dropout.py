"""LoRA's dropout gives PEFT's gradients when PEFT gets the same masks, which behave like independent draws."""

import runpy
from contextlib import closing

import numpy as np
import pytest
import torch
from peft.tuners.lora import LoraLayer

from architectures.assertions import assert_same_gradients
from architectures.engine import Engine
from architectures.generate import backward
from architectures.test_adapters import save_adapter
from support.cli import ROOT

RATE = 0.25
SCRIPT = runpy.run_path(str(ROOT / "executor/src/main/torchscript/dropout.py"))

pytestmark = pytest.mark.filterwarnings("ignore:fan_in_fan_out")


def dropout(waggle, seed=7, rate=RATE):
    root = waggle.jvm.org.waggle
    return root.executor.engine.Dropout(rate, root.common.data.Seed(seed))


def token_keys(waggle, settings, ids):
    """Returns the keys of a sequence that is alone in its batch."""
    batch, one = waggle.jvm.org.waggle.executor.engine.TokenBatch, waggle.jvm.java.util.Collections.singletonList
    tokens = batch.of(one(waggle.array(waggle.jvm.int, ids)), waggle.array(waggle.jvm.int, [len(ids)]))
    return torch.tensor(list(settings.keys(tokens.plan(), tokens.sizes())), dtype=torch.int32)


def mask(rows, settings, name, inputs):
    return SCRIPT["is_dropped"](SCRIPT["matrix_dropout"](rows, settings, name, inputs))


class GivenDropout(torch.nn.Module):
    """torch.nn.Dropout with the engine's mask for one matrix."""

    def __init__(self, keys, settings, name):
        super().__init__()
        self.keys, self.settings, self.name = keys, settings, name

    def forward(self, x):
        rows = self.keys[:1] if x.dim() == 2 else self.keys
        if x.dim() == 3 and x.size(1) != len(rows):
            # DeBERTa projects its table of relative positions.
            rows = SCRIPT["dropout_keys"](torch.arange(x.size(1)), int(self.settings[1]))
        return x * ~mask(rows, self.settings, self.name, x.size(-1)) / (1 - RATE)


@pytest.mark.parametrize(
    ("name", "quantization"),
    [
        *((name, "none") for name in ("llama", "qwen3-yarn", "llama-classifier", "gpt2", "gemma3", "bert", "deberta-v2")),
        *((name, "nf4") for name in ("llama", "gpt2")),
    ],
)
def test_gradients_agree_with_the_same_masks(waggle, name, quantization, folder, golden, tmp_path):
    """The engine computes a decoder's sequence in two micro-batches, one with a shared prompt, and PEFT at once."""
    adapter, case, settings = tmp_path / "adapter", golden["cases"][-1], dropout(waggle)
    model = save_adapter(name, folder, adapter, quantization, target_modules="all-linear", lora_dropout=RATE)
    keys, numbers = token_keys(waggle, settings, case["ids"]), torch.tensor(list(settings.settings()), dtype=torch.float64)
    with closing(Engine(waggle, adapter, quantization)) as engine:
        names, without = engine.matrix_names(), engine.gradients(case)
        kept = engine.gradients(case, settings)
    with closing(Engine(waggle, adapter, quantization, checkpointing=True)) as engine:
        recomputed = engine.gradients(case, settings)
    for key, module in model.base_model.model.named_modules():
        if isinstance(module, LoraLayer):
            module.lora_dropout["default"] = GivenDropout(keys, numbers, names[key])
    backward(model.eval(), case)
    model.save_pretrained(tmp_path / "gradients")

    assert_same_gradients(waggle, adapter, case, tmp_path / "gradients/adapter_model.safetensors", quantization, settings)
    assert all(np.array_equal(kept[key], recomputed[key]) for key in kept)
    assert max(np.abs(kept[key] - without[key]).max() / np.abs(without[key]).max() for key in kept if without[key].any()) > 0.1


@pytest.mark.parametrize("name", ["qwen3-moe"])
def test_the_masks_of_experts_follow_their_tokens(waggle, name, folder, golden, tmp_path):
    """PEFT has no dropout for stacked experts. Shortening a sequence changes the rows of the other tokens in each expert."""
    save_adapter(name, folder, tmp_path, target_modules="all-linear")
    ids = golden["cases"][-1]["ids"]
    with closing(Engine(waggle, tmp_path)) as engine:
        plain, whole, start = engine.logp(ids), engine.logp(ids, dropout(waggle)), engine.logp(ids[:9], dropout(waggle))

    assert whole[:8] == pytest.approx(start, abs=1e-5)
    assert whole[:8] != pytest.approx(plain[:8], abs=1e-3)


@pytest.mark.parametrize("rate", [0.05, 0.5])
def test_masks_have_the_rate_and_are_uncorrelated(waggle, rate):
    size = 512
    first, second = dropout(waggle, 1, rate), dropout(waggle, 2, rate)
    own, other_matrix, other_update = (
        mask(token_keys(waggle, one, [3] * size), torch.tensor(list(one.settings()), dtype=torch.float64), name, size).double()
        for one, name in [(first, "1"), (first, "2"), (second, "1")]
    )
    deviation = (rate * (1 - rate)) ** 0.5

    assert float(own.mean()) == pytest.approx(rate, abs=4 * deviation / size)
    for axis in (0, 1):
        assert float(own.mean(axis).std()) == pytest.approx(deviation / size**0.5, rel=0.15)
    for other in (other_matrix, other_update, own.roll(1, 0), own.roll(1, 1)):
        assert abs(np.corrcoef(own.flatten(), other.flatten())[0, 1]) < 4 / size
