#!/usr/bin/env python3
"""Checks and times the engine's script on a GPU with the PyTorch that is there, from 2.7 on; no Java.

check   scores, gradient and drawn tokens beside those of the CPU in float32, and twice: are the bytes the same
decode  milliseconds of a step: as it is, as a CUDA graph, and as one with flash attention, and whether that draws the same
train   milliseconds of a forward and a backward pass
"""

import argparse
import time
from collections.abc import Callable
from typing import Any

import torch
from torch import Tensor
from torch.jit._script import script  # PyTorch 2.16 no longer exports it from torch.jit

# The compiler needs the class that fbgemm.py's annotations stand for. In Java, ScriptLinker substitutes it.
torch.ScriptObject = torch.classes.quantized.LinearPackedParamsBase

import engine  # before the script's own files
import api
import decoding
from attention import unpack_runs
from sampling import Sampling

STEP = script(api.step)
FORWARD = script(api.forward_pass)
BACKWARD = script(api.backward_pass)
NEXT_TOKENS = script(decoding.next_tokens)


def wait(device: str) -> None:
    if device != "cpu":
        torch.cuda.synchronize()


def milliseconds(call: Callable[[], Any], device: str, rounds: int = 10) -> float:
    """The median, behind three rounds that aren't counted."""
    times = []
    for _ in range(rounds + 3):
        wait(device)
        start = time.perf_counter()
        call()
        wait(device)
        times.append(time.perf_counter() - start)
    return 1e3 * sorted(times[3:])[rounds // 2]


def decoder(model: engine.Model) -> Any:
    return api.decoding_model(model.weights, {}, model.frequencies, model.numbers, {}, 1e-5)


def drawn(model: engine.Model, cache: Tensor, last: Tensor, position: int) -> Tensor:
    """One step as Java asks for it; [4, rows]."""
    rows, device = last.size(0), last.device
    out = torch.empty(4, rows)
    none = torch.empty(0, dtype=torch.int64, device=device)
    filters = torch.tensor([float(model.shape.vocabulary), -1.0, 0.0])
    fed = engine.feed(model.shape.vocabulary, rows, position)
    used = 32 * (position // 32 + 1)
    named = (cache, last, decoder(model))
    STEP(*named, True, used, engine.NO_RUNS, False, none, filters, 1.0, False, False, fed, out, none)
    return out


def gradient(model: engine.Model, batch: engine.Batch, sums: list[Tensor]) -> Tensor:
    """Adds the gradient to the sums; returns the log-probabilities and entropies [2, N]."""
    reals = torch.tensor([1e-5, 1.0], dtype=torch.float64)
    given = (batch.plan, batch.sizes, batch.selected)
    out = torch.empty(3, batch.selected.size(1))
    with torch.enable_grad():
        saved = FORWARD(*given, model.weights, {}, model.frequencies, model.numbers, reals, out)
        BACKWARD(saved, *given, batch.dscores(), model.weights, {}, sums, model.frequencies, model.numbers, reals)
    return out[:2]


def numbers(model: engine.Model, batch: engine.Batch) -> tuple[Tensor, Tensor, Tensor]:
    """Scores, gradient and what a step draws."""
    sums = [torch.zeros(x.shape, device=x.device) for x in model.weights]
    scores = gradient(model, batch, sums)
    tokens = drawn(model, *model.cache(8, 32), 0)
    return scores, torch.cat([x.flatten() for x in sums]).cpu(), tokens


def far(expected: Tensor, actual: Tensor) -> float:
    return float((expected.double() - actual.double()).norm() / expected.double().norm())


def check(device: str) -> None:
    truth = engine.Model.random(engine.SHAPES["tiny"], torch.float32, "cpu")
    batch = engine.Batch.of(truth.shape.vocabulary, 3, 4, 24, 16)
    expected = numbers(truth, batch)
    for dtype in (torch.float32, torch.bfloat16):
        model = truth.to(device, dtype)
        one, two = numbers(model, batch), numbers(model, batch)
        same = [torch.equal(a, b) for a, b in zip(one, two, strict=True)]
        print(
            f"check {device} {dtype}: scores off by {far(expected[0], one[0]):.1e}, gradient by {far(expected[1], one[1]):.1e}; "
            f"{int((expected[2][0] == one[2][0]).sum())} of 8 tokens as on the CPU; twice the same: scores, gradient, tokens {same}"
        )


def graph(call: Callable[[], Any]) -> Callable[[], None]:
    """What a call launches, launched at once."""
    side = torch.cuda.Stream()
    side.wait_stream(torch.cuda.current_stream())
    with torch.cuda.stream(side):
        for _ in range(3):
            call()
    torch.cuda.current_stream().wait_stream(side)
    made = torch.cuda.CUDAGraph()
    with torch.cuda.graph(made):
        call()
    return made.replay


def decode(name: str, rows: int, places: int, device: str) -> None:
    model = engine.Model.random(engine.SHAPES[name], torch.bfloat16, device)
    cache, last = model.cache(rows, places)
    position = places // 2
    spent = milliseconds(lambda: drawn(model, cache, last, position), device)
    text = f"decode {name}, {rows} rows, {position} of {places} places: {spent:.2f} ms, {1e3 * rows / spent:,.0f} tokens/s"
    if device != "cpu":
        named = decoder(model)
        none = torch.empty(0, dtype=torch.int64, device=device)
        how = Sampling(none, torch.tensor([float(model.shape.vocabulary), -1.0, 0.0]), 1.0, False, False)
        fed = engine.feed(model.shape.vocabulary, rows, position).to(device)
        outcomes = []
        for flash in (False, True):

            def step(flash: bool = flash) -> Tensor:
                return NEXT_TOKENS(fed, cache, last, True, places, unpack_runs(engine.NO_RUNS), flash, named, how)

            outcomes.append(step())
            spent = milliseconds(graph(step), device)
            text += f"; as a graph{' with flash attention' if flash else ''} {spent:.2f} ms, {1e3 * rows / spent:,.0f} tokens/s"
        apart = (outcomes[0][3] - outcomes[1][3]).abs().max()
        text += f", entropies off by {float(apart):.1e} nats"
    print(text, flush=True)


def train(name: str, rows: int, device: str) -> None:
    model = engine.Model.random(engine.SHAPES[name], torch.bfloat16, device)
    sums = [torch.zeros(x.shape, device=device) for x in model.weights]
    batch = engine.Batch.of(model.shape.vocabulary, max(1, rows // 8), 8, 46, 31)
    tokens = int(batch.sizes[0])
    spent = milliseconds(lambda: gradient(model, batch, sums), device, 3)
    print(f"train {name}, {tokens:,} tokens: {spent:.1f} ms, {1e3 * tokens / spent:,.0f} tokens/s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", nargs="*", default=["check", "decode", "train"])
    parser.add_argument("--model", default="smollm2-135m,qwen2.5-0.5b", help="among " + ", ".join(engine.SHAPES))
    parser.add_argument("--rows", default="64,256,1024", help="sequences at once")
    parser.add_argument("--places", type=int, default=512, help="tokens that a sequence has room for")
    parser.add_argument("--device", default="cuda")
    given = parser.parse_args()
    torch._C._set_graph_executor_optimize(False)  # as Java has it
    if "check" in given.what:
        check(given.device)
    with torch.no_grad():
        for name in given.model.split(","):
            for rows in map(int, given.rows.split(",")):
                if "decode" in given.what:
                    decode(name, rows, given.places, given.device)
                if "train" in given.what:
                    train(name, rows, given.device)


if __name__ == "__main__":
    main()
