"""Takes the place of cpu_kernels.py where the library is not loaded. No kernel is called, since both checks fail."""

from typing import Optional

from torch import Tensor

from stored import FourBit


def has_kernels(x: Tensor) -> bool:
    return False


def has_row_kernels(x: Tensor) -> bool:
    return False


def kernel_product(
    out: Tensor, x: Tensor, weight: Tensor, four_bit: Optional[FourBit], bias: Optional[Tensor], transposed: bool, add: bool
) -> None:
    pass


def kernel_attention(
    out: Tensor, q: Tensor, k: Tensor, v: Tensor, table: Tensor, scale: float, window: int, cap: float, causal: bool,
    sinks: Optional[Tensor] = None,
) -> None:  # fmt: skip
    pass


def kernel_attention_backward(
    dq: Tensor, dk: Tensor, dv: Tensor, dout: Tensor, q: Tensor, k: Tensor, v: Tensor, table: Tensor,
    scale: float, window: int, cap: float, causal: bool, sinks: Optional[Tensor] = None, dsinks: Optional[Tensor] = None,
) -> None:  # fmt: skip
    pass


def kernel_cached_attention(
    out: Tensor, pool: Tensor, q: Tensor, k: Tensor, v: Tensor, table: Tensor, scale: float, window: int, cap: float,
    sinks: Optional[Tensor] = None,
) -> None:  # fmt: skip
    pass


def kernel_norm(
    out: Tensor, x: Tensor, weight: Tensor, bias: Optional[Tensor], eps: float, offset: float, centered: bool
) -> None:
    pass


def kernel_norm_backward(
    dx: Tensor, dweight: Optional[Tensor], dbias: Optional[Tensor], dout: Tensor, x: Tensor, weight: Tensor,
    eps: float, offset: float, centered: bool,
) -> None:  # fmt: skip
    pass


def kernel_rotary_angles(cos: Tensor, sin: Tensor, positions: Tensor, frequencies: Tensor, factor: float) -> None:
    pass


def kernel_rotate(out: Tensor, x: Tensor, cos: Tensor, sin: Tensor, back: bool) -> None:
    pass


def kernel_activate(out: Tensor, gate: Tensor, up: Optional[Tensor], function: int) -> None:
    pass


def kernel_activate_backward(
    dgate: Tensor, dup: Optional[Tensor], dout: Tensor, gate: Tensor, up: Optional[Tensor], function: int
) -> None:
    pass


def kernel_score(scores: Tensor, products: Tensor, targets: Tensor, scale: float, cap: float, temperature: float) -> None:
    pass


def kernel_score_backward(
    dproducts: Tensor, dscores: Tensor, scores: Tensor, products: Tensor, targets: Tensor,
    scale: float, cap: float, temperature: float,
) -> None:  # fmt: skip
    pass


def kernel_sample(
    out: Tensor, products: Tensor, bias: Optional[Tensor], uniforms: Tensor, too_short: Tensor, ends: Tensor,
    scale: float, cap: float, temperature: float, greedy: bool,
) -> None:  # fmt: skip
    pass
