"""The pieces of a layer that training and decoding share."""

from typing import Tuple

import torch
import torch.nn.functional as F
from torch import Tensor

from cpu_kernels import has_kernels, has_row_kernels, kernel_activate, kernel_norm, kernel_rotary_angles, kernel_rotate
from matrix import product
from model import Config, Layer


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


def rms_norm(x: Tensor, weight: Tensor, eps: float) -> Tensor:
    """RMSNorm (arXiv:1910.07467), rounded once, to the type of the weight."""
    if has_kernels(x):
        out = weight.new_empty(x.size())
        kernel_norm(norm_rows(out), norm_rows(x), weight, None, eps, 0.0, False)
        return out
    y, _ = normalized(x, eps)
    return y.mul_(weight) if y.dtype == weight.dtype else weighted(y, weight)


def norm_rows(x: Tensor) -> Tensor:
    """[..., N] as the three axes that the kernels' norms take: a view of x if that is contiguous, or has three."""
    return x if x.dim() == 3 else x.reshape(-1, 1, x.size(-1))


def weighted(y: Tensor, weight: Tensor) -> Tensor:
    """y weight, computed in float32 and written in the type of the weight."""
    return torch.mul(y, weight, out=torch.empty_like(y, dtype=weight.dtype))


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


def rotate_back_into(out: Tensor, x: Tensor, cos: Tensor, sin: Tensor, rotates: bool) -> None:
    """Writes rotate(x, cos, -sin) to out [T, heads, D], which may be x or of another type; or x itself in a layer that
    does not rotate.

    Unlike rotate(), it copies nothing, and autograd cannot follow it.
    """
    if rotates and has_row_kernels(x) and has_kernels(out):
        kernel_rotate(out, x, cos.squeeze(1), sin.squeeze(1), True)
        return
    size = cos.size(-1) if rotates else 0
    if size < x.size(-1):
        out.copy_(x)
    if size > 0:
        y = x[..., :size]
        crossed, halves, targets = (y * sin).chunk(2, -1), y.chunk(2, -1), out[..., :size].chunk(2, -1)
        for half in range(2):
            torch.addcmul(crossed[1 - half], halves[half], cos[..., : size // 2], out=targets[half])


def head_norms(qk: Tensor, w: Layer, config: Config) -> Tensor:
    """Queries and keys [..., Q + K, D], each head normalised where the model does so (Qwen3), and then in float32."""
    q_norm, k_norm = w.q_norm, w.k_norm
    if q_norm is None or k_norm is None:
        return qk
    if has_kernels(qk):
        q, k = qk.split([config.heads, config.kv_heads], -2)
        return torch.cat([rms_norm(q, q_norm.float(), config.eps), rms_norm(k, k_norm.float(), config.eps)], -2)
    y, _ = normalized(qk, config.eps)
    q, k = y.split([config.heads, config.kv_heads], -2)
    q.mul_(q_norm)
    k.mul_(k_norm)
    return y


def swiglu(gate_up: Tensor) -> Tensor:
    """silu(gate) up (arXiv:2002.05202): [..., 2 I] -> [..., I]."""
    gate, up = gate_up.chunk(2, -1)
    if not has_row_kernels(gate_up):
        return F.silu(gate).mul_(up)
    out = gate.new_empty(gate.size())
    kernel_activate(out.flatten(0, -2), gate.flatten(0, -2), up.flatten(0, -2), 0)
    return out


def feed_forward(x: Tensor, w: Layer) -> Tensor:
    return product(swiglu(product(x, w.gate_up, w.gate_up_bias)), w.down, w.down_bias)


def repeat_heads(x: Tensor, times: int) -> Tensor:
    """Each key/value head once for every query head of its group: [B, K, T, D] -> [B, K * times, T, D]."""
    if times == 1:
        return x
    return x.unsqueeze(2).expand(-1, -1, times, -1, -1).flatten(1, 2)
