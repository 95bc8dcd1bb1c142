"""Float32 products with weights that are held in float16, so that decoding reads half the bytes. Needs x86 with AVX2."""

import torch
import torch.nn.functional as F
from torch import Tensor


def suits_float16(w: Tensor) -> bool:
    """Whether a matrix is too large for a core's cache, and within float16's range.

    FBGEMM would clamp larger values, in w itself. A matrix of tiny values would lose digits to subnormal numbers.
    """
    if w.dtype != torch.float32 or w.numel() < 1 << 18:
        return False
    low, high = torch.aminmax(w)
    largest = float(torch.maximum(-low, high))
    return largest >= 2.0**-8 and largest <= 65504.0


def pack_float16(w: Tensor) -> torch.ScriptObject:
    """Rounds and packs float32 weights [N, M], which takes ten times as long as oneDNN's reordering."""
    packed: torch.ScriptObject = torch.ops.quantized.linear_prepack_fp16(w, None)
    return packed


def float16_linear(x: Tensor, w: torch.ScriptObject) -> Tensor:
    """x wᵀ in float32: [..., M] -> [..., N]. A row's bits do not depend on the other rows or on their number."""
    rows = x.reshape(-1, x.size(-1))
    count = rows.size(0)
    # The AVX2 kernels take six rows at a time, and add a remainder of one or two rows in another order.
    if count % 6 in [1, 2]:
        rows = F.pad(rows, [0, 0, 0, 3 - count % 6])
    y: Tensor = torch.ops.quantized.linear_dynamic_fp16(rows, w)
    return y[:count].view(list(x.size()[:-1]) + [y.size(1)])
