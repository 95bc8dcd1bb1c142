"""Arithmetic of layers that needs no weights: normalizing, scaling and rotating."""

from typing import Tuple

import torch
from torch import Tensor

from cpu_kernels import has_kernels, has_row_kernels, kernel_rotary_angles, kernel_rotate


def temporary_values() -> int:
    """The size of the pieces that a large temporary tensor is cut into. GpuMemory.java has the same number."""
    return 1 << 25


def normalized(x: Tensor, eps: float) -> Tuple[Tensor, Tensor]:
    """x / rms(x) in float32, and 1 / rms(x) [..., 1], where rms(x) = sqrt(mean(x²) + eps)."""
    size = x.size(-1)
    if x.is_cuda:
        # This writes no squares of x, but on CPUs it is the slower reduction.
        norm = torch.ops.aten.linalg_vector_norm(x, 2, [-1], True, dtype=torch.float32)
        scale = torch.add(torch.tensor(eps), norm * norm, alpha=1 / size).rsqrt()
        return x * scale, scale
    y = x.float()
    scale = (y * y).sum(-1, keepdim=True).div_(size).add_(eps).rsqrt()
    return y * scale, scale


def norm_rows(x: Tensor) -> Tensor:
    """[..., N] as the three axes that the kernels' norms take, with contiguous rows: a view, if x is contiguous."""
    rows = x if x.dim() == 3 else x.reshape(-1, 1, x.size(-1))
    return rows if rows.stride(2) == 1 else rows.contiguous()


def scaled(x: Tensor, factor: float) -> Tensor:
    """factor x; a factor of 1 costs nothing."""
    return x if factor == 1.0 else x * factor


def soft_cap(x: Tensor, cap: float) -> Tensor:
    """cap tanh(x / cap), which stays within ±cap (arXiv:2408.00118); x itself if cap is 0."""
    return torch.tanh(x / cap) * cap if cap > 0 else x


def rotary_angles(positions: Tensor, frequencies: Tensor, factor: float) -> Tuple[Tensor, Tensor]:
    """Cosine and sine [..., 1, 2 n] for positions [...] and frequencies [n], times the attention factor of YaRN or LongRoPE.

    The first half of the sine is negated.
    """
    if has_kernels(frequencies):
        size = 2 * frequencies.size(0)
        tables = frequencies.new_empty([2, positions.numel(), size])
        kernel_rotary_angles(tables[0], tables[1], positions.flatten(), frequencies, factor)
        shape = list(positions.size()) + [1, size]
        return tables[0].view(shape), tables[1].view(shape)
    angles = (positions.float().unsqueeze(-1) * frequencies).unsqueeze(-2)
    sin = scaled(torch.sin(angles), factor)
    cos = scaled(torch.cos(angles), factor)
    return torch.cat([cos, cos], -1), torch.cat([-sin, sin], -1)


def rotate(x: Tensor, cos: Tensor, sin: Tensor) -> Tensor:
    """Rotary position embedding (RoPE, arXiv:2104.09864) of the first 2 n features of heads [..., D]; the rest is unchanged.

    Features i and i + n are a pair (a, b), which becomes (a cos - b sin, b cos + a sin).
    """
    size = cos.size(-1)
    partial = size < x.size(-1)
    y = (x[..., :size] if partial else x).float()
    crossed = torch.roll(y, [size // 2], [-1])
    # addcmul rounds once on some CPUs, and twice on others.
    rotated = (y * cos + crossed * sin if has_kernels(y) else torch.addcmul(y * cos, crossed, sin)).type_as(x)
    return torch.cat([rotated, x[..., size:]], -1) if partial else rotated


def write_rotation(out: Tensor, x: Tensor, cos: Tensor, sin: Tensor, back: bool) -> None:
    """Writes rotate() of x [T, heads, D], or the rotation back, to out in any dtype. Autograd cannot follow it.

    Only on the CPU kernels may out be x.
    """
    if has_row_kernels(x) and has_kernels(out):
        kernel_rotate(out, x, cos.squeeze(1), sin.squeeze(1), back)
        return
    size = cos.size(-1)
    if size < x.size(-1):
        out[..., size:].copy_(x[..., size:])
    y = x[..., :size]
    straight, halves, sines, targets = (y * cos).chunk(2, -1), y.chunk(2, -1), sin.chunk(2, -1), out[..., :size].chunk(2, -1)
    for half in range(2):
        torch.addcmul(straight[half], halves[1 - half], sines[half], value=-1 if back else 1, out=targets[half])


def rotation_matrices(cos: Tensor, sin: Tensor) -> Tensor:
    """The tables of rotary_angles() for T tokens as a matrix for each pair of features: [T, 1, 2 inputs, 2 outputs, n]."""
    same, minus_and_plus = cos.chunk(2, -1)[0], sin.chunk(2, -1)
    return torch.cat([same, minus_and_plus[1], minus_and_plus[0], same], -1).view(cos.size(0), 1, 2, 2, -1)


def write_matrix_rotation(out: Tensor, x: Tensor, matrices: Tensor) -> None:
    """write_rotation() for decoding: it launches a kernel less but moves more bytes, and out may be x."""
    size = 2 * matrices.size(-1)
    if size < x.size(-1) and out is not x:
        out[..., size:].copy_(x[..., size:])
    terms = torch.unflatten(x[..., :size], 2, [2, 1, -1]) * matrices
    torch.add(terms[:, :, 0], terms[:, :, 1], out=torch.unflatten(out[..., :size], 2, [2, -1]))


def repeat_heads(x: Tensor, times: int) -> Tensor:
    """Each key/value head once for every query head of its group: [B, K, T, D] -> [B, K * times, T, D]."""
    if times == 1:
        return x
    # A lone head would otherwise stay a view with a stride of 0. Given such keys, libtorch 2.7.1's attention on a GPU applies
    # the wrong row of the mask to the last of 32 n + 1 queries (PyTorch issue 191937).
    return x.unsqueeze(2).expand(-1, -1, times, -1, -1).flatten(1, 2).contiguous()
