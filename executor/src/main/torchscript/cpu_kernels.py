"""The operators of the CPU kernels (docs/internals/cpu-kernels.md, which has their shapes).

They write to their first arguments, and autograd does not see them. without_cpu_kernels.py takes the place of this file
where the library is not loaded.
"""

from typing import Optional

import torch
from torch import Tensor

from stored import FourBit


def has_kernels(x: Tensor) -> bool:
    """Whether the kernels compute with activations of this device and dtype."""
    return x.dtype == torch.float32 and not x.is_cuda


def has_row_kernels(x: Tensor) -> bool:
    """has_kernels() for the arguments that may also be bfloat16: those of activations, scores, norms and rotations."""
    return (x.dtype == torch.float32 or x.dtype == torch.bfloat16) and not x.is_cuda


def or_empty(x: Optional[Tensor]) -> Tensor:
    return x if x is not None else torch.empty([0])


def kernel_product(
    out: Tensor, x: Tensor, weight: Tensor, four_bit: Optional[FourBit], bias: Optional[Tensor], transposed: bool, add: bool
) -> None:
    none = torch.empty([0])
    # The second codes of the first 16 bytes are 0 to 15.
    scales, levels = (none, none) if four_bit is None else (four_bit.scales, four_bit.levels[:16, 1:])
    torch.ops.waggle_cpu.product(out, x, weight, scales, levels, none if bias is None else bias, transposed, add)


def kernel_attention(
    out: Tensor, q: Tensor, k: Tensor, v: Tensor, table: Tensor, scale: float, window: int, cap: float, causal: bool,
    sinks: Optional[Tensor] = None,
) -> None:  # fmt: skip
    torch.ops.waggle_cpu.attention(out, q, k, v, table, or_empty(sinks), scale, window, cap, causal)


def kernel_attention_backward(
    dq: Tensor, dk: Tensor, dv: Tensor, dout: Tensor, q: Tensor, k: Tensor, v: Tensor, table: Tensor,
    scale: float, window: int, cap: float, causal: bool, sinks: Optional[Tensor] = None, dsinks: Optional[Tensor] = None,
) -> None:  # fmt: skip
    torch.ops.waggle_cpu.attention_backward(
        dq, dk, dv, or_empty(dsinks), dout, q, k, v, table, or_empty(sinks), scale, window, cap, causal
    )


def kernel_cached_attention(
    out: Tensor, pool: Tensor, q: Tensor, k: Tensor, v: Tensor, table: Tensor, scale: float, window: int, cap: float,
    sinks: Optional[Tensor] = None,
) -> None:  # fmt: skip
    torch.ops.waggle_cpu.cached_attention(out, pool, q, k, v, table, or_empty(sinks), scale, window, cap)


def kernel_norm(
    out: Tensor, x: Tensor, weight: Tensor, bias: Optional[Tensor], eps: float, offset: float, centered: bool
) -> None:
    torch.ops.waggle_cpu.norm(out, x, weight, or_empty(bias), eps, offset, centered)


def kernel_norm_backward(
    dx: Tensor, dweight: Optional[Tensor], dbias: Optional[Tensor], dout: Tensor, x: Tensor, weight: Tensor,
    eps: float, offset: float, centered: bool,
) -> None:  # fmt: skip
    torch.ops.waggle_cpu.norm_backward(dx, or_empty(dweight), or_empty(dbias), dout, x, weight, eps, offset, centered)


def kernel_rotary_angles(cos: Tensor, sin: Tensor, positions: Tensor, frequencies: Tensor, factor: float) -> None:
    torch.ops.waggle_cpu.rotary_angles(cos, sin, positions, frequencies, factor)


def kernel_rotate(out: Tensor, x: Tensor, cos: Tensor, sin: Tensor, back: bool) -> None:
    torch.ops.waggle_cpu.rotate(out, x, cos, sin, back)


def kernel_activate(out: Tensor, gate: Tensor, up: Optional[Tensor], function: int) -> None:
    torch.ops.waggle_cpu.activate(out, gate, or_empty(up), function)


def kernel_activate_backward(
    dgate: Tensor, dup: Optional[Tensor], dout: Tensor, gate: Tensor, up: Optional[Tensor], function: int
) -> None:
    torch.ops.waggle_cpu.activate_backward(dgate, or_empty(dup), dout, gate, or_empty(up), function)


def kernel_score(scores: Tensor, products: Tensor, targets: Tensor, scale: float, cap: float, temperature: float) -> None:
    torch.ops.waggle_cpu.score(scores, products, targets, scale, cap, temperature)


def kernel_score_backward(
    dproducts: Tensor, dscores: Tensor, scores: Tensor, products: Tensor, targets: Tensor,
    scale: float, cap: float, temperature: float,
) -> None:  # fmt: skip
    torch.ops.waggle_cpu.score_backward(dproducts, dscores, scores, products, targets, scale, cap, temperature)


def kernel_sample(
    out: Tensor, products: Tensor, bias: Optional[Tensor], uniforms: Tensor, too_short: Tensor, ends: Tensor,
    scale: float, cap: float, temperature: float, greedy: bool,
) -> None:  # fmt: skip
    torch.ops.waggle_cpu.sample(out, products, or_empty(bias), uniforms, too_short, ends, scale, cap, temperature, greedy)
