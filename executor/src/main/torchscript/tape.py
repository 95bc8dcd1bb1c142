"""Weights by name, and a tape of their uses from which their gradients follow (decision 0048).

No matrix is a leaf of autograd. Autograd returns dL/dy for each recorded y = x Wᵀ, and pull_back() adds dL/dW, or the
gradient of a LoRA adapter, in place. Inputs and outputs are float32; only matrix multiplications use the weights' dtype.
"""

from typing import Dict, List, NamedTuple, Optional

import torch
from torch import Tensor

from adapters import LowRank, low_rank_backward
from head import add_outer
from matrix import Factors, Matrix, product
from operands import Operands, matrix_of, no_operands
from scoring import add_rows


class Use(NamedTuple):
    """One use of a weight, or of attention on a GPU, which interrupts autograd's graph."""

    kind: str  # one of use_kinds()
    name: str  # of the weight, or the number of attention's layer
    x: Tensor  # the input
    leaf: Tensor  # has the gradient of the output


class Net(NamedTuple):
    """What an architecture reads its weights and settings from."""

    weights: Dict[str, Tensor]
    settings: Dict[str, List[float]]  # see NetworkSettings
    dtype: torch.dtype  # of the weights
    tape: Optional[List[Use]]  # None unless a backward pass follows
    operands: Operands


class Graph(NamedTuple):
    """What the backward pass needs of one forward pass, or of one stage of it."""

    x: Tensor
    out: Tensor
    tape: List[Use]


class Trained(NamedTuple):
    """Where a backward pass adds its results."""

    gradients: Dict[str, Tensor]  # by the name of a weight or LoRA matrix; frozen weights have none
    weights: Dict[str, Tensor]  # by the same names; those of LoRA are MODULE.lora_A.weight and MODULE.lora_B.weight
    scale: float  # of LoRA


def network(weights: Dict[str, Tensor], settings: Dict[str, Tensor]) -> Net:
    """Returns a Net without a tape."""
    numbers: Dict[str, List[float]] = {}
    for key, tensor in settings.items():
        values: List[float] = tensor.tolist()
        numbers[key] = values
    tensors = list(weights.values())
    return Net(weights, numbers, tensors[0].dtype, None, no_operands())


def with_operands(net: Net, operands: Operands) -> Net:
    return Net(net.weights, net.settings, operands.extras["dtype"].dtype, net.tape, operands)


def with_tape(net: Net, tape: List[Use]) -> Net:
    return Net(net.weights, net.settings, net.dtype, tape, net.operands)


def use_kinds() -> List[str]:
    return ["param", "lookup", "dense", "transposed", "causal", "bidirectional"]


def is_attention(kind: str) -> bool:
    return kind in ["causal", "bidirectional"]


def has(net: Net, name: str) -> bool:
    """Whether the model has a weight of this full name."""
    return name in net.weights


def setting(net: Net, key: str) -> float:
    return net.settings[key][0]


def layer_setting(net: Net, key: str, i: int) -> float:
    """A setting of layer i; 0 if that layer lacks it."""
    values = net.settings.get("layer." + key)
    return values[i] if values is not None else 0.0


def param(net: Net, name: str) -> Tensor:
    """A whole weight by its full name. Meant for small ones, since autograd allocates its gradient."""
    weight, tape = net.weights[name].float(), net.tape
    if tape is not None:
        weight = weight.detach().requires_grad_(True)
        tape.append(Use("param", name, weight, weight))
    return weight


def lookup(ids: Tensor, net: Net, module: str) -> Tensor:
    """Rows [..., width] of an embedding table, for ids [...]."""
    name = module + ".weight"
    return record(net, "lookup", name, ids, torch.embedding(net.weights[name], ids).float())


def dense(x: Tensor, net: Net, module: str) -> Tensor:
    """A linear layer [..., inputs] -> [..., outputs], with its bias if it has one. Do not change x in place afterwards."""
    return multiply(x, net, module, "dense")


def dense_transposed(x: Tensor, net: Net, module: str) -> Tensor:
    """dense() for a matrix that is stored as [inputs, outputs]."""
    return multiply(x, net, module, "transposed")


def module_matrix(net: Net, module: str, kind: str) -> Matrix:
    return matrix_of(net.operands, module, net.weights[module + ".weight"], kind == "transposed")


def multiply(x: Tensor, net: Net, module: str, kind: str) -> Tensor:
    name = module + ".weight"
    # Not net.dtype: an adapter's classification head stays float32.
    x = x.to(net.weights[name].dtype)
    return record(net, kind, name, x, product(x, module_matrix(net, module, kind), net.weights.get(module + ".bias")).float())


def record(net: Net, kind: str, name: str, x: Tensor, y: Tensor) -> Tensor:
    tape = net.tape
    if tape is not None:
        # A broadcast zero receives dL/dy, so the tape does not keep y in memory.
        leaf = y.new_zeros([1]).expand(y.size()).requires_grad_(True)
        tape.append(Use(kind, name, x if is_attention(kind) else x.detach(), leaf))
        y.add_(leaf)
    return y


def pull_back(tape: List[Use], inputs: List[Tensor], out: Tensor, dout: Tensor, trained: Trained) -> List[Optional[Tensor]]:
    """Adds the gradients of the trained weights that led to out, and returns those of the inputs, given dout = dL/dout.

    All inputs but the first interrupt the graph, so with any of those it is kept for further calls.
    """
    uses: List[Use] = []
    for use in tape:
        if use.name in trained.gradients or sibling(use, "lora_A.weight") in trained.gradients:
            uses.append(use)
    given: List[Optional[Tensor]] = [dout]
    leaves, keep = [use.leaf for use in uses] + inputs, len(inputs) > 1
    found: List[Optional[Tensor]] = list(torch.autograd.grad([out], leaves, given, retain_graph=keep, allow_unused=True))
    for i, use in enumerate(uses):
        dy = found[i]
        if dy is not None:
            if use.name in trained.gradients:
                add_weight_gradient(use, dy, trained.gradients)
            else:
                add_adapter_gradient(use, dy, trained)
    return found[len(uses) :]


def add_weight_gradient(use: Use, dy: Tensor, gradients: Dict[str, Tensor]) -> None:
    total = gradients[use.name]
    if use.kind == "param":
        total.add_(dy)
    elif use.kind == "lookup":
        add_rows(total, use.x.flatten(), as_matrix(dy))
    else:
        x, dy = as_matrix(use.x), as_matrix(dy)
        if use.kind == "dense":
            add_outer(total, dy.type_as(x), x)
        else:
            add_outer(total, x, dy.type_as(x))
        dbias = gradients.get(sibling(use, "bias"))
        if dbias is not None:
            dbias.add_(dy.sum(0))


def add_adapter_gradient(use: Use, dy: Tensor, trained: Trained) -> None:
    assert use.kind in ["dense", "transposed"], use.name + " is a LoRA target, so only dense() may use it"
    a, b = sibling(use, "lora_A.weight"), sibling(use, "lora_B.weight")
    x = as_matrix(use.x)
    factors = Factors(trained.weights[a].type_as(x), (trained.weights[b] * trained.scale).type_as(x))
    low_rank_backward(
        x, as_matrix(dy).type_as(x), factors, [LowRank(0, trained.gradients[a], trained.gradients[b], trained.scale)]
    )


def sibling(use: Use, suffix: str) -> str:
    """The name of another tensor of the weight's module."""
    return use.name[: use.name.rfind(".") + 1] + suffix


def as_matrix(x: Tensor) -> Tensor:
    return x.reshape(-1, x.size(-1))


def weight_indices(weights: Dict[str, Tensor]) -> Dict[str, int]:
    return {name: i for (i, name) in enumerate(sorted(weights.keys()))}


def push_graph(saved: List[Tensor], graph: Graph, indices: Dict[str, int]) -> None:
    """Only tensors can pass through Java between the two passes, so kinds and names become indices."""
    codes: List[int] = []
    for use in graph.tape:
        saved.extend([use.x, use.leaf])
        codes.extend([use_kinds().index(use.kind), int(use.name) if is_attention(use.kind) else indices[use.name]])
    saved.extend([graph.x, graph.out, torch.tensor(codes)])


def pop_graph(saved: List[Tensor], names: List[str]) -> Graph:
    table, out, x = saved.pop(), saved.pop(), saved.pop()
    codes: List[int] = table.long().tolist()
    tape: List[Use] = []
    while len(codes) > 0:
        index, kind = codes.pop(), use_kinds()[codes.pop()]
        leaf = saved.pop()
        tape.append(Use(kind, str(index) if is_attention(kind) else names[index], saved.pop(), leaf))
    tape.reverse()
    return Graph(x, out, tape)
