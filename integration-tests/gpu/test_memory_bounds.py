"""The caching allocator's peaks stay within the bounds of `GpuMemory`, for models of real size and any lengths."""

import random
from collections.abc import Iterator

import pytest

from gpu.workload import GIB, Bytes, Mix, Setup, Workload

SLOTS = 256


def extreme_mixes(tokens: int, context: int) -> dict[str, Mix]:
    longest = min(tokens, context)
    half = longest // 2
    return {
        "longest completions": [(1, [longest - 1])] * (tokens // longest),
        "long prompt, one-token completions": [(half, [1] * (tokens - half))],
        "one long completion among short ones": [(1, [half] + [2] * ((tokens - half - 1) // 2))],
        "many prompts": [(1, [2, 2])] * (tokens // 5),
        "one long prompt among short ones": [(half, [2, 2])] + [(1, [1])] * ((tokens - half - 4) // 2),
        "long prompt, short completions": [(half, [3] * ((tokens - half) // 3))],
        "longest prompts": [(longest - 2, [1, 1])] * (tokens // longest),
    }


def random_mix(seed: int, tokens: int, longest: int) -> Mix:
    generator = random.Random(seed)

    def log_uniform(most: int) -> int:
        return round(most ** generator.random())

    mix: Mix = []
    while tokens > 1:
        prompt, lengths = log_uniform(min(longest, tokens - 1)), []
        tokens -= prompt
        for _ in range(log_uniform(64)):
            if tokens > 0:
                lengths.append(log_uniform(min(longest, tokens)))
                tokens -= lengths[-1]
        mix.append((prompt, lengths))
    return mix


def sizes(setup: Setup, workload: Workload, mix: Mix, slots: int = SLOTS) -> dict[str, Bytes]:
    found = {"weights and gradient": workload.resident, "training": workload.training(mix), "scoring": workload.scoring(mix)}
    if "architectures" not in setup.config and setup.offload != "base":
        longest = max(prompt + max(lengths) for prompt, lengths in mix)
        found["decoding"] = workload.decoding(slots, max(prompt for prompt, _ in mix), longest)
    return found


def checked(found: dict[str, Bytes]) -> dict[str, Bytes]:
    """Prints the sizes, for `pytest -s`, and asserts their bounds."""
    lines = {name: f"{name}: {used / GIB:.3f} of {planned / GIB:.3f} GiB" for name, (used, planned) in found.items()}
    print("", *lines.values(), sep="\n")
    assert [lines[name] for name, (used, planned) in found.items() if not 0 < used <= planned] == []
    return found


def one_sequence(setup: Setup) -> Mix:
    return [(50, [setup.micro_batch_tokens - 50])]


@pytest.mark.slice
def test_one_long_completion_among_short_ones_stays_within_the_plan(counting):
    setup, mix = Setup("qwen2.5-0.5b"), [(50, [512] + [40] * 159)]

    with setup.open(counting) as workload:
        assert len(workload.micro_batches(mix)) == 1
        training = checked(sizes(setup, workload, mix))["training"]

    # At least each layer's input and one chunk of logits, in bfloat16.
    assert training.used > 2 * (24 * 6762 * 896 + 1024 * 151936)
    assert training.planned <= min(14 * GIB, 2 * training.used)


def test_7b_with_lora_fits_80_gb_even_without_gradient_checkpointing(counting):
    with Setup("qwen2.5-7b", lora=16, checkpointing=False).open(counting) as workload:
        found = checked({"weights and gradient": workload.resident, "training": workload.training([(191, [8000])])})

    assert 2 * 7.6e9 < found["weights and gradient"].used < 0.9 * 80e9 - found["training"].planned


@pytest.mark.parametrize("checkpointing", [True, False])
def test_attention_sinks_and_transposed_experts_stay_within_the_plan(counting, checkpointing):
    # One layer with a sliding window and one without.
    setup = Setup("gpt-oss-20b", layers=2, lora=16, checkpointing=checkpointing, micro_batch_tokens=2048, head_chunk_tokens=256)

    with setup.open(counting) as workload:
        checked(sizes(setup, workload, [(1024, [512, 512])], slots=4))


@pytest.mark.parametrize("tokens", [128, 8192])
@pytest.mark.parametrize(
    "options", [{}, {"lora": 16, "quantization": "nf4"}, {"precision": "float32", "checkpointing": False}], ids=str
)
def test_batched_experts_stay_within_the_plan(counting, options, tokens):
    setup = Setup("qwen3-30b-a3b", layers=1, micro_batch_tokens=tokens, head_chunk_tokens=16, **options)

    with setup.open(counting) as workload:
        checked(sizes(setup, workload, [(tokens // 2, [tokens // 4] * 2)], slots=tokens // 32))


@pytest.mark.parametrize("options", [{"lora": 16, "quantization": "nf4"}, {"checkpointing": False}], ids=str)
def test_latent_attention_stays_within_the_plan(counting, options):
    # One dense layer and one with experts.
    setup = Setup("glm-4.7-flash", layers=2, micro_batch_tokens=8192, head_chunk_tokens=16, **options)

    with setup.open(counting) as workload:
        checked(sizes(setup, workload, [(4096, [2048, 2048])], slots=4))


def test_a_70b_base_in_nf4_streams_through_24_gb(counting):
    setup = Setup("llama3-70b", layers=5, lora=16, quantization="nf4", offload="base")

    with setup.open(counting) as workload:
        resident, training, _ = checked(sizes(setup, workload, one_sequence(setup))).values()

    # The other 75 layers add only their adapters, at up to 12 bytes a value.
    assert resident.used + training.used + 75 * 12 * 16 * 161_792 <= 0.9 * 24 * GIB
    assert 0 < resident.used - 2 * 2 * 128_256 * 8192 < 0.2 * GIB


@pytest.mark.parametrize("shape", ["qwen2.5-32b", "gemma2-2b"])
def test_a_quantized_base_stays_within_the_plan(counting, shape):
    # With so few tokens, the expanded matrices matter more than the activations.
    setup = Setup(shape, layers=3, lora=16, quantization="nf4", checkpointing=False, micro_batch_tokens=128)

    with setup.open(counting) as workload:
        checked(sizes(setup, workload, one_sequence(setup), slots=4))


@pytest.mark.parametrize("checkpointing", [True, False])
def test_per_layer_embeddings_and_shared_keys_stay_within_the_plan(counting, checkpointing):
    setup = Setup("gemma4-e2b", lora=16, checkpointing=checkpointing, micro_batch_tokens=2048, head_chunk_tokens=256)

    with setup.open(counting) as workload:
        checked(sizes(setup, workload, one_sequence(setup), slots=4))


def sweeps() -> Iterator[object]:
    # With small chunks of logits, the layers set the peak.
    common = {"layers": 1, "micro_batch_tokens": 4096, "head_chunk_tokens": 256}
    yield pytest.param(Setup("qwen3-0.6b", **common), id="qwen3-0.6b", marks=pytest.mark.slice)
    for shape in ("gemma2-2b", "gemma3-1b", "qwen3.5-0.8b", "deberta-v3-base"):
        yield pytest.param(Setup(shape, **common), id=shape)
    yield pytest.param(Setup("qwen3-0.6b", precision="float32", **common), id="qwen3-0.6b in float32")
    yield pytest.param(Setup("qwen3-0.6b", lora=16, checkpointing=False, **common), id="qwen3-0.6b with LoRA, all kept")


@pytest.mark.parametrize("setup", list(sweeps()))
def test_extreme_and_random_lengths_stay_within_the_plan(counting, setup):
    tokens, context = setup.micro_batch_tokens, setup.config["max_position_embeddings"]
    mixes = extreme_mixes(tokens, context) | {f"seed {n}": random_mix(n, tokens, min(tokens, context) // 2) for n in range(2)}

    with setup.open(counting) as workload:
        found = {label: sizes(setup, workload, mix) for label, mix in mixes.items()}

    checked({f"{label}, {name}": size for label, each in found.items() for name, size in each.items()})
