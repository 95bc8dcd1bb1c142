"""Experts that are stored in MXFP4 compute on a GPU as they do in transformers."""

import json

import pytest

from architectures.assertions import recomputed
from architectures.generate import TOLERANCE
from architectures.mxfp4 import dequantized, packed_tensors, published_copy
from gpu.comparison import GPU
from gpu.models import reference
from support.cli import from_jsonl

pytestmark = pytest.mark.real_gpu


def test_log_probabilities_are_those_of_the_dequantized_model(computing, tmp_path):
    source = reference("gpt-oss")
    folder = published_copy(source, tmp_path / "model", packed_tensors(source))
    [case] = recomputed(dequantized(folder), json.loads((source / "golden.json").read_text())["cases"][-1:])

    outcome = computing.execute(
        "logprobs", "--model", folder, "--gpu", GPU, "--precision", "float32", rows=[{"ids": case["ids"]}]
    )

    assert from_jsonl(outcome.on_gpu().out)[0]["logp"] == pytest.approx(case["logp"], abs=TOLERANCE)
