"""RMSNorm (arXiv:1910.07467) over the last axis, and its gradient: y = x / rms(x) * (weight + offset)."""

from typing import List, Optional

import torch
from torch import Tensor

from cpu_kernels import has_kernels, kernel_norm, kernel_norm_backward
from layers import norm_rows, normalized
from tape import Net, Trained, Use, interrupt, setting


def recorded_rms(x: Tensor, net: Net, module: str, offset: float, wide: bool) -> Tensor:
    """The norm as an interruption. wide: see interrupt()."""
    name, out = module + ".weight", x.new_empty(x.size(), dtype=torch.float32 if wide else net.heads_dtype)
    write_rms(out, x if net.tape is None else x.detach(), net, [name], offset)
    return out if net.tape is None else interrupt(net, "rms", name, x, out, offset, wide=wide)


def rms_backward(use: Use, dy: Tensor, net: Net, trained: Trained) -> Tensor:
    """Adds the gradient of the weight in recorded_rms(), and returns dL/dx."""
    dx = use.x.new_empty(use.x.size())
    write_rms_gradient(dx, dy, use.x.detach(), net, use.name, use.number, trained)
    return dx


def write_rms(out: Tensor, x: Tensor, net: Net, names: List[str], offset: float, heads: Optional[List[int]] = None) -> None:
    """Writes the norm of x [..., N] to out, rounded once. With several weights, each is for some heads of x [T, n, N]."""
    eps, size, extras = net.settings["eps"][0], x.size(-1), net.operands.extras
    kernels = net.operands.kernels or has_kernels(x)
    if x.is_cuda:
        # A decoding step costs what it launches. sqrt(N) rms(x) takes two kernels, and 1 / rms(x) four.
        norm = torch.ops.aten.linalg_vector_norm(x, 2, [-1], True, dtype=torch.float32)
        x = x / torch.hypot(norm, extras["rms_floor." + str(size)])
    elif not kernels:
        x = normalized(x, eps)[0]
    targets, parts = ([out], [x]) if heads is None else (list(out.split(heads, 1)), list(x.split(heads, 1)))
    for name, target, part in zip(names, targets, parts):  # noqa: B905
        weight = net.weights[name]
        if kernels:
            kernel_norm(norm_rows(target), norm_rows(part), weight, None, eps, offset, False)
        elif x.is_cuda:
            torch.addcmul(extras["zero"], part, shifted(weight, offset), value=size**0.5, out=target)
        else:
            torch.mul(part, shifted(weight, offset), out=target)


def add_constants(net: Net) -> None:
    """Adds the numbers that write_rms() needs on a GPU to the extras: 0, and sqrt(N eps) for each N that a norm may have."""
    extras = net.operands.extras
    like = extras["dtype"]
    if like.is_cuda and "eps" in net.settings:
        extras["zero"] = like.new_zeros([1], dtype=torch.float32)
        for size in net.settings["norm.sizes"]:
            extras["rms_floor." + str(int(size))] = torch.full_like(extras["zero"], (size * setting(net, "eps")) ** 0.5)


def write_rms_gradient(dx: Tensor, dy: Tensor, x: Tensor, net: Net, name: str, offset: float, trained: Trained) -> None:
    """With u = x / rms(x) and w = weight + offset: adds dL/dw = sum(dy u), and writes dL/dx = (dy w - u mean(dy w u)) / rms(x).

    dx must not be dy.
    """
    weight, eps, dweight = net.weights[name], setting(net, "eps"), trained.gradients.get(name)
    if has_kernels(x):
        kernel_norm_backward(norm_rows(dx), dweight, None, norm_rows(dy), norm_rows(x), weight, eps, offset, False)
        return
    unit, scale = normalized(x, eps)
    w, size = shifted(weight, offset).float(), x.size(-1)
    terms = (dy * unit).reshape(-1, size)
    if dweight is not None:
        dweight.add_(terms.sum(0))
    along = torch.mv(terms, w).view(scale.size())
    torch.mul((dy * w).addcmul_(unit, along, value=-1.0 / size), scale, out=dx)


def shifted(weight: Tensor, offset: float) -> Tensor:
    """weight + offset. In bfloat16, the sum would round a small weight away."""
    return weight if offset == 0 else weight.float() + offset
