"""Training in bfloat16 uses FlashAttention, reproducibly unless the recipe says otherwise, and as precisely as transformers."""

import pytest

from architectures.catalog import WINDOW
from gpu.comparison import GPU, assert_consistent_in_bfloat16, on_gpu
from gpu.recipes import SUMS, rl
from support.cli import from_jsonl
from support.published import SMOLLM2

TEXTS = [
    "Natalia sold 48 clips in April, and half as many in May. Altogether she sold 48 + 24 = 72 clips.",
    "def mean(values):\n    return sum(values) / len(values)\n\nprint(mean([1, 2, 3]))\n",
    "Honey bees tell each other where flowers are by a dance, whose angle and length encode direction and distance.",
]


def unordered_operators(run):
    return {note.subject for note in run.outcome.counts.notes if note.kind == "nondeterministic"}


@pytest.mark.parametrize(
    "model", [pytest.param("llama", marks=pytest.mark.slice), "olmo2"], ids=["standard layers", "other layers"]
)
def test_by_default_no_product_is_in_float32_and_no_sum_is_unordered(computing, model):
    run = on_gpu(computing, rl(model=model, engine={"precision": "bfloat16"}))

    assert {call.flops32 for call in run.outcome.counts.of("forward_pass", "backward_pass").calls} == {0}
    assert unordered_operators(run) == set()


@pytest.mark.parametrize("model", ["mistral-window", "gemma3"])
def test_a_window_that_slides_out_of_a_shared_prompt_needs_no_product_in_float32(computing, model):
    task = SUMS | {"prompt": "~" * WINDOW + "{a}+{b}="}

    run = assert_consistent_in_bfloat16(computing, rl(model=model, task=task, phase={"steps": 1}))

    assert {call.flops32 for call in run.outcome.counts.of("forward_pass", "backward_pass").calls} == {0}
    assert unordered_operators(run) == set()


def test_without_the_key_deterministic_flash_attention_may_add_in_any_order(computing):
    run = on_gpu(computing, rl(engine={"precision": "bfloat16", "deterministic": False}))

    assert "_flash_attention_backward" in unordered_operators(run)


@pytest.mark.real_gpu
def test_a_published_model_in_bfloat16_is_closer_to_float32_than_in_transformers(computing):
    import torch
    from transformers import AutoModelForCausalLM

    computing.select(GPU)
    arguments = ["logprobs", "--model", SMOLLM2, "--precision", "bfloat16", "--gpu", GPU]
    rows = from_jsonl(computing.execute(*arguments, rows=[{"text": text} for text in TEXTS]).succeeded().out)

    def logp(dtype):
        model = AutoModelForCausalLM.from_pretrained(SMOLLM2, dtype=dtype).requires_grad_(False)
        ids = [torch.tensor(row["ids"]) for row in rows]
        return torch.cat([model(own[None]).logits[0, :-1].float().log_softmax(-1).gather(1, own[1:, None])[:, 0] for own in ids])

    exact = logp(torch.float32)
    ours = torch.tensor([value for row in rows for value in row["logp"]])
    errors = [float((values - exact).abs().mean()) for values in (ours, logp(torch.bfloat16))]
    print("Mean errors of Waggle and transformers:", errors)
    assert 0 < errors[0] < errors[1]
