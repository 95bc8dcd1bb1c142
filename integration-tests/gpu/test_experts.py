"""Experts as batched products: their values and launches. test_families.py trains each family that has them."""

import json
import shutil

import pytest

from gpu.comparison import assert_same_training, on_gpu
from gpu.models import reference
from gpu.recipes import dataset, rl, supervised
from gpu.scripted import printed_by
from gpu.workload import Setup

BASES = {"all weights": {}, "LoRA": {"lora": 16}, "QLoRA": {"lora": 16, "quantization": "nf4"}}


@pytest.fixture(scope="module")
def cases():
    return printed_by("expert_cases.py")


@pytest.mark.slice
def test_products_and_gradients_are_those_of_plain_pytorch_however_the_weights_are_held(cases):
    for seed, case in enumerate(cases):
        tolerance = 4 * 2**-8 if case["bfloat16"] else 1e-5
        assert all(error < tolerance for error in case["errors"].values()), (seed, case)


def test_padding_adds_at_most_a_quarter_to_the_rows(cases):
    assert 1 < max(case["rows per choice"] for case in cases) <= 1.25


@pytest.mark.parametrize(
    ("model", "targets", "checkpointing"),
    [("qwen3-moe", ["gate_proj", "up_proj", "down_proj"], False), ("gpt-oss", ["gate_up_proj", "down_proj"], True)],
)
@pytest.mark.real_gpu
def test_adapters_with_dropout_on_the_experts_train_as_on_the_cpu(computing, model, targets, checkpointing):
    policy = {"adapter": {"type": "lora", "targets": targets, "dropout": 0.2}}

    assert_same_training(computing, rl(model=model, policy=policy, engine={"gradient-checkpointing": checkpointing}))


def test_a_layer_of_128_experts_trains_in_few_launches_and_without_unordered_sums(computing, tmp_path):
    from transformers import AutoConfig, AutoModelForCausalLM, set_seed

    model = shutil.copytree(reference("qwen3-moe"), tmp_path / "model", ignore=shutil.ignore_patterns("*.safetensors*"))
    vocabulary = json.loads((model / "config.json").read_text())["vocab_size"]
    sizes = {"hidden_size": 64, "num_attention_heads": 4, "moe_intermediate_size": 16, "vocab_size": vocabulary}
    config = AutoConfig.for_model("qwen3_moe", num_hidden_layers=1, num_experts=128, num_experts_per_tok=8, **sizes)
    set_seed(0)
    AutoModelForCausalLM.from_config(config).save_pretrained(model)
    rows = dataset([{"text": "".join(chr(33 + (i * i + 7 * n + i) % 89) for i in range(170))} for n in range(6)])
    options = {"task": {"path": rows, "held-out": 0}, "engine": {"precision": "bfloat16"}, "phase": {"steps": 1}}

    counts = on_gpu(computing, supervised("sft", model=model, **options)).outcome.counts

    print(counts.table())
    assert counts.of("forward_pass", "backward_pass").launches <= 1000
    assert [note for note in counts.notes if note.kind == "nondeterministic"] == []


@pytest.mark.parametrize("base", BASES)
@pytest.mark.parametrize(
    ("shape", "windows", "values"), [("qwen3-30b-a3b", 1, 128 * 3 * 2048 * 768), ("gpt-oss-20b", 2, 32 * 3 * 2880**2)]
)
def test_a_layer_decodes_without_the_host_and_copies_no_unquantized_expert(counting, shape, windows, values, base):
    sampling = counting.jvm.org.waggle.common.data.SamplingSettings(1.0, 0, 1.0, 0.0, 100)

    def step(layers):
        with Setup(shape, layers=layers, **BASES[base]).open(counting) as workload:
            return workload.steps(3, 16, sampling)[-1]

    # Each size of window has a table of pages, which comes from the host.
    fewer, more = step(windows), step(windows + 1)

    print(fewer.table(), more.table(), sep="\n")
    assert (more.waits, more.host_bytes) == (fewer.waits, fewer.host_bytes)
    assert more.launches - fewer.launches <= (500 if base == "QLoRA" else 250)
    assert base == "QLoRA" or 1 < (more.traffic_bytes - fewer.traffic_bytes) / (2 * values) < 1.3
