"""The gradients of the pieces of a Llama-like layer, for training.py. dx is dL/dx, for the loss L."""

from typing import List, NamedTuple, Optional, Tuple

import torch
import torch.nn.functional as F
from torch import Tensor

from adapters import LowRank, add_input_gradient, low_rank_backward
from cpu_kernels import has_kernels, has_row_kernels, kernel_activate_backward, kernel_norm_backward
from head import add_outer
from layers import norm_rows, normalized, rms_norm, rotate_back_into, swiglu, weighted
from matrix import Matrix, input_gradient
from model import Config, Layer
from products import add_column_sums


class NormInput(NamedTuple):
    """The input x of an RMSNorm, as both its output and its gradient need it."""

    y: Tensor  # x / rms(x); x itself for the CPU kernels, which normalize as they go
    scale: Optional[Tensor]  # 1 / rms(x); None for the CPU kernels
    eps: float


def norm_input(x: Tensor, eps: float) -> NormInput:
    if has_kernels(x):
        return NormInput(x, None, eps)
    y, scale = normalized(x, eps)
    return NormInput(y, scale, eps)


def norm_output(x: NormInput, w: Tensor) -> Tensor:
    """rms_norm() again."""
    return rms_norm(x.y, w, x.eps) if x.scale is None else weighted(x.y, w)


def norm_backward(x: NormInput, w: Tensor, dw: Tensor, dh: Tensor, dx: Tensor, add: bool) -> None:
    """For h = y w: adds dL/dw = sum(dh y) to dw unless that is empty, and writes or adds
    dL/dx = (dh w - y mean(dh w y)) / rms(x) to dx. Unless it adds, dx may be dh.
    """
    y, scale, size = x.y, x.scale, x.y.size(-1)
    if scale is None:
        separate = dh if add else dh.clone()
        kernel_norm_backward(norm_rows(dx), dw, None, norm_rows(separate), norm_rows(y), w, x.eps, 0.0, False, add)
        return
    w = w.float()
    dhy = (dh * y).view(-1, size)
    if dw.numel() > 0:
        dw.add_(dhy.sum(0))
    along = torch.mv(dhy, w).view(y.size()[:-1]).unsqueeze(-1)
    unscaled = (dh * w).addcmul_(y, along, value=-1.0 / size)
    if add:
        dx.addcmul_(unscaled, scale)
    else:
        torch.mul(unscaled, scale, out=dx)


def linear_backward(x: Tensor, dy: Tensor, w: Matrix, dw: Matrix, dbias: Optional[Tensor], adapters: List[LowRank]) -> Tensor:
    """For y = product(x, w, bias) [T, N]: adds dL/dw = dyᵀ x, dL/dbias = sum(dy) and the gradients of the adapters, and
    returns dL/dx = dy W + (dy B) A.
    """
    add_outer(dw.weight, dy, x)
    if dbias is not None and dbias.numel() > 0:
        add_column_sums(dbias, dy)
    dx, lora = input_gradient(dy, w), w.lora
    return dx if lora is None else add_input_gradient(dx, low_rank_backward(x, dy, lora, adapters), lora)


def swiglu_backward(gate_up: Tensor, dy: Tensor, w: Layer, dw: Layer, adapters: List[LowRank]) -> Tensor:
    """For y = product(swiglu(gate_up), w.down): adds the gradients of that product, and returns dL/d(gate_up) [T, 2 I]."""
    gate, up = gate_up.chunk(2, -1)
    silu = None if has_row_kernels(gate_up) else F.silu(gate)
    dgated = linear_backward(swiglu(gate_up) if silu is None else silu * up, dy, w.down, dw.down, dw.down_bias, adapters)
    dgate_up = torch.empty_like(gate_up)
    dgate, dup = dgate_up.chunk(2, -1)
    if silu is None:
        kernel_activate_backward(dgate, dup, dgated, gate, up, 0)
    else:
        torch.mul(silu, dgated, out=dup)
        torch.ops.aten.silu_backward(dgated.mul_(up), gate, grad_input=dgate)
    return dgate_up


def heads_backward_into(
    dqk: Tensor, qk: Tensor, w: Layer, dw: Layer, config: Config, angles: Tuple[Tensor, Tensor], rotates: bool
) -> None:
    """Turns dqk [T, Q + K, D] from the gradient behind RoPE into that before head_norms().

    A rotation's gradient is the rotation back.
    """
    rotate_back_into(dqk, dqk, angles[0], angles[1], rotates)
    q_norm, k_norm, dq_norm, dk_norm = w.q_norm, w.k_norm, dw.q_norm, dw.k_norm
    if q_norm is not None and k_norm is not None and dq_norm is not None and dk_norm is not None:
        split = [config.heads, config.kv_heads]
        q, k = qk.split(split, 1)
        dq, dk = dqk.split(split, 1)
        norm_backward(norm_input(q, config.eps), q_norm, dq_norm, dq, dq, False)
        norm_backward(norm_input(k, config.eps), k_norm, dk_norm, dk, dk, False)
