#!/usr/bin/env python3
"""Decodes on the general path in bfloat16 on a simulated GPU, which fails on a tensor of the wrong device or dtype.

Prints a line of JSON: the synchronizations of a prefill, an append and a step, and the largest difference of the
entropies from float32 on the CPU. The model is GPT-2, with a sliding window in its second layer and a soft cap in its
third.
"""

import json
import sys
from collections.abc import Callable

import engine
import torch
from sim.device import ASKED, OnDevice, Simulated, install
from torch import Tensor

install()
from architectures import gpt2  # noqa: E402

sys.modules["architecture"] = gpt2
import api  # noqa: E402
import network_api  # noqa: E402

VOCABULARY, HIDDEN, LAYERS, ROWS, PROMPT = 64, 32, 3, 4, 9
SETTINGS = {
    "layers": [LAYERS],
    "eps": [1e-5],
    "activation": [2],
    "logit_scale": [1],
    "logit_cap": [5],
    "rope.sizes": [],
    "layer.attention.heads": [4] * LAYERS,
    "layer.attention.kv_heads": [4] * LAYERS,
    "layer.attention.head_size": [8] * LAYERS,
    "layer.attention.scale": [0.3] * LAYERS,
    "layer.attention.window": [0, 5, 0],
    "layer.attention.cap": [0, 0, 3],
}


def random_weights() -> dict[str, Tensor]:
    torch.manual_seed(0)
    square = [HIDDEN, HIDDEN]
    layer = {"ln_1": [HIDDEN], "attn.c_attn": [HIDDEN, 3 * HIDDEN], "attn.c_proj": square}
    layer |= {"ln_2": [HIDDEN], "mlp.c_fc": square, "mlp.c_proj": square}
    shapes = {"wte": [VOCABULARY, HIDDEN], "wpe": [PROMPT + 2, HIDDEN], "ln_f": [HIDDEN]}
    shapes |= {f"h.{i}.{name}": shape for i in range(LAYERS) for name, shape in layer.items()}
    weights = {f"transformer.{name}.weight": 0.2 * torch.randn(shape) + (len(shape) == 1) for name, shape in shapes.items()}
    return weights | {"lm_head.weight": weights["transformer.wte.weight"]}


def entropies(dtype: torch.dtype, to_device: Callable[[Tensor], Tensor]) -> Tensor:
    """Makes each call of a decoding session once, and returns the entropies [ROWS] of its step."""
    weights = {name: to_device(weight.to(dtype)) for name, weight in random_weights().items()}
    settings = {key: torch.tensor(values, dtype=torch.float64) for key, values in SETTINGS.items()}
    extras = {"dtype": to_device(torch.empty(0, dtype=dtype))}
    model = (network_api.decoding_model(weights, extras, settings, {}), to_device(torch.empty(0)))
    sampling = (to_device(torch.empty(0).long()), torch.tensor([VOCABULARY, -1.0, 0.0]), 1.0, False, False)
    out = torch.empty(4, ROWS)
    with torch.no_grad(), Simulated():
        prompts = network_api.prefill(torch.arange(ROWS * 16).view(ROWS, 16), torch.full([ROWS], PROMPT), *model)
        cache = api.empty_cache(prompts, ROWS, 32, False)
        api.seat(cache, prompts, torch.arange(ROWS).repeat(2, 1), PROMPT)
        cache = [api.grow(entry, 64) for entry in cache]
        api.move(cache, torch.tensor([[0, 1], [1, 0]]), PROMPT)
        appended = torch.stack([torch.arange(16), torch.full([16], PROMPT)])
        network_api.append(cache, appended, torch.tensor([[row, PROMPT, row, row + 1] for row in range(ROWS)]), *model)
        network_api.step(cache, *model, 32, engine.NO_RUNS, *sampling, engine.feed(VOCABULARY, ROWS, PROMPT + 1), out)
    return out[3]


def main() -> None:
    expected = entropies(torch.float32, lambda tensor: tensor)
    difference = entropies(torch.bfloat16, OnDevice) - expected
    print(json.dumps({"waits": ASKED.waits.total(), "difference": float(difference.abs().max())}))


if __name__ == "__main__":
    main()
