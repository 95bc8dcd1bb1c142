"""Weights by name, and a tape of their uses from which their gradients follow (docs/internals/decisions/models.md).

No matrix is a leaf of autograd. Autograd returns dL/dy for each recorded y = x Wᵀ, from which dL/dW, or the gradient of a
LoRA adapter, is added in place. Results are float32; only matrix multiplications use the weights' dtype.

In a language model, autograd does not follow the products either, nor the other blocks whose gradients are written by hand.
They are recorded as interruptions (interruptions.py). In a TorchModule it follows everything, and pull_back() suffices.
"""

from typing import Dict, List, NamedTuple, Optional

import torch
from torch import Tensor

from adapters import LowRank, low_rank_backward
from dropout import Dropout, dropout_keys
from head import add_outer
from matrix import Factors, Matrix, as_float32, outputs, product, with_expanded
from operands import Operands, matrix_of, no_operands
from products import add_column_sums, as_matrix
from results import Results, recalled, remembered
from scoring import add_rows


class Use(NamedTuple):
    """One use of a weight, or an interruption of autograd's graph."""

    kind: str  # one of use_kinds()
    name: str  # of the weight; empty if there is none
    x: Tensor  # the input, which requires a gradient only in an interruption
    leaf: Tensor  # has the gradient of the output
    number: float  # by kind: such as attention's layer, a norm's offset, dropout's rate, or 1 for transposed experts
    version: int  # of x, which counts its changes in place
    dropout: Optional[Dropout]  # of a linear layer's adapter
    saved: Optional[List[Tensor]]  # what else an interruption's backward pass needs


class Net(NamedTuple):
    """What an architecture reads its weights and settings from."""

    weights: Dict[str, Tensor]
    settings: Dict[str, List[float]]  # see NetworkSettings
    dtype: torch.dtype  # of the weights
    tape: Optional[List[Use]]  # None unless a backward pass follows
    operands: Operands
    heads_dtype: torch.dtype  # of the norms of sublayers.py, and of its projections of queries, keys and values
    results: Optional[Results]  # in a standard layer whose results are kept or replayed


class Graph(NamedTuple):
    """What the backward pass needs of one forward pass, or of one stage of it."""

    x: Tensor
    out: Tensor
    tape: List[Use]


class Trained(NamedTuple):
    """Where a backward pass adds its results."""

    gradients: Dict[str, Tensor]  # by the name of a weight or LoRA matrix; frozen weights have none
    weights: Dict[str, Tensor]  # MODULE.lora_A.weight and MODULE.lora_B.weight, where autograd follows the products
    scale: float  # of LoRA


def network(weights: Dict[str, Tensor], settings: Dict[str, Tensor]) -> Net:
    """Returns a Net without a tape."""
    numbers: Dict[str, List[float]] = {}
    for key, tensor in settings.items():
        values: List[float] = tensor.tolist()
        numbers[key] = values
    tensors = list(weights.values())
    return Net(weights, numbers, tensors[0].dtype, None, no_operands(), tensors[0].dtype, None)


def with_operands(net: Net, operands: Operands) -> Net:
    dtype = operands.extras["dtype"].dtype
    return Net(net.weights, net.settings, dtype, net.tape, operands, dtype, net.results)


def with_tape(net: Net, tape: List[Use]) -> Net:
    return Net(net.weights, net.settings, net.dtype, tape, net.operands, net.heads_dtype, net.results)


def with_results(net: Net, results: Results) -> Net:
    return Net(net.weights, net.settings, net.dtype, net.tape, net.operands, net.heads_dtype, results)


def with_dtypes(net: Net, dtype: torch.dtype, heads_dtype: torch.dtype) -> Net:
    """A net that goes forward in more precise dtypes than that of its weights."""
    return Net(net.weights, net.settings, dtype, net.tape, net.operands, heads_dtype, net.results)


def for_tokens(net: Net, tokens: Tensor) -> Net:
    """The net for inputs that have a row for each of some tokens, given their indices [n], so that dropout follows them."""
    keys = net.operands.row_keys
    return net if keys is None else with_row_keys(net, keys.index_select(0, tokens))


def for_entries(net: Net, entries: Tensor) -> Net:
    """As for_tokens(), for rows that belong to no token, but to the entries [n] of a table."""
    keys = net.operands.row_keys
    if keys is None:
        return net
    return with_row_keys(net, dropout_keys(entries, int(net.operands.extras["dropout"][1])).to(device=keys.device))


def with_row_keys(net: Net, keys: Tensor) -> Net:
    own = net.operands
    return with_operands(net, Operands(own.extras, own.copies, own.kernels, keys, own.followed, own.assembled))


def use_kinds() -> List[str]:
    products, attention = ["dense", "transposed", "experts"], ["causal", "bidirectional", "images"]
    rowwise = ["rms", "layer_norm", "activation", "gate", "heads"]
    return ["param", "lookup", "branch", "share", "shared"] + rowwise + products + attention


def is_product(kind: str) -> bool:
    """Whether a kind of use multiplies by one matrix."""
    return kind in ["dense", "transposed"]


def interrupts(use: Use) -> bool:
    return use.x.requires_grad


def saved_by(use: Use) -> List[Tensor]:
    saved = use.saved
    none: List[Tensor] = []
    return saved if saved is not None else none


def has_standard_layers(net: Net) -> bool:
    """Whether the architecture has declared Network.Builder.standardLayers."""
    return "layers.standard" in net.settings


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
        tape.append(Use("param", name, weight.detach(), weight, 0.0, 0, None, None))
    return weight


def lookup(ids: Tensor, net: Net, module: str) -> Tensor:
    """Rows [..., width] of an embedding table, for ids [...]."""
    name = module + ".weight"
    return record(net, "lookup", name, ids, torch.embedding(net.weights[name], ids).float())


def dense(x: Tensor, net: Net, module: str) -> Tensor:
    """A linear layer [..., inputs] -> [..., outputs], with its bias if it has one. Do not change x in place afterwards."""
    return multiply(x, net, module, "dense", True)


def dense_transposed(x: Tensor, net: Net, module: str) -> Tensor:
    """dense() for a matrix that is stored as [inputs, outputs]."""
    return multiply(x, net, module, "transposed", True)


def module_matrix(net: Net, module: str, kind: str) -> Matrix:
    return matrix_of(net.operands, module, net.weights[module + ".weight"], kind == "transposed")


def product_dtype(net: Net, name: str) -> torch.dtype:
    """The dtype of the products with a weight. An adapter's classification head stays float32 in a bfloat16 model."""
    return torch.promote_types(net.dtype, net.weights[name].dtype)


def multiply(x: Tensor, net: Net, module: str, kind: str, wide: bool) -> Tensor:
    """A linear layer of a kind for which is_product(). wide: see interrupt()."""
    w, results = net.operands.assembled.get(module), net.results
    if w is None or kind != "dense" or net.tape is not None:
        return recorded_product(x, net, module, kind, wide)
    # A decoding step of a small model spends much of its time on calls, so it makes few.
    y = product(x.to(net.dtype), w, net.weights.get(module + ".bias"))
    if results is not None:
        results.tensors.append(y)
    return y.float() if wide else y


def recorded_product(x: Tensor, net: Net, module: str, kind: str, wide: bool) -> Tensor:
    """multiply() in any pass."""
    name, keys = module + ".weight", net.operands.row_keys
    x = x.to(product_dtype(net, name))
    if keys is not None and keys.size(0) * x.size(-1) != x.numel():
        # The architecture has not said whose rows these are, so their masks depend on the batch.
        net = for_entries(net, torch.arange(x.numel() // x.size(-1)))
    w, bias = module_matrix(net, module, kind), net.weights.get(module + ".bias")
    lora = w.lora
    dropout = lora.dropout if lora is not None else None
    if net.operands.followed:
        return record(net, kind, name, x, product(x, w, bias).float(), dropout)
    saved: Optional[List[Tensor]] = None
    if x.is_cuda and net.tape is not None and len(w.parts) > 0:
        # A layer that is computed again then uploads and dequantizes a matrix once for both directions.
        w = with_expanded(w)
        saved = [w.weight]
    y = None if net.tape is None else recalled(net.results, outputs(w))
    if y is None:
        if x.dtype != w.weight.dtype:
            w, bias = as_float32(w), bias.float() if bias is not None else None
        y = remembered(product(x if net.tape is None else x.detach(), w, bias), net.results)
    return interrupt(net, kind, name, x, y, rate_of(dropout), dropout, saved, wide)


def rate_of(dropout: Optional[Dropout]) -> float:
    return dropout.rate if dropout is not None else 0.0


def record(net: Net, kind: str, name: str, x: Tensor, y: Tensor, dropout: Optional[Dropout] = None) -> Tensor:
    """Records the use of a weight that turned x into y, and returns y."""
    tape = net.tape
    if tape is not None:
        tape.append(Use(kind, name, x.detach(), gradient_leaf(y), rate_of(dropout), 0, dropout, None))
    return y


def interrupt(
    net: Net,
    kind: str,
    name: str,
    x: Tensor,
    y: Tensor,
    number: float,
    dropout: Optional[Dropout] = None,
    saved: Optional[List[Tensor]] = None,
    wide: bool = True,
) -> Tensor:
    """As record(), for a y that autograd has not followed from x.

    wide: y is returned in float32, and may be changed in place. Otherwise it is itself the leaf, which costs no pass over it.
    """
    y, tape = y.float() if wide else y, net.tape
    if tape is not None:
        source = x if x.requires_grad else x.detach().requires_grad_(True)
        version = torch.ops.aten._version(x) if torch.is_grad_enabled() else 0
        leaf = gradient_leaf(y) if wide else y.requires_grad_(True)
        tape.append(Use(kind, name, source, leaf, number, version, dropout, saved))
    return y


def gradient_leaf(y: Tensor) -> Tensor:
    """Adds a broadcast zero to y, and returns it. It receives dL/dy, so the tape does not keep y in memory."""
    leaf = y.new_zeros([1]).expand(y.size()).requires_grad_(True)
    y.add_(leaf)
    return leaf


def pull_back(tape: List[Use], inputs: List[Tensor], out: Tensor, dout: Tensor, trained: Trained) -> List[Optional[Tensor]]:
    """Adds the gradients of the trained weights that led to out, and returns those of the inputs, given dout = dL/dout."""
    return pull_back_uses(followed_uses(tape, trained), inputs, [out], [dout], trained, False)


def followed_uses(tape: List[Use], trained: Trained) -> List[Use]:
    """The uses of trained weights that autograd has followed."""
    uses: List[Use] = []
    for use in tape:
        if not interrupts(use) and (use.name in trained.gradients or sibling(use, "lora_A.weight") in trained.gradients):
            uses.append(use)
    return uses


def pull_back_uses(
    uses: List[Use], inputs: List[Tensor], outs: List[Tensor], douts: List[Tensor], trained: Trained, keep: bool
) -> List[Optional[Tensor]]:
    """pull_back() from several outputs to some followed_uses(). keep: the graph stays for further calls."""
    given: List[Optional[Tensor]] = []
    for dout in douts:
        given.append(dout)
    leaves = [use.leaf for use in uses] + inputs
    found: List[Optional[Tensor]] = list(torch.autograd.grad(outs, leaves, given, retain_graph=keep, allow_unused=True))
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
        add_product_gradient(use, as_matrix(use.x), as_matrix(dy), gradients)


def add_product_gradient(use: Use, x: Tensor, dy: Tensor, gradients: Dict[str, Tensor]) -> None:
    """Adds dL/dW = dyᵀ x, multiplied in the dtype of x [R, M], and dL/dbias = sum(dy)."""
    if use.kind == "dense":
        add_outer(gradients[use.name], dy.type_as(x), x)
    else:
        add_outer(gradients[use.name], x, dy.type_as(x))
    dbias = gradients.get(sibling(use, "bias"))
    if dbias is not None:
        add_column_sums(dbias, dy)


def add_adapter_gradient(use: Use, dy: Tensor, trained: Trained) -> None:
    assert is_product(use.kind), use.name + " is a LoRA target, so only dense() may use it"
    a, b = sibling(use, "lora_A.weight"), sibling(use, "lora_B.weight")
    x = as_matrix(use.x.detach())
    factors = Factors(trained.weights[a].type_as(x), (trained.weights[b] * trained.scale).type_as(x), use.dropout)
    totals = [LowRank(0, trained.gradients[a], trained.gradients[b], trained.scale)]
    low_rank_backward(x, as_matrix(dy).type_as(x), factors, totals)


def sibling(use: Use, suffix: str) -> str:
    """The name of another tensor of the weight's module."""
    return use.name[: use.name.rfind(".") + 1] + suffix


def weight_indices(weights: Dict[str, Tensor]) -> Dict[str, int]:
    return {name: i for (i, name) in enumerate(sorted(weights.keys()))}


def push_graph(saved: List[Tensor], graph: Graph, indices: Dict[str, int]) -> None:
    """Only tensors can pass through Java between the two passes, so kinds and names become indices."""
    codes: List[float] = []
    for use in graph.tape:
        # The expanded matrices of all layers would take as much memory as an unquantized model.
        dropout, own = use.dropout, None if is_product(use.kind) else use.saved
        if own is not None:
            saved.extend(own)
        codes.append(0.0 if own is None else float(len(own)))
        if dropout is not None:
            saved.extend([dropout.columns, dropout.rows])
        saved.extend([use.x, use.leaf])
        codes.extend([float(use_kinds().index(use.kind)), float(indices.get(use.name, -1)), use.number, float(use.version)])
    saved.extend([graph.x, graph.out, torch.tensor(codes)])


def pop_graph(saved: List[Tensor], names: List[str]) -> Graph:
    table, out, x = saved.pop(), saved.pop(), saved.pop()
    codes: List[float] = table.tolist()
    tape: List[Use] = []
    while len(codes) > 0:
        version, number, index, kind = int(codes.pop()), codes.pop(), int(codes.pop()), use_kinds()[int(codes.pop())]
        leaf, source = saved.pop(), saved.pop()
        dropout: Optional[Dropout] = None
        if number > 0 and is_product(kind):
            dropout = Dropout(saved.pop(), saved.pop(), number)
        own = [saved.pop() for _ in range(int(codes.pop()))]
        own.reverse()
        tape.append(Use(kind, names[index] if index >= 0 else "", source, leaf, number, version, dropout, own))
    tape.reverse()
    return Graph(x, out, tape)
