"""LoRA's dropout: each input of A is zeroed with a probability, and the others are divided by the probability of staying.

No mask is drawn from a generator. Each row and each column has a random odd key of 32 bits, and an input is zeroed if the
product of its two keys, modulo 2^32, is low (multiplicative hashing). So every pass and every device finds the same mask,
and a token's mask does not depend on its place in the batch. Dropout.java derives the tokens' keys.
"""

from typing import NamedTuple, Optional

import torch
from torch import Tensor


class Dropout(NamedTuple):
    """The mask of one matrix's input [R, M]. For a batch of g matrices, the keys are [g, R] and [g, 1, M]."""

    rows: Tensor  # [R]: keys, in int32 on the device
    columns: Tensor  # [M]
    rate: float  # in (0, 1)


def dropout_keys(numbers: Tensor, seed: int) -> Tensor:
    """A key for each of some int64 numbers. They and the seed must be below 2^32, so that nothing overflows."""
    x = numbers.bitwise_xor(seed)
    for _ in range(3):
        x = (x * 0x45D9F3B).bitwise_and(0xFFFFFFFF)
        x = x.bitwise_xor(x.bitwise_right_shift(16))
    return (x.bitwise_or(1) - 0x80000000).int()


def matrix_dropout(rows: Tensor, settings: Tensor, name: str, inputs: int) -> Dropout:
    """The dropout of a named matrix. settings [2], on the CPU: the rate, and a seed below 2^32."""
    seed = int(settings[1])
    for letter in name:
        seed = (seed + ord(letter)) * 0x45D9F3B % 0xFFFFFFFB
    columns = dropout_keys(torch.arange(inputs), seed).to(device=rows.device, non_blocking=True)
    return Dropout(rows, columns, float(settings[0]))


def is_dropped(dropout: Dropout) -> Tensor:
    """[R, M]: true for the inputs that are zeroed."""
    return dropout.rows.unsqueeze(-1) * dropout.columns < int(dropout.rate * 0x100000000) - 0x80000000


def masked(x: Tensor, dropout: Optional[Dropout]) -> Tensor:
    """x [..., M] with its dropped inputs zeroed. The others are scaled later, by rescaled(), where there are only r a row."""
    return x if dropout is None else x.masked_fill(is_dropped(dropout).view(x.size()), 0.0)


def rescaled(low: Tensor, dropout: Optional[Dropout]) -> Tensor:
    """Makes up for the dropped inputs in a product with A or B [..., r]."""
    return low if dropout is None else low * (1 / (1 - dropout.rate))
