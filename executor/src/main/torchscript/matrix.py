"""The matrix of a linear layer, and its products: W [N, M], with any LoRA update beside it (decision 0028)."""

from typing import List, NamedTuple, Optional

import torch
import torch.nn.functional as F
from torch import Tensor

from fbgemm import float16_linear
from onednn import reordered, reordered_linear, reordered_linear_add
from stored import Stored, block_rows, expand_into, read_rows, upload


class Factors(NamedTuple):
    """The update B A. The adapters of fused projections are joined, and B includes LoRA's scale."""

    a: Tensor  # [r, M]
    b: Tensor  # [N, r]


class Matrix(NamedTuple):
    weight: Tensor  # W; or, if there are parts, an empty tensor of the dtype and device to compute in
    parts: List[Stored]  # W's rows, which each use expands
    lora: Optional[Factors]
    late_bias: bool  # see product()
    blockwise: bool  # multiply each block while it is in the CPU's cache, which pays for few rows
    half: Optional[torch.ScriptObject]  # W in float16, for product() alone; the weight is then [0, M]
    scratch: Optional[Tensor]  # where expanded() writes; see with_scratch()


def plain(weight: Tensor) -> Matrix:
    parts: List[Stored] = []
    return Matrix(weight, parts, None, False, False, None, None)


def uploaded(w: Matrix) -> Matrix:
    """Moves an offloaded matrix to the device, so that several products share one transfer."""
    return Matrix(w.weight, [upload(part, w.weight) for part in w.parts], w.lora, w.late_bias, w.blockwise, w.half, w.scratch)


def as_float32(w: Matrix) -> Matrix:
    lora = w.lora
    if lora is not None:
        lora = Factors(lora.a.float(), lora.b.float())
    scratch = w.scratch if w.weight.dtype == torch.float32 else None
    return Matrix(w.weight.float(), w.parts, lora, False, w.blockwise, w.half, scratch)


def expanded(w: Matrix) -> Tensor:
    """W as one tensor, valid until the scratch is used again. Products with it have the same bits however W is held."""
    if len(w.parts) == 0:
        return w.weight
    first, scratch = w.parts[0], w.scratch
    if len(w.parts) == 1 and first.nf4 is None and (scratch is None or first.values.dtype == w.weight.dtype):
        return upload(first, w.weight).values.to(w.weight.dtype)
    rows = [part.rows for part in w.parts]
    size = [sum(rows), first.columns]
    out = w.weight.new_empty(size) if scratch is None else scratch.resize_(size)
    for i, own in enumerate(out.split(rows)):
        expand_into(own, upload(w.parts[i], out))
    return out


def linear(x: Tensor, w: Tensor, bias: Optional[Tensor]) -> Tensor:
    if w.is_mkldnn:
        return reordered_linear(x, w, bias)
    return F.linear(x, w, bias)


def linear_add(x: Tensor, w: Tensor, other: Tensor) -> Tensor:
    """x wᵀ + other, rounded once. It may overwrite other."""
    if w.is_mkldnn:
        return reordered_linear_add(x, w, other)
    return other.flatten(0, -2).addmm_(x.flatten(0, -2), w.t()).view(other.size())


def blockwise_linear(x: Tensor, parts: List[Stored], update: Optional[Tensor]) -> Tensor:
    """x Wᵀ + update, rounded once."""
    outputs: List[Tensor] = []
    done = 0
    for part in parts:
        step = block_rows(part)
        for first in range(0, part.rows, step):
            # With AVX2, a product with a plain matrix would make a row's bits depend on the number of rows.
            block = reordered(read_rows(part, first, step).type_as(x))
            if update is None:
                outputs.append(reordered_linear(x, block, None))
            else:
                outputs.append(reordered_linear_add(x, block, update.narrow(-1, done, block.size(0)).contiguous()))
            done += block.size(0)
    return torch.cat(outputs, -1)


def product(x: Tensor, w: Matrix, bias: Optional[Tensor]) -> Tensor:
    """x Wᵀ + (x Aᵀ) Bᵀ + bias: [..., M] -> [..., N].

    A small update vanishes if it is added to a bfloat16 number. So it enters the float32 accumulator of x Wᵀ, and the bias
    comes later. A reference policy sets late_bias too, and so has the same bits as a policy whose B is 0.
    """
    lora = w.lora
    update = linear(linear(x, lora.a, None), lora.b, None) if lora is not None else None
    half = w.half
    if half is not None:
        return plus(plus(float16_linear(x, half), bias), update)
    if w.blockwise:
        return plus(blockwise_linear(x, w.parts, update), bias)
    if not w.late_bias:
        return plus(linear(x, expanded(w), bias), update)
    return plus(linear(x, expanded(w), None) if update is None else linear_add(x, expanded(w), update), bias)


def plus(y: Tensor, other: Optional[Tensor]) -> Tensor:
    return y if other is None else y.add_(other)
