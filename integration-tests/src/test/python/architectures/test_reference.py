"""Every reference folder gives transformers' outputs, gradients and greedy continuation."""

from contextlib import closing

import numpy as np
import pytest
import torch

from architectures.assertions import assert_same_gradients, assert_same_outputs, recomputed
from architectures.catalog import DECODERS, MODELS
from architectures.engine import Engine
from architectures.generate import TOLERANCE, load
from support.cli import from_jsonl
from support.slices import sliced


@pytest.mark.parametrize("name", sliced(MODELS, "qwen3-yarn", "gemma3", "bert"))
def test_outputs_agree(waggle, folder, golden):
    assert_same_outputs(waggle, folder, golden["cases"])


@pytest.mark.parametrize("name", sliced(MODELS, "qwen3-yarn", "gemma3", "bert"))
def test_gradients_agree(waggle, folder, golden):
    assert_same_gradients(waggle, folder, golden["cases"][-1], folder / "golden-gradients.tensors")


@pytest.mark.parametrize("name", sliced(DECODERS, "qwen3-yarn", "gemma3"))
def test_batched_greedy_decoding_agrees(waggle, folder, golden):
    expected = golden["greedy"]["completion"]
    prompts = [golden["greedy"]["prompt"], *(case["ids"] for case in golden["cases"][::3])]
    with closing(Engine(waggle, folder)) as engine:
        decoded = engine.greedy(prompts, len(expected))

    assert [token for token, _ in decoded[0]] == expected
    rows = [{"ids": prompt + [token for token, _ in steps]} for prompt, steps in zip(prompts, decoded, strict=True)]
    for steps, scored in zip(decoded, from_jsonl(waggle("logprobs", "--model", folder, rows=rows)), strict=True):
        assert [logp for _, logp in steps] == pytest.approx(scored["logp"][-len(steps) :], abs=TOLERANCE)


@pytest.mark.parametrize("name", DECODERS)
def test_bfloat16_is_as_accurate_as_in_transformers(waggle, name, folder, golden):
    case = golden["cases"][-1]
    [ours] = from_jsonl(waggle("logprobs", "--model", folder, "--precision", "bfloat16", rows=[{"ids": case["ids"]}]))
    [theirs] = recomputed(load(name, folder, torch.bfloat16), [case])

    # The median, because rounding may route a few tokens to other experts.
    our_error, their_error = (np.median(np.abs(np.subtract(row["logp"], case["logp"]))) for row in (ours, theirs))
    assert TOLERANCE < our_error < 2 * their_error
