"""What TorchModule calls, compiled once for each module. The linker substitutes the module's file for `module`.

Inputs and results are float32 tensors on the CPU, whose first axis is the batch.
"""

from typing import Dict, List, Optional

import torch
from torch import Tensor

from module import forward
from operands import for_libtorch
from tape import Graph, Net, Trained, Use, network, pop_graph, pull_back, push_graph, weight_indices, with_operands, with_tape


def infer(inputs: List[Tensor], weights: Dict[str, Tensor], settings: Dict[str, Tensor], extras: Dict[str, Tensor]) -> Tensor:
    return on_host(forward(on_device(inputs, weights), module_net(weights, settings, extras)))


def input_gradient(
    inputs: List[Tensor], weights: Dict[str, Tensor], settings: Dict[str, Tensor], extras: Dict[str, Tensor], dout: Tensor
) -> Tensor:
    """Returns dL/d(inputs[0]), given dL/d(output)."""
    placed = on_device(inputs, weights)
    placed[0] = placed[0].detach().requires_grad_(True)
    out = forward(placed, module_net(weights, settings, extras))
    given: List[Optional[Tensor]] = [dout.to(out.device).reshape(out.size())]
    found: Optional[Tensor] = torch.autograd.grad([out], [placed[0]], given)[0]
    assert found is not None
    return on_host(found)


def forward_pass(
    inputs: List[Tensor], weights: Dict[str, Tensor], settings: Dict[str, Tensor], extras: Dict[str, Tensor]
) -> List[Tensor]:
    """Returns the output, followed by the rest of what backward_pass() takes as saved."""
    tape: List[Use] = []
    out = forward(on_device(inputs, weights), with_tape(module_net(weights, settings, extras), tape))
    saved = [on_host(out)]
    push_graph(saved, Graph(inputs[0], out, tape), weight_indices(weights))
    return saved


def backward_pass(
    saved: List[Tensor],
    weights: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    trained: Dict[str, Tensor],
    gradients: Dict[str, Tensor],
    scale: Tensor,  # of LoRA
    dout: Tensor,
) -> Tensor:
    """Adds to the gradients of the trained tensors: all weights, or an adapter."""
    graph = pop_graph(saved, sorted(weights.keys()))
    no_inputs: List[Tensor] = []
    given = dout.to(graph.out.device).reshape(graph.out.size())
    pull_back(graph.tape, no_inputs, graph.out, given, Trained(gradients, trained, float(scale)))
    return scale


def module_net(weights: Dict[str, Tensor], settings: Dict[str, Tensor], extras: Dict[str, Tensor]) -> Net:
    return with_operands(network(weights, settings), for_libtorch(extras))


def on_device(inputs: List[Tensor], weights: Dict[str, Tensor]) -> List[Tensor]:
    tensors = list(weights.values())
    return [x.to(tensors[0].device) for x in inputs]


def on_host(x: Tensor) -> Tensor:
    return x.detach().float().contiguous().cpu()
