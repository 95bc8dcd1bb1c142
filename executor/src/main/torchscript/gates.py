"""The middle of a gated feed-forward layer (arXiv:2002.05202), and its gradient: y = f(gate) up."""

import torch
import torch.nn.functional as F
from torch import Tensor

from cpu_kernels import has_row_kernels, kernel_activate, kernel_activate_backward
from products import with_contiguous_rows
from tape import Net, Use, interrupt


def activation(x: Tensor, function: int) -> Tensor:
    """An activation function by libtorch. Block.Builder.activation numbers them."""
    if function == 0:
        return F.silu(x)
    if function == 3:
        return F.relu(x)
    return F.gelu(x, approximate="none" if function == 1 else "tanh")


def write_activation_gradient(dx: Tensor, dy: Tensor, x: Tensor, function: int) -> None:
    """Writes dL/dx of y = activation(x) to dx."""
    if function == 0:
        torch.ops.aten.silu_backward(dy, x, grad_input=dx)
    elif function == 3:
        torch.ops.aten.threshold_backward(dy, x, 0, grad_input=dx)
    else:
        torch.ops.aten.gelu_backward(dy, x, approximate="none" if function == 1 else "tanh", grad_input=dx)


def gated(gate_up: Tensor, net: Net) -> Tensor:
    """[T, 2 I] -> [T, I], with the network's activation function. The result is not wide; see interrupt()."""
    function, tape = int(net.settings["activation"][0]), net.tape
    gate, up = (gate_up if tape is None else gate_up.detach()).chunk(2, 1)
    if has_row_kernels(gate):
        out = gate.new_empty(gate.size())
        kernel_activate(out, gate, up, function)
    else:
        out = activation(gate, function).mul_(up)
    return out if tape is None else interrupt(net, "gate", "", gate_up, out, float(function), wide=False)


def gated_backward(use: Use, dy: Tensor) -> Tensor:
    """Returns dL/d(gate_up) for a use of gated()."""
    function, dgate_up = int(use.number), use.x.new_empty(use.x.size())
    gate, up = use.x.detach().chunk(2, 1)
    dgate, dup = dgate_up.chunk(2, 1)
    if has_row_kernels(gate):
        kernel_activate_backward(dgate, dup, with_contiguous_rows(dy), gate, up, function)
    else:
        torch.mul(activation(gate, function), dy, out=dup)
        write_activation_gradient(dgate, dy * up, gate, function)
    return dgate_up
