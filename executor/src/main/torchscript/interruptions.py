"""The backward pass of a stage whose graph is interrupted by blocks with gradients of their own.

These are products, RMSNorm, attention, the parts of sublayers.py, and whatever else the CPU kernels compute. TorchScript has
no custom autograd functions, so autograd stops at the output of each one, and starts again at its input.
"""

from typing import List, Optional, Tuple

import torch
from torch import Tensor

from adapters import LowRank, add_input_gradient, low_rank_backward
from batch import Batch, packed_rows
from blocks import attention_of, stored_sinks
from cpu_kernels import kernel_activate_backward, kernel_norm_backward
from expert_products import experts_backward
from gates import gated_backward
from image_attention import image_attention_backward
from layers import norm_rows
from matrix import Factors, input_gradient
from norms import rms_backward
from packed_attention import packed_attention_backward
from products import as_matrix, with_contiguous_rows
from rotated_heads import rotated_heads_backward
from shared_tensors import add_shared_gradient, stage_outputs
from tape import (
    Graph,
    Net,
    Trained,
    Use,
    add_product_gradient,
    followed_uses,
    interrupts,
    is_product,
    module_matrix,
    product_dtype,
    pull_back_uses,
    saved_by,
    setting,
    sibling,
)


def stage_backward(graph: Graph, net: Net, batch: Batch, dout: Tensor, trained: Trained) -> Tensor:
    """Adds a stage's gradients and returns that of its input."""
    followed = followed_uses(graph.tape, trained)
    pending: List[Use] = []
    for use in graph.tape:
        if interrupts(use) and use.kind != "share":
            pending.append(use)
    inputs = [graph.x] + [use.leaf for use in pending]
    outs, douts = stage_outputs(graph, dout, batch)
    found = pull_back_uses(followed, inputs, outs, douts, trained, len(pending) > 0)
    outs.clear()
    douts.clear()
    while len(pending) > 0:
        last, dy = pending.pop(), found.pop()
        if dy is not None and last.kind == "shared":
            add_shared_gradient(last, dy, batch)
        elif dy is not None:
            dlast, previous = interruption_backward(last, dy, net, batch, trained), len(found) - 1
            if last.x is inputs[previous]:
                # Autograd has nothing to follow between the two.
                found[previous] = optional_sum(found[previous], dlast.type_as(last.x))
            else:
                outs.append(last.x)
                douts.append(dlast)
        if len(outs) > 0 and not (len(pending) > 0 and are_independent(pending[-1], last)):
            for i, more in enumerate(pull_back_uses(followed, inputs[: len(found)], outs, douts, trained, len(pending) > 0)):
                found[i] = optional_sum(found[i], more)
            outs.clear()
            douts.clear()
    dx = found[0]
    return dx if dx is not None else torch.zeros_like(graph.x)


def are_independent(first: Use, second: Use) -> bool:
    """Whether the second of two consecutive interruptions is known not to depend on the first, so one pass serves both."""
    return first.x is second.x or (first.kind == "branch" and second.kind == "branch" and first.number < second.number)


def optional_sum(a: Optional[Tensor], b: Optional[Tensor]) -> Optional[Tensor]:
    if a is None:
        return b
    return a if b is None else a + b


def interruption_backward(use: Use, dy: Tensor, net: Net, batch: Batch, trained: Trained) -> Tensor:
    """Adds the gradients of an interruption's weights, and returns dL/dx."""
    assert torch.ops.aten._version(use.x) == use.version, "the input of " + use.kind + " " + use.name + " was changed in place"
    x = use.x.detach()
    if is_product(use.kind):
        return product_backward(use, dy, net, trained).view(x.size())
    if use.kind == "rms":
        return rms_backward(use, dy, net, trained)
    if use.kind == "gate":
        return gated_backward(use, dy)
    if use.kind == "heads":
        return rotated_heads_backward(use, dy, net, batch, trained)
    if use.kind in ["causal", "bidirectional"]:
        how = attention_of(net, int(use.number), stored_sinks(net, use.name, trained.gradients.get(use.name)))
        return packed_attention_backward(x, attention_result(use), dy, packed_rows(batch), how, use.kind == "causal")
    if use.kind == "images":
        return image_attention_backward(x, dy, net, attention_of(net, int(use.number)))
    if use.kind == "experts":
        return experts_backward(use, dy, net, trained)
    return dy if use.kind == "branch" else kernel_backward(use, dy, net, trained)


def attention_result(use: Use) -> Optional[Tuple[Tensor, Tensor]]:
    saved = saved_by(use)
    return (saved[0], saved[1]) if len(saved) > 0 else None


def kernel_backward(use: Use, dy: Tensor, net: Net, trained: Trained) -> Tensor:
    """Returns dL/dx of an activation or a LayerNorm on the CPU kernels."""
    x = use.x.detach()
    dx = x.new_empty(x.size())
    if use.kind == "activation":
        rows, drows = [with_contiguous_rows(as_matrix(t)) for t in [x, dy]]
        kernel_activate_backward(as_matrix(dx), None, drows, rows, None, int(use.number))
        return dx
    rows, drows = norm_rows(x), norm_rows(dy)
    dweight, dbias = trained.gradients.get(use.name), trained.gradients.get(sibling(use, "bias"))
    kernel_norm_backward(norm_rows(dx), dweight, dbias, drows, rows, net.weights[use.name], setting(net, "eps"), 0.0, True)
    return dx


def product_backward(use: Use, dy: Tensor, net: Net, trained: Trained) -> Tensor:
    """Returns dy W + (dy B) A [R, M]. It multiplies in the dtype of the weights, even if the forward pass was more precise."""
    module, expanded, dtype = use.name[: -len(".weight")], saved_by(use), product_dtype(net, use.name)
    x, dy = as_matrix(use.x.detach()).to(dtype), as_matrix(dy).to(dtype)
    w = module_matrix(net, module, use.kind)
    dx, lora = dy @ expanded[0] if len(expanded) > 0 else input_gradient(dy, w), w.lora
    if use.name in trained.gradients:
        add_product_gradient(use, x, dy, trained.gradients)
    if lora is not None:
        factors = Factors(lora.a, lora.b, use.dropout)
        dlow = low_rank_backward(x, dy, factors, adapters_of(module, net, trained))
        add_input_gradient(dx, dlow, factors)
    return dx


def adapters_of(module: str, net: Net, trained: Trained) -> List[LowRank]:
    """Where the gradients of a module's adapter are added, or those of the adapters of joined modules, PARENT.A+B."""
    parent, dot, names = module.rpartition(".")
    gradients, first, sizes = trained.gradients, 0, net.settings.get("rows." + module, [0.0])
    found: List[LowRank] = []
    # A checkpoint may store the joined matrix as one, which then has one adapter.
    for name, rows in zip(names.split("+") if len(sizes) > 1 else [names], sizes):  # noqa: B905
        own = parent + dot + name
        if own + ".lora_A.weight" in gradients:
            found.append(LowRank(first, gradients[own + ".lora_A.weight"], gradients[own + ".lora_B.weight"], trained.scale))
        first += int(rows)
    return found
