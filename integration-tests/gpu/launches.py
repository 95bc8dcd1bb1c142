#!/usr/bin/env python3
"""Counts what a decode step asks of a GPU, without one: kernels, and waits of the processor.

Prints a line of JSON: kernels, waits, and kernels_per_layer, what one more layer adds. Fails if a step cannot be
captured as a CUDA graph, with any kind of sampling or with QLoRA.
"""

import argparse
import json
from dataclasses import replace

import torch

import engine
from sim.device import ASKED, OnDevice, Simulated, install

install()
import api  # noqa: E402

# Tokens that min-tokens forbids, filters as in Sampling, and whether it is greedy.
PLAIN = (0, None, False)
SAMPLINGS = (PLAIN, (2, [5.0, 0.1, 0.1], False), (0, None, True))


def capture(on: bool) -> int:
    ASKED.capturing = on
    return 0


api.begin_recording = lambda cache: capture(True)
api.end_recording = lambda number: capture(False)
api.replay = lambda number: None


def on_device(tensors: list[torch.Tensor]) -> list[torch.Tensor]:
    return [OnDevice(x) for x in tensors]


def quantize_and_adapt(weights: list[torch.Tensor], extras: dict[str, torch.Tensor]) -> None:
    """Replaces the layers' matrices by zeros in NF4, with an adapter; see operands.py."""
    extras |= {"lora": torch.ones(1), "levels": OnDevice(torch.zeros(256, 2))}
    for i, w in enumerate(weights):
        if w.dim() == 2 and w.shape != weights[0].shape:
            blocks, (rows, columns) = w.numel() // 64, w.shape
            extras[f"{i}.0"], extras[f"{i}.0.scales"] = on_device([torch.zeros(blocks, 32).byte(), torch.ones(blocks, 1)])
            extras[f"{i}.0.size"] = torch.tensor(w.shape)
            extras[f"{i}.a"], extras[f"{i}.b"] = on_device([torch.zeros(2, columns).bfloat16(), torch.zeros(rows, 2).bfloat16()])
            weights[i] = extras["dtype"]


def step(shape: engine.Shape, rows: int, sampling: tuple = PLAIN, captured: bool = False, qlora: bool = False) -> tuple[int, int]:
    """Kernels and waits of a step of so many rows, in bfloat16."""
    model = engine.Model.random(shape, torch.bfloat16, "cpu")
    cache, last = model.cache(rows, 64)
    out = torch.empty(4, rows)
    forbidden, limits, greedy = sampling
    ends = OnDevice(torch.arange(forbidden))
    filters = torch.tensor(limits or [float(shape.vocabulary), -1.0, 0.0])
    extras = {"dtype": OnDevice(torch.empty(0, dtype=torch.bfloat16))}
    weights = on_device(model.weights)
    if qlora:
        quantize_and_adapt(weights, extras)
    decoder = api.decoding_model(weights, extras, OnDevice(model.frequencies), model.numbers, {}, 1e-5)
    fed = engine.feed(shape.vocabulary, rows, 5)
    recorded = OnDevice(torch.cat([fed, out]) if captured else torch.empty(0, rows))
    ASKED.clear()
    with torch.no_grad(), Simulated():
        api.step(
            OnDevice(cache), OnDevice(last), decoder,
            True, 32, engine.NO_RUNS, False, ends, filters, 1.0, greedy, limits is not None, fed, out, recorded,
        )  # fmt: skip
    return ASKED.kernels.total(), ASKED.waits.total()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--layers", type=int, default=4)
    parser.add_argument("--rows", type=int, default=64, help="sequences decoded at once")
    parser.add_argument("--vocabulary", type=int, default=151936)
    parser.add_argument("--each", action="store_true", help="also says which operators, and what is waited for")
    given = parser.parse_args()
    shape = replace(engine.SHAPES["tiny"], layers=given.layers, vocabulary=given.vocabulary)
    for sampling in SAMPLINGS:
        step(shape, given.rows, sampling, captured=True)
    step(shape, given.rows, captured=True, qlora=True)
    more = step(replace(shape, layers=given.layers + 1), given.rows)
    kernels, waits = step(shape, given.rows)
    said = {"kernels": kernels, "waits": waits, "kernels_per_layer": more[0] - kernels}
    print(json.dumps(said | ({"each": dict(ASKED.kernels.most_common()), "for": dict(ASKED.waits)} if given.each else {})))


if __name__ == "__main__":
    main()
