"""RMSNorm (arXiv:1910.07467) over the last axis, and its gradient: y = x / rms(x) * (weight + offset)."""

import torch
from torch import Tensor

from cpu_kernels import kernel_norm, kernel_norm_backward
from layer_gradients import NormInput, norm_backward
from layers import norm_rows, normalized
from products import with_contiguous_rows
from tape import Net, Trained, Use, interrupt, setting


def recorded_rms(x: Tensor, net: Net, module: str, offset: float, wide: bool) -> Tensor:
    """The norm as an interruption. wide: see interrupt()."""
    name, out = module + ".weight", x.new_empty(x.size(), dtype=torch.float32 if wide else net.dtype)
    return interrupt(net, "rms", name, x, out, offset, None, [write_rms(out, x.detach(), net, name, offset)], wide)


def rms_backward(use: Use, dy: Tensor, net: Net, trained: Trained) -> Tensor:
    """Adds the gradient of the weight in recorded_rms(), and returns dL/dx."""
    x, saved = use.x.detach(), use.saved
    assert saved is not None
    dx = x.new_empty(x.size())
    write_rms_gradient(dx, dy, x, saved[0], net, use.name, use.number, trained)
    return dx


def write_rms(out: Tensor, x: Tensor, net: Net, name: str, offset: float) -> Tensor:
    """Writes the norm of x [..., N] to out, rounded once. Returns 1 / rms(x), or nothing that the CPU kernels need."""
    weight, eps = net.weights[name], setting(net, "eps")
    if net.operands.kernels:
        kernel_norm(norm_rows(out), with_contiguous_rows(norm_rows(x)), weight, None, eps, offset, False)
        return torch.empty([0])
    y, scale = normalized(x, eps)
    torch.mul(y, shifted(weight, offset), out=out)
    return scale


def write_rms_gradient(
    dx: Tensor, dy: Tensor, x: Tensor, scale: Tensor, net: Net, name: str, offset: float, trained: Trained
) -> None:
    """Writes dL/dx to dx, which must not be dy, and adds the weight's gradient. scale: the result of write_rms()."""
    weight, eps, dweight = net.weights[name], setting(net, "eps"), trained.gradients.get(name, torch.empty([0]))
    if net.operands.kernels:
        rows, drows = [with_contiguous_rows(norm_rows(own)) for own in [x, dy]]
        kernel_norm_backward(norm_rows(dx), dweight, None, drows, rows, weight, eps, offset, False, False)
    else:
        unit = NormInput((x * scale).contiguous(), scale, eps)
        norm_backward(unit, shifted(weight, offset), dweight, dy.contiguous(), dx, False)


def shifted(weight: Tensor, offset: float) -> Tensor:
    """weight + offset. In bfloat16, the sum would round a small weight away."""
    return weight if offset == 0 else weight.float() + offset
