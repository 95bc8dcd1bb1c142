"""The weights, adapters and gradients of the linear layers of g experts, stacked along a first axis."""

from typing import Dict, List, Optional

import torch
from torch import Tensor

from dropout import Dropout, matrix_dropout
from matrix import Factors
from operands import part_of
from stored import FourBit, Stored, expand_into, stored, upload
from tape import Net


def expert_part(net: Net, module: str, transposed: bool) -> Stored:
    """One expert's matrix [N, M], however it is held."""
    if module + ".0" in net.operands.extras:
        return part_of(net.operands.extras, module + ".0", transposed)
    weight = net.weights[module + ".weight"]
    return stored(weight.t() if transposed else weight)


def stacked_matrices(net: Net, modules: List[str], transposed: bool, views: bool) -> Tensor:
    """[g, N, M], in the dtype and on the device to compute in. views: see stack_of()."""
    weights = [net.weights[module + ".weight"] for module in modules]
    if all([weight.numel() > 0 for weight in weights]):
        whole = stack_of(weights, views)
        return whole.transpose(1, 2) if transposed else whole
    like = net.operands.extras["dtype"]
    parts = [upload(expert_part(net, module, transposed), like) for module in modules]
    N, M, codes = parts[0].rows, parts[0].columns, joined_codes(parts)
    if codes is not None:
        out = like.new_empty([len(parts), N, M])
        expand_into(out.view(-1, M), codes)
        return out
    # An offloaded matrix keeps its layout, so that its products keep their bits.
    out = like.new_empty([len(parts), M, N]).transpose(1, 2) if transposed else like.new_empty([len(parts), N, M])
    for i, part in enumerate(parts):
        expand_into(out[i], part)
    return out


def stack_of(tensors: List[Tensor], views: bool) -> Tensor:
    """torch.stack() of contiguous tensors. views: it copies nothing if they lie at even distances in one vector."""
    first = tensors[0]
    if len(tensors) == 1:
        return first.unsqueeze(0)
    offset, last = int(first.storage_offset()), tensors[-1]
    step = int(tensors[1].storage_offset()) - offset
    even = views and step > 0 and all([own.storage_offset() == offset + i * step for (i, own) in enumerate(tensors)])
    if even and first.as_strided([1], [1], 0).is_set_to(last.as_strided([1], [1], 0)):
        return first.as_strided([len(tensors)] + list(first.size()), [step] + list(first.stride()), offset)
    return torch.stack(tensors)


def joined_codes(parts: List[Stored]) -> Optional[Stored]:
    """The rows of all parts as one part, if each is in 4 bits and fills its last block."""
    formats: List[FourBit] = []
    for part in parts:
        four_bit = part.four_bit
        if four_bit is not None and 2 * part.values.numel() == part.rows * part.columns:
            formats.append(four_bit)
    if len(formats) < len(parts):
        return None
    joined = FourBit(torch.cat([own.scales for own in formats]), formats[0].levels)
    return Stored(torch.cat([part.values for part in parts]), joined, len(parts) * parts[0].rows, parts[0].columns)


def stacked_factors(net: Net, modules: List[str], keys: Optional[Tensor]) -> Factors:
    """A [g, r, M] and B [g, N, r]. keys [g, rows of each]: those of dropout, whose masks are the same as on a CPU."""
    extras = net.operands.extras
    a, b = [torch.stack([extras[module + suffix] for module in modules]) for suffix in [".a", ".b"]]
    if keys is None:
        return Factors(a, b, None)
    on_host = [matrix_dropout(torch.empty([0]), extras["dropout"], module, a.size(2)) for module in modules]
    columns = torch.stack([own.columns for own in on_host]).to(device=a.device, non_blocking=True)
    return Factors(a, b, Dropout(keys, columns.unsqueeze(1), on_host[0].rate))


def trains_any(gradients: Dict[str, Tensor], modules: List[str], suffix: str) -> bool:
    return any([module + suffix in gradients for module in modules])


def add_stack(gradients: Dict[str, Tensor], modules: List[str], suffix: str, stack: Tensor, scale: float = 1.0) -> None:
    """Adds each part of a contiguous stack to the gradient of its module's tensor, if that is trained."""
    totals: List[Tensor] = []
    parts: List[Tensor] = []
    # Only tensors of one dtype and layout share a kernel launch.
    for i, part in enumerate(stack.float().unbind(0)):
        if modules[i] + suffix in gradients:
            totals.append(gradients[modules[i] + suffix])
            parts.append(part)
    torch._foreach_add_(totals, parts, alpha=scale)
    # TorchScript removes that call as dead code unless its list is read afterwards.
    assert len(totals) > 0
