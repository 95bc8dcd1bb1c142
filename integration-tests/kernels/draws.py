"""Seeded arguments. They are made from random integers by exact arithmetic, so they are the same on every machine."""

import random

import torch
from torch import Tensor

NAN = float("nan")
NONE = torch.empty(0)
FLOAT_TYPES = [torch.float32, torch.bfloat16, torch.float16]


class Draw(random.Random):
    """Activations have the values of the dtype `rounded`, in tensors of the dtype `stored`."""

    def __new__(cls, seed: int, *dtypes: torch.dtype):
        # Before Python 3.11, Random takes only a seed here.
        return super().__new__(cls, seed)

    def __init__(self, seed: int, rounded: torch.dtype = torch.float32, stored: torch.dtype = torch.float32):
        super().__init__(seed)
        self.rounded, self.stored = rounded, stored
        self.generator = torch.Generator().manual_seed(seed)
        self.placed: list[tuple[Tensor, Tensor]] = []

    def flag(self) -> bool:
        return self.random() < 0.5

    def size(self, most: int) -> int:
        """From 1 to `most`, and often at or next to a multiple of a vector, a strip or a block."""
        near = self.choice([4, 8, 16, 32, 64, 128]) * self.randint(1, 3) + self.choice([-1, 0, 0, 1])
        return near if near <= most and self.flag() else self.randint(1, self.choice([min(most, 9), most, most]))

    def matrix(self, rows: int, columns: int) -> tuple[int, int]:
        """Two sizes up to these, or sometimes enough rows that an elementwise operator uses several threads."""
        if self.random() < 0.75:
            return self.size(rows), self.size(columns)
        width = self.randint(columns // 2, columns)
        return self.randint(20_000, 50_000) // width, width

    def integers(self, end: int, *shape: int, dtype: torch.dtype = torch.int64) -> Tensor:
        return torch.randint(end, shape, generator=self.generator, dtype=dtype)

    def values(self, *shape: int, scale: float = 1.0) -> Tensor:
        """Uniform in [-scale, scale), and contiguous."""
        return (self.integers(1 << 24, *shape) - (1 << 23)).float() * (scale / (1 << 23))

    def floats(self, *shape: int, scale: float = 1.0, dtype: torch.dtype = torch.float32) -> Tensor:
        return self.place(self.values(*shape, scale=scale).to(dtype))

    def activations(self, *shape: int, scale: float = 1.0) -> Tensor:
        """For an argument that may be bfloat16."""
        return self.place(self.values(*shape, scale=scale).to(self.rounded).to(self.stored))

    def output(self, *shape: int, dtype: torch.dtype = torch.float32) -> Tensor:
        """NaN shows where an operator has not written."""
        return self.place(torch.full(shape, NAN, dtype=dtype))

    def in_place(self) -> bool:
        """For an operator whose input or output is always float32."""
        return self.flag() and self.rounded == torch.float32

    def place(self, values: Tensor) -> Tensor:
        """A copy that fills its allocation, as AddressSanitizer needs, or else is a slice of a larger tensor of NaN."""
        if self.flag():
            return values.clone(memory_format=torch.contiguous_format)
        before = [self.randint(0, 3) for _ in values.shape]
        sizes = [first + size + self.randint(0, 2) for first, size in zip(before, values.shape, strict=True)]
        whole = torch.full(sizes, NAN, dtype=values.dtype)
        view = whole[tuple(slice(first, first + size) for first, size in zip(before, values.shape, strict=True))]
        self.placed.append((whole, view))
        return view.copy_(values)

    def either_way(self, matrix: Tensor) -> Tensor:
        """A copy whose rows or whose columns are contiguous."""
        return self.place(matrix) if self.random() < 0.7 else self.place(matrix.t()).t()

    def spaced(self, values: Tensor) -> Tensor:
        """A copy, perhaps with a last stride of 2."""
        return torch.stack([values, values], -1)[..., 0] if self.flag() else values.clone()

    def assert_nothing_written_outside(self) -> None:
        for whole, view in self.placed:
            assert int(whole.isnan().sum()) - int(view.isnan().sum()) == whole.numel() - view.numel()


def same_bits(a: Tensor, b: Tensor) -> bool:
    return not a.isnan().any() and torch.equal(a.float().contiguous().view(torch.int32), b.float().contiguous().view(torch.int32))
