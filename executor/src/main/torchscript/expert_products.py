"""A linear layer of all experts of a mixture at once, as batched products on a GPU.

Autograd does not follow them (interruptions.py), so neither padded rows nor stacked weights are kept for the backward pass.
"""

from typing import List, Optional, Tuple

import torch
from torch import Tensor

from batch import Batch
from blocks import activate
from dropout import masked, rescaled
from expert_batches import ExpertBatch, ExpertRows, batches_of, by_expert, complete_rows, in_rows, sorted_rows
from expert_stacks import add_stack, expert_part, stack_of, stacked_factors, stacked_matrices, trains_any
from matrix import Factors
from tape import Net, Trained, Use, has, interrupt


def is_step(batch: Batch) -> bool:
    """Whether this is a decoding step, which a CUDA graph may capture."""
    cache = batch.cache
    return cache is not None and not cache.prefill and len(cache.spans) == 0


def expert_rows(chosen: Tensor, experts: int, net: Net, module: str, step: bool) -> ExpertRows:
    """The rows for the chosen experts [T, k]. A step reads all experts, unless it would have to upload them."""
    if step and expert_part(net, module + ".0.down_proj", False).values.is_cuda:
        return complete_rows(chosen, experts)
    return sorted_rows(chosen)


def gated_experts(x: Tensor, rows: ExpertRows, net: Net, module: str) -> Tensor:
    """gated_mlp() of each chosen expert: [T, H] -> [T k, H]."""
    x = x.to(net.dtype)
    gate = activate(expert_dense(x, rows, net, module, "gate_proj"), net)
    return expert_dense(gate * expert_dense(x, rows, net, module, "up_proj"), rows, net, module, "down_proj")


def expert_dense(x: Tensor, rows: ExpertRows, net: Net, module: str, projection: str, transposed: bool = False) -> Tensor:
    """dense() with MODULE.EXPERT.PROJECTION of each chosen expert: [T, M] or [T k, M] -> [T k, N]."""
    x, first = x.to(net.dtype), module + ".0." + projection
    out = x.new_empty([rows.choices.size(0), expert_part(net, first, transposed).rows])
    shared = rows.complete and x.size(0) == rows.places.size(0)
    inputs, keys = x.detach() if shared else in_rows(x.detach(), rows), keys_in_rows(net, rows)
    for batch in batches_of(rows, module, projection, x.size(1) * out.size(1)):
        own, y = inputs.expand(len(batch.modules), -1, -1) if shared else by_expert(inputs, batch), by_expert(out, batch)
        multiply_batch(y, own, stacked_matrices(net, batch.modules, transposed, rows.complete), factors_of(net, batch, keys))
        if has(net, first + ".bias"):
            y.add_(stack_of([net.weights[name + ".bias"] for name in batch.modules], rows.complete).unsqueeze(1))
    out = out.index_select(0, rows.places.flatten())
    saved = [rows.table, rows.choices, rows.places]
    return interrupt(net, "experts", first + ".weight", x, out, float(transposed), None, saved)


def keys_in_rows(net: Net, rows: ExpertRows) -> Optional[Tensor]:
    keys = net.operands.row_keys
    return None if keys is None else in_rows(keys, rows)


def factors_of(net: Net, batch: ExpertBatch, keys: Optional[Tensor]) -> Optional[Factors]:
    """A LoRA target selects all experts of a layer, or none."""
    if batch.modules[0] + ".a" not in net.operands.extras:
        return None
    return stacked_factors(net, batch.modules, None if keys is None else by_expert(keys, batch))


def multiply_batch(out: Tensor, x: Tensor, w: Tensor, lora: Optional[Factors]) -> None:
    """Writes x Wᵀ + (x Aᵀ) Bᵀ to out. As in product() of matrix.py, the update enters the float32 accumulator."""
    if lora is None:
        torch.bmm(x, w.mT, out=out)
    else:
        torch.bmm(rescaled(masked(x, lora.dropout).bmm(lora.a.mT), lora.dropout), lora.b.mT, out=out)
        out.baddbmm_(x, w.mT)


def recorded_batches(use: Use) -> Tuple[ExpertRows, List[ExpertBatch]]:
    """The rows and batches of a use that expert_dense() has recorded."""
    saved = use.saved
    assert saved is not None
    rows = ExpertRows(saved[0], saved[1], saved[2], False)
    module, _, projection = use.name[: -len(".weight")].rpartition(".0.")
    return rows, batches_of(rows, module, projection, use.x.size(1) * use.leaf.size(1))


def experts_backward(use: Use, dout: Tensor, net: Net, trained: Trained) -> Tensor:
    """Adds the gradients of the weights or adapters in expert_dense(), and returns dL/dx. No sum depends on atomics."""
    rows, batches = recorded_batches(use)
    inputs, keys, transposed = in_rows(use.x.detach(), rows), keys_in_rows(net, rows), use.number > 0
    douts = in_rows(dout.type_as(inputs), rows).masked_fill_(rows.choices.unsqueeze(1) >= dout.size(0), 0.0)
    dinputs, gradients = torch.empty_like(inputs), trained.gradients
    for batch in batches:
        x, dy, dx = [by_expert(whole, batch) for whole in [inputs, douts, dinputs]]
        torch.bmm(dy, stacked_matrices(net, batch.modules, transposed, False), out=dx)
        if trains_any(gradients, batch.modules, ".weight"):
            add_stack(gradients, batch.modules, ".weight", x.mT.bmm(dy) if transposed else dy.mT.bmm(x))
        if trains_any(gradients, batch.modules, ".bias"):
            add_stack(gradients, batch.modules, ".bias", dy.sum(1, dtype=torch.float32))
        lora = factors_of(net, batch, keys)
        if lora is not None:
            adapters_backward(x, dy, dx, lora, batch.modules, trained)
    by_choice = dinputs.index_select(0, rows.places.flatten())
    return by_choice if use.x.size(0) == dout.size(0) else torch.unflatten(by_choice, 0, rows.places.size()).sum(1)


def adapters_backward(x: Tensor, dy: Tensor, dx: Tensor, lora: Factors, modules: List[str], trained: Trained) -> None:
    """low_rank_backward() and add_input_gradient() of adapters.py, for a batch."""
    x, dlow = masked(x, lora.dropout), rescaled(dy.bmm(lora.b), lora.dropout)
    add_stack(trained.gradients, modules, ".lora_A.weight", dlow.mT.bmm(x))
    add_stack(trained.gradients, modules, ".lora_B.weight", dy.mT.bmm(rescaled(x.bmm(lora.a.mT), lora.dropout)), trained.scale)
    if lora.dropout is None:
        dx.baddbmm_(dlow, lora.a)
    else:
        dx.add_(masked(dlow.bmm(lora.a), lora.dropout))
