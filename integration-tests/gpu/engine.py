"""The engine's script as ordinary PyTorch, and models with random weights to try it with."""

from __future__ import annotations

import sys
from dataclasses import dataclass, replace
from pathlib import Path

import torch
from torch import Tensor

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[2] / "executor/src/main/torchscript"))
# There is no operator that records outside of Waggle.
import without_recording  # noqa: E402
from model import Numbers  # noqa: E402

sys.modules["recording"] = without_recording

# On a GPU, all slots of a step attend in one call.
NO_RUNS = torch.empty(2, 0, dtype=torch.int64)


@dataclass(frozen=True)
class Shape:
    """The numbers of a decoder."""

    layers: int
    hidden: int
    intermediate: int
    heads: int
    kv_heads: int
    head_size: int
    vocabulary: int
    biases: bool
    tied: bool
    window: int = 0


SHAPES = {
    "tiny": Shape(6, 64, 128, 4, 2, 16, 512, True, False),
    "tiny-window": Shape(6, 64, 128, 4, 2, 16, 512, True, False, window=7),
    "smollm2-135m": Shape(30, 576, 1536, 9, 3, 64, 49152, False, True),
    "qwen2.5-0.5b": Shape(24, 896, 4864, 14, 2, 64, 151936, True, True),
    "qwen2.5-7b": Shape(28, 3584, 18944, 28, 4, 128, 152064, True, False),
}


@dataclass(frozen=True)
class Model:
    """Weights in the order of ParameterLayout, and what api.py takes beside them."""

    shape: Shape
    weights: list[Tensor]
    frequencies: Tensor
    numbers: Tensor

    @staticmethod
    def random(shape: Shape, dtype: torch.dtype, device: str) -> Model:
        s = shape
        generator = torch.Generator(device).manual_seed(0)

        def matrix(*size: int) -> Tensor:
            return (torch.randn(*size, generator=generator, device=device) * size[-1] ** -0.5).to(dtype)

        def ones() -> Tensor:
            return torch.ones(s.hidden, dtype=dtype, device=device)

        rows = (s.heads + 2 * s.kv_heads) * s.head_size
        weights = [matrix(s.vocabulary, s.hidden) * 0.5]
        for _ in range(s.layers):
            weights += [ones(), matrix(rows, s.hidden), matrix(s.hidden, s.heads * s.head_size)]
            weights += [ones(), matrix(2 * s.intermediate, s.hidden), matrix(s.hidden, s.intermediate)]
            weights += [matrix(rows)] if s.biases else []
        weights += [ones()] + ([] if s.tied else [matrix(s.vocabulary, s.hidden)])
        numbers = Numbers(*[0] * len(Numbers._fields))._replace(
            layers=s.layers,
            heads=s.heads,
            kv_heads=s.kv_heads,
            head_size=s.head_size,
            head_chunk=8192,
            layer_weights=6 + int(s.biases),
            qkv_bias=6 if s.biases else 0,
            lm_head=1,
            embedding_scale=1.0,
            attention_scale=s.head_size**-0.5,
            residual_scale=1.0,
            logit_scale=1.0,
            rotary_scale=1.0,
        )
        by_layer = [s.window] * s.layers + [1] * s.layers
        frequencies = (1e5 ** -(torch.arange(0, s.head_size, 2) / s.head_size)).float().to(device)
        return Model(s, weights, frequencies, torch.tensor([*numbers, *by_layer], dtype=torch.float64))

    def to(self, device: str, dtype: torch.dtype) -> Model:
        weights = [x.to(device, dtype) for x in self.weights]
        return replace(self, weights=weights, frequencies=self.frequencies.to(device))

    def cache(self, rows: int, places: int) -> tuple[Tensor, Tensor]:
        """What a session on a GPU holds of so many slots: see step()."""
        s, w = self.shape, self.weights[0]
        cache = torch.zeros(s.layers, rows, places, 2, s.kv_heads, s.head_size, dtype=w.dtype, device=w.device)
        return cache, torch.zeros(rows, s.hidden, dtype=w.dtype, device=w.device)


def feed(vocabulary: int, rows: int, position: int) -> Tensor:
    """What step() is given for rows that all have a token to be fed: [5, rows]."""
    generator = torch.Generator().manual_seed(position)
    fed = torch.zeros(5, rows)
    fed[0] = torch.randint(0, vocabulary, (rows,), generator=generator)
    fed[1] = position
    fed[4] = torch.rand(rows, generator=generator)
    return fed


@dataclass(frozen=True)
class Batch:
    """Prompts of one length that completions of one length share, packed as PackedTokens does it."""

    plan: Tensor
    sizes: Tensor
    selected: Tensor  # [2, N]

    @staticmethod
    def of(vocabulary: int, groups: int, samples: int, prompt: int, completion: int) -> Batch:
        generator = torch.Generator().manual_seed(1)
        branches = groups * samples
        tokens = groups * prompt + branches * completion
        ids = torch.randint(0, vocabulary, (tokens,), generator=generator)
        behind = torch.arange(prompt, prompt + completion).repeat(branches)
        positions = torch.cat([torch.arange(prompt).repeat(groups), behind])
        place = torch.arange(tokens)
        parents = torch.arange(groups).repeat_interleave(samples)
        plan = torch.cat([ids, positions, place, place, parents, torch.full((branches,), prompt)])
        first = torch.arange(prompt - 1, groups * prompt, prompt).repeat_interleave(samples)
        predictors = torch.cat([first, torch.arange(groups * prompt, tokens)])
        targets = torch.randint(0, vocabulary, predictors.shape, generator=generator)
        return Batch(plan, torch.tensor([tokens, groups, prompt, branches, completion]), torch.stack([predictors, targets]))

    def dscores(self) -> Tensor:
        """Derivatives of a loss: half of the tokens up, half down, with a little entropy bonus."""
        count = self.selected.size(1)
        return torch.stack([(torch.arange(count) % 2 * 2 - 1) / count, torch.full((count,), 0.01 / count)])
