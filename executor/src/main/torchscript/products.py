"""Products of two tensors, and sums, which on the CPU kernels round alike on every instruction set."""

import torch
from torch import Tensor

from cpu_kernels import has_kernels, kernel_product


def as_matrix(x: Tensor) -> Tensor:
    """[..., N] -> [R, N]. A decoding step would spend as long on needless views as on its attention."""
    return x if x.dim() == 2 else x.reshape(-1, x.size(-1))


def with_contiguous_axis(x: Tensor) -> Tensor:
    """A matrix as the kernels' products take it. Autograd may return a broadcast one."""
    return x if x.stride(1) == 1 or x.stride(0) == 1 else x.contiguous()


def with_contiguous_rows(x: Tensor) -> Tensor:
    """A tensor as all other kernels take it."""
    return x if x.stride(-1) == 1 else x.contiguous()


def matmul(a: Tensor, b: Tensor) -> Tensor:
    """a [R, M] times b [M, N]. Autograd must not need it."""
    if not has_kernels(a):
        return a @ b
    out = a.new_empty([a.size(0), b.size(1)])
    kernel_product(out, with_contiguous_axis(a), with_contiguous_axis(b), None, None, False, False)
    return out


def add_matmul(total: Tensor, a: Tensor, b: Tensor) -> Tensor:
    """Adds matmul(a, b) to a total with contiguous rows, and returns that."""
    if not has_kernels(a):
        return total.addmm_(a, b)
    kernel_product(total, with_contiguous_axis(a), with_contiguous_axis(b), None, None, False, True)
    return total


def add_column_sums(total: Tensor, x: Tensor) -> None:
    """Adds all rows of x [R, N] to a float32 total [N]."""
    if has_kernels(x):
        add_matmul(total.unsqueeze(0), x.new_ones([1, x.size(0)]), x)
    else:
        total.add_(x.sum(0, dtype=torch.float32))


def add_scaled(total: Tensor, y: Tensor, factor: float) -> None:
    """Adds factor y, and may overwrite y. libtorch's own sum rounds once on some CPUs, and twice on others."""
    if has_kernels(y):
        total.add_(y.mul_(factor))
    else:
        total.add_(y, alpha=factor)
