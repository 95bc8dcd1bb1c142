"""The matrix of a linear layer, and its products: W [N, M], with any LoRA update beside it."""

from typing import List, NamedTuple, Optional

import torch
import torch.nn.functional as F
from torch import Tensor

from cpu_kernels import has_kernels, kernel_product
from dropout import Dropout, masked, rescaled
from onednn import reordered, reordered_linear, reordered_linear_add
from products import as_matrix, with_contiguous_axis
from stored import Stored, block_rows, expand_into, read_rows, stored, upload


class Factors(NamedTuple):
    """The update B A. The adapters of fused projections are joined, and B includes LoRA's scale."""

    a: Tensor  # [r, M]
    b: Tensor  # [N, r]
    dropout: Optional[Dropout]  # of the input of A, in a training pass


class Matrix(NamedTuple):
    weight: Tensor  # W; or, if there are parts, an empty tensor of the dtype and device to compute in
    parts: List[Stored]  # W's rows, which the CPU kernels read as they are, and libtorch expands on each use
    lora: Optional[Factors]
    late_bias: bool  # see product()
    blockwise: bool  # multiply each block while it is in the CPU's cache, which pays for few rows
    kernels: bool  # the CPU kernels multiply, unseen by autograd
    scratch: Optional[Tensor]  # where expanded() writes; see with_scratch()


def plain(weight: Tensor) -> Matrix:
    """A matrix that libtorch multiplies, or a gradient."""
    parts: List[Stored] = []
    return Matrix(weight, parts, None, False, False, False, None)


def as_float32(w: Matrix) -> Matrix:
    """A bfloat16 matrix for products in float32."""
    lora = w.lora
    if lora is not None:
        lora = Factors(lora.a.float(), lora.b.float(), lora.dropout)
    return Matrix(w.weight.float(), w.parts, lora, False, w.blockwise, False, None)


def output_count(parts: List[Stored]) -> int:
    """N."""
    count = 0
    for part in parts:
        count += part.rows
    return count


def outputs(w: Matrix) -> int:
    """N, however W is held."""
    return output_count(w.parts) if len(w.parts) > 0 else w.weight.size(0)


def expanded(w: Matrix) -> Tensor:
    """W as one tensor, valid until the scratch is used again. Products with it have the same bits however W is held."""
    if len(w.parts) == 0:
        return w.weight
    first, scratch = w.parts[0], w.scratch
    if len(w.parts) == 1 and first.four_bit is None and (scratch is None or first.values.dtype == w.weight.dtype):
        return upload(first, w.weight).values.to(w.weight.dtype)
    rows = [part.rows for part in w.parts]
    size = [sum(rows), first.columns]
    out = w.weight.new_empty(size) if scratch is None else scratch.resize_(size)
    for i, own in enumerate(out.split(rows)):
        expand_into(own, upload(w.parts[i], out))
    return out


def with_expanded(w: Matrix) -> Matrix:
    """The matrix with its expanded() weight in place of its parts, so that several products share that."""
    parts: List[Stored] = []
    return Matrix(expanded(w), parts, w.lora, w.late_bias, False, False, None)


def linear(x: Tensor, w: Tensor, bias: Optional[Tensor]) -> Tensor:
    if w.is_mkldnn:
        return reordered_linear(x, w, bias)
    return F.linear(x, w, bias)


def linear_add(x: Tensor, w: Tensor, other: Tensor) -> Tensor:
    """x wᵀ + other, rounded once. It may overwrite other."""
    if w.is_mkldnn:
        return reordered_linear_add(x, w, other)
    return other.flatten(0, -2).addmm_(x.flatten(0, -2), w.t()).view(other.size())


def multiply_parts(out: Tensor, x: Tensor, parts: List[Stored], bias: Optional[Tensor]) -> Tensor:
    """Writes x Wᵀ + bias to out [R, N] with the CPU kernels, and returns that."""
    if len(parts) == 1:
        kernel_product(out, x, parts[0].values, parts[0].four_bit, bias, True, False)
        return out
    first = 0
    for part in parts:
        own = None if bias is None else bias.narrow(0, first, part.rows)
        kernel_product(out.narrow(1, first, part.rows), x, part.values, part.four_bit, own, True, False)
        first += part.rows
    return out


def kernel_linear(x: Tensor, w: Matrix, bias: Optional[Tensor]) -> Tensor:
    """product() with the CPU kernels. The result is no view, since autograd may record changes to it."""
    first, lora, is_matrix = w.parts[0], w.lora, x.dim() == 2
    out = x.new_empty(list(x.size()[:-1]) + [first.rows if len(w.parts) == 1 else output_count(w.parts)])
    rows, y = (x, out) if is_matrix and x.stride(1) == 1 else (with_contiguous_axis(as_matrix(x)), as_matrix(out))
    multiply_parts(y, rows, w.parts, bias)
    if lora is not None:
        low, dropout = rows.new_empty([rows.size(0), lora.a.size(0)]), lora.dropout
        kernel_product(low, rows if dropout is None else masked(rows, dropout), lora.a.t(), None, None, False, False)
        kernel_product(y, low if dropout is None else rescaled(low, dropout), lora.b.t(), None, None, False, True)
    return out


def blockwise_linear(x: Tensor, parts: List[Stored], update: Optional[Tensor]) -> Tensor:
    """x Wᵀ + update, rounded once."""
    wide = as_matrix(x).float()
    if has_kernels(wide):
        y = multiply_parts(wide.new_empty([wide.size(0), output_count(parts)]), wide, parts, None)
        return plus(y.view(list(x.size()[:-1]) + [y.size(1)]), update).type_as(x)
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
    if w.kernels:
        return kernel_linear(x, w, bias)
    lora = w.lora
    update: Optional[Tensor] = None
    if lora is not None:
        update = linear(rescaled(linear(masked(x, lora.dropout), lora.a, None), lora.dropout), lora.b, None)
    if w.blockwise:
        return plus(blockwise_linear(x, w.parts, update), bias)
    if not w.late_bias:
        return plus(linear(x, expanded(w), bias), update)
    return plus(linear(x, expanded(w), None) if update is None else linear_add(x, expanded(w), update), bias)


def summed_parts(parts: List[Stored]) -> List[Stored]:
    """Parts over whose rows the kernels sum as over those of the whole matrix: in blocks of 128. Codes are never joined."""
    if all([part.rows % 128 == 0 for part in parts[:-1]]) or any([part.four_bit is not None for part in parts]):
        return parts
    return [stored(torch.cat([part.values for part in parts]))]


def input_gradient(dy: Tensor, w: Matrix) -> Tensor:
    """dy W without the update: [R, N] -> [R, M]."""
    if not w.kernels:
        return dy @ expanded(w)
    dy = with_contiguous_axis(dy)
    dx, first = dy.new_empty([dy.size(0), w.parts[0].columns]), 0
    for part in summed_parts(w.parts):
        kernel_product(dx, dy.narrow(1, first, part.rows), part.values, part.four_bit, None, False, first > 0)
        first += part.rows
    return dx


def plus(y: Tensor, other: Optional[Tensor]) -> Tensor:
    return y if other is None else y.add_(other)
