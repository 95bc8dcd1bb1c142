"""NF4 and FP4 have the bits of bitsandbytes, its folders open, and a QLoRA run's adapter remembers its base."""

import json
import shutil
from functools import partial
from pathlib import Path

import numpy as np
import pytest
import torch
from bitsandbytes.functional import dequantize_4bit, get_4bit_type, quantize_4bit
from peft import PeftModel
from safetensors.torch import load_file, save_file
from tokenizers import Tokenizer
from tokenizers.models import WordLevel
from tokenizers.pre_tokenizers import WhitespaceSplit
from transformers import AutoTokenizer, PreTrainedTokenizerFast

from architectures.assertions import assert_same_outputs, recomputed
from architectures.catalog import SEED
from architectures.engine import floats
from architectures.generate import TOLERANCE, generate, load
from architectures.quantized import load_4bit, without_repacking
from architectures.test_training import tensor_files, write_recipe
from support.cli import SPARK, SharedJvm, from_jsonl

DOUBLE = dict(bnb_4bit_use_double_quant=True)
FP4 = dict(bnb_4bit_quant_type="fp4")


def awkward_matrix(rows: int, columns: int, kind: str) -> torch.Tensor:
    """Begins with blocks of the levels' midpoints and their neighbours, at many scales; of zeros; and of subnormals."""
    torch.manual_seed(SEED)
    levels = get_4bit_type(kind, device="cpu").sort().values
    ties = (levels[1:] + levels[:-1]) / 2
    block = torch.cat([levels, ties, ties.nextafter(levels[1:]), ties.nextafter(levels[:-1]), -torch.zeros(3)])
    first = torch.cat([block * scale for scale in (1, 0, 1e-39, 6e4, *torch.rand(20))])
    return torch.cat([first, torch.randn(rows * columns)])[: rows * columns].view(rows, columns)


def read_4bit(
    waggle: SharedJvm, file: Path, shape: torch.Size, role: str, first: int, kind: str
) -> tuple[bytes, np.ndarray, np.ndarray]:
    """Returns the codes and scales of a file's tensor `w`, and its dequantized values from `first` to the last but one."""
    java, root = waggle.jvm.java, waggle.jvm.org.waggle
    extents = java.util.Arrays.asList(waggle.array(java.lang.Object, shape))
    parameter = root.executor.engine.ParameterLayout.Parameter(
        "w", extents, 0, root.common.architecture.Weight.Role.valueOf(role)
    )
    hadoop = root.common.storage.SerializableStorage(waggle.jvm.org.apache.hadoop.conf.Configuration())
    layers = root.executor.model.policy.QuantizedLayers(
        root.common.recipe.Quantization.parse(kind), java.util.Collections.singleton("w")
    )
    weights = root.executor.model.storage.StoredWeights(hadoop, str(file), java.util.Collections.singletonList(parameter), layers)
    matrix = weights.quantized(parameter).get()
    return matrix.codes(), floats(waggle, matrix.scales()), floats(waggle, weights.read(first, shape.numel() - first - 1))


@pytest.mark.parametrize("kind", ["nf4", "fp4"])
@pytest.mark.parametrize("role", ["LINEAR", "TRANSPOSED_LINEAR"])
@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16, torch.float16])
@pytest.mark.parametrize("shape", [(3, 5), (7, 11), (33, 97), (64, 64), (300, 450)])
def test_quantizing_gives_the_bits_of_bitsandbytes(waggle, shape, dtype, role, kind, tmp_path):
    matrix = awkward_matrix(*shape, kind).to(dtype)
    stored, first = matrix if role == "LINEAR" else matrix.T, matrix.numel() // 3
    save_file({"w": stored.contiguous()}, tmp_path / "w.safetensors")

    codes, scales, values = read_4bit(waggle, tmp_path / "w.safetensors", stored.shape, role, first, kind)

    packed, state = quantize_4bit(matrix, quant_type=kind)
    assert codes[: packed.numel()] == packed.numpy().tobytes()
    assert np.array_equal(scales, state.absmax)
    levels = state.code[torch.cat([packed >> 4, packed & 15], 1).flatten().long()]
    expected = (levels * state.absmax.repeat_interleave(64)[: len(levels)])[: matrix.numel()].view(shape)
    assert np.array_equal(values, (expected if role == "LINEAR" else expected.T).flatten()[first:-1])


@pytest.mark.parametrize("kind", ["nf4", "fp4"])
@pytest.mark.parametrize("double", [False, True])
@pytest.mark.parametrize(("block", "storage"), [(64, torch.uint8), (128, torch.bfloat16), (256, torch.float32)])
def test_a_packed_matrix_has_the_values_of_bitsandbytes(waggle, block, storage, double, kind, tmp_path):
    torch.manual_seed(SEED)
    packed, state = quantize_4bit(
        torch.randn(300, 512), blocksize=block, compress_statistics=double, quant_type=kind, quant_storage=storage
    )
    save_file(
        {"w": packed} | {f"w.{key}": value for key, value in state.as_dict(packed=True).items()}, tmp_path / "w.safetensors"
    )

    codes, _, values = read_4bit(waggle, tmp_path / "w.safetensors", state.shape, "LINEAR", 70_001, kind)

    assert codes == packed.view(torch.uint8).numpy().tobytes()
    assert np.array_equal(values, dequantize_4bit(packed, state).flatten()[70_001:-1])


def save_4bit(name: str, folder: Path, packed: Path, **settings: object) -> None:
    load_4bit(name, folder, **settings).save_pretrained(packed, max_shard_size="100KB")
    AutoTokenizer.from_pretrained(folder).save_pretrained(packed)


@pytest.mark.parametrize(
    ("name", "settings"),
    [
        ("llama", DOUBLE | dict(dtype=torch.bfloat16)),
        ("llama", dict(bnb_4bit_quant_storage=torch.float32)),
        # This packs the LM head, and only a part of each fused matrix.
        ("qwen2-window", dict(llm_int8_skip_modules=["model.layers.1.mlp", "k_proj", "up_proj"])),
        ("gpt2", DOUBLE),
        ("llama", FP4 | DOUBLE),
        ("gemma3-multimodal", DOUBLE),
        ("llama-classifier", DOUBLE),
        ("roberta", dict(llm_int8_skip_modules=[])),
    ],
)
def test_a_bitsandbytes_folder_opens_and_exports_dequantized(waggle, name, settings, folder, golden, tmp_path):
    packed, exported = tmp_path / "packed", tmp_path / "exported"
    save_4bit(name, folder, packed, **settings)
    reference = without_repacking(load(name, packed, device_map="cpu"))
    # Transformers leaves the other weights of a quantized folder in their stored dtype.
    for parameter in reference.parameters():
        if parameter.dtype == torch.bfloat16:
            parameter.data = parameter.data.float()
    cases = recomputed(reference, golden["cases"][-1:])

    for quantization in ("auto", "nf4", "fp4", "none"):
        assert_same_outputs(waggle, packed, cases, quantization)
    code, _, hints = waggle.execute(["export", str(packed), "--out", str(exported)], b"")
    assert code == 0 and "does not use" not in hints, hints
    assert "quantization" not in (exported / "config.json").read_text()
    assert_same_outputs(waggle, packed, recomputed(load(name, exported), cases))


@pytest.mark.parametrize("name", ["llama"])
def test_a_bitsandbytes_folder_keeps_its_format_with_a_warning(waggle, name, folder, tmp_path):
    save_4bit(name, folder, tmp_path)

    code, _, hints = waggle.execute(["logprobs", "--model", str(tmp_path), "--quantization", "fp4"], b"")

    assert code == 0 and "quantization fp4 has no effect" in hints and "is stored in NF4" in hints, hints


@pytest.mark.parametrize("name", ["llama"])
def test_a_damaged_bitsandbytes_folder_is_refused(waggle, name, folder, tmp_path):
    save_4bit(name, folder, tmp_path, **DOUBLE)
    tensors = {key: value for file in tmp_path.glob("*.safetensors") for key, value in load_file(file).items()}
    matrix = "model.layers.0.mlp.up_proj.weight"

    for suffix in ("", ".absmax", ".nested_absmax", ".nested_quant_map", ".quant_state.bitsandbytes__nf4"):
        key = matrix + suffix
        for damaged in (tensors | {key: tensors[key][:-1]}, {other: tensors[other] for other in tensors.keys() - {key}}):
            save_file(damaged, tmp_path / "model.safetensors")
            code, _, message = waggle.execute(["logprobs", "--model", str(tmp_path)], b"")
            assert code == 2 and "Cannot read" in message and matrix in message, message


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.filterwarnings("error:.*(missing adapter keys|Unexpected keyword)")
@pytest.mark.parametrize(
    ("name", "is_packed", "kind"), [("qwen3-yarn", False, "nf4"), ("gpt2", True, "nf4"), ("llama", False, "fp4")]
)
def test_a_qlora_run_resumes_and_opens_in_peft(waggle, name, is_packed, kind, folder, golden, tmp_path):
    run, packed, cases = tmp_path / "run", tmp_path / "packed", golden["cases"][-1:]
    last = run / "checkpoints" / "step-000002"
    save_4bit(name, folder, packed, bnb_4bit_quant_type=kind)
    base = partial(load_4bit, name, folder, bnb_4bit_quant_type=kind)
    recipe = write_recipe(tmp_path, packed if is_packed else folder, "none", "float32")
    command = ["train", str(recipe), "--run", str(run), *SPARK, *([] if is_packed else ["--quantization", kind])]

    code, _, message = waggle.execute(command, b"")
    assert (code, run.exists()) == (2, False) and f"{kind.upper()} weights are frozen; train an adapter with --lora" in message
    waggle(*command, "--lora")
    uninterrupted = tensor_files(last)
    shutil.rmtree(last)
    waggle("train", "--resume", run, *SPARK)

    assert uninterrupted and tensor_files(last) == uninterrupted
    trained = recomputed(PeftModel.from_pretrained(base(), last / "policy"), cases)
    assert trained[0]["logp"] != pytest.approx(recomputed(base(), cases)[0]["logp"], abs=10 * TOLERANCE)
    waggle("export", run, "--out", tmp_path / "merged")
    waggle("export", run, "--adapter-only", "--out", tmp_path / "adapter")
    for saved in (run, tmp_path / "merged", tmp_path / "adapter"):
        assert_same_outputs(waggle, saved, trained)
    if not is_packed:
        assert_same_outputs(
            waggle, run, recomputed(PeftModel.from_pretrained(load(name, folder), last / "policy"), cases), "none"
        )


@pytest.mark.parametrize("name", ["qwen3-yarn"])
def test_a_judge_gives_the_verdicts_of_transformers_with_each_quantization(waggle, name, folder, tmp_path):
    """Token i spells the grade i, so the verdict of a random model is its greedy token."""
    shutil.copytree(folder, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns("token*", "chat_*", "generation*"))
    size = load(name, folder).config.vocab_size
    words = Tokenizer(WordLevel({f"{token}." if token != 2 else "<eos>": token for token in range(size)}, "0."))
    words.pre_tokenizer = WhitespaceSplit()
    PreTrainedTokenizerFast(tokenizer_object=words, eos_token="<eos>").save_pretrained(tmp_path)
    keys = {"type": "judge", "model": str(tmp_path), "question": "5.", "prompt": "{prompt} {completion} {question}"}
    keys |= {
        "precision": "float32",
        "verdict": {"type": "grade", "from": 0, "to": size},
        "sampling": {"max-tokens": 2, "stop": ["."]},
    }
    prompts = torch.tensor([[first, 4, 5] for first in range(10, 30)])
    expected = {key: read(name, folder)(prompts).logits[:, -1].argmax(-1) for key, read in (("none", load), ("nf4", load_4bit))}
    answered = (expected["none"] != 2) & (expected["nf4"] != 2)
    rows = [{"prompt": f"{first}.", "completion": "4."} for first in prompts[answered, 0].tolist()]

    assert not torch.equal(expected["none"][answered], expected["nf4"][answered])
    for quantization, tokens in expected.items():
        scored = from_jsonl(waggle("reward", json.dumps(keys | {"quantization": quantization}), rows=rows))
        assert [round(row["reward"] * size) for row in scored] == tokens[answered].tolist()


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.parametrize("name", ["qwen3-yarn"])
def test_later_phases_and_rewards_keep_the_quantization_of_their_models(waggle, name, folder, tmp_path):
    run, scorer = tmp_path / "run", tmp_path / "scorer"
    generate("llama-classifier", scorer)
    recipe = write_recipe(tmp_path, folder, "lora", "float32")
    keys = json.loads(recipe.read_text())
    keys["models"] = {
        "policy": {"path": str(folder), "adapter": "lora", "quantization": "nf4"},
        "copy": {"type": "copy", "model": "policy"},
        "scorer": {"path": str(scorer), "quantization": "nf4"},
    }
    keys["rewards"] = {choice: {"type": "model", "model": "scorer", "quantization": choice} for choice in ("auto", "nf4", "none")}
    keys["phases"] = [keys["phases"][0] | {"name": model, "model": model, "steps": 1} for model in ("policy", "copy")]
    recipe.write_text(json.dumps(keys))

    waggle("train", recipe, "--run", run, *SPARK)

    step = from_jsonl((run / "metrics.jsonl").read_text())[-1]
    assert step["reward/auto"] == step["reward/nf4"] != step["reward/none"]
    assert (run / "checkpoints" / "step-000002" / "copy" / "waggle_quantization.txt").read_text() == "nf4"
