"""The results of a standard layer's products and attention, which are most of its work.

A forward pass keeps them instead of an autograd graph. The backward pass runs the layer again, but takes them from there, so
it repeats only norms, rotations, gates and sums (selective activation recomputation, arXiv:2205.05198).
"""

from typing import List, NamedTuple, Optional

from torch import Tensor


class Results(NamedTuple):
    tensors: List[Tensor]  # in the order of their computation; neighbors may lie side by side in one tensor
    replays: bool  # the layer takes from the tensors, rather than adding to them


def remembered(y: Tensor, results: Optional[Results]) -> Tensor:
    """Keeps y if a forward pass collects results, and returns it. Do not change it in place afterwards."""
    if results is not None and not results.replays:
        results.tensors.append(y)
    return y


def recalled(results: Optional[Results], width: Optional[int] = None) -> Optional[Tensor]:
    """The next result, which is [T, width] if that is given; None if it has to be computed."""
    if results is None or not results.replays or len(results.tensors) == 0:
        return None
    y = results.tensors.pop(0)
    if width is not None and y.size(1) > width:
        results.tensors.insert(0, y[:, width:])
        y = y[:, :width]
    return y.detach()
