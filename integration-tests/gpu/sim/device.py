"""A simulated CUDA device: its tensors say that they lie on a GPU, and are computed on the CPU.

It counts, below every operator that libtorch knows, what a GPU would be asked: kernels, and waits of the processor for them.
An operator that computes counts as one kernel. A tensor on the wrong device is an error, as on a real one.
So is a wait or a transfer during graph capture.
"""

from __future__ import annotations

import collections
from dataclasses import dataclass, field
from typing import Any

import torch
import torch.nn.functional
from torch.utils._python_dispatch import TorchDispatchMode
from torch.utils._pytree import tree_flatten, tree_map

CUDA = torch.device("cuda:0")

# What only looks at memory otherwise, or asks for some.
FREE = set(
    """_reshape_alias _unsafe_view alias as_strided chunk detach diagonal empty empty_like empty_strided expand is_same_size
    lift_fresh narrow new_empty permute reshape select slice split split_with_sizes squeeze t transpose unbind unflatten
    unfold unsqueeze view view_as""".split()
)

# The processor must read the size of their results.
DATA_DEPENDENT = {"_unique2", "bincount", "masked_select", "nonzero", "unique_consecutive", "unique_dim"}


@dataclass
class Asked:
    """What the device was asked since it was cleared."""

    kernels: collections.Counter[str] = field(default_factory=collections.Counter)
    waits: collections.Counter[str] = field(default_factory=collections.Counter)
    capturing: bool = False  # whether a CUDA graph is being recorded

    def wait(self, reason: str) -> None:
        if self.capturing:
            raise RuntimeError(f"{reason}: not permitted during graph capture")
        self.waits[reason] += 1

    def clear(self) -> None:
        self.kernels.clear()
        self.waits.clear()


ASKED = Asked()


class OnDevice(torch.Tensor):
    """A tensor on the simulated device; its values lie in here."""

    here: torch.Tensor

    @staticmethod
    def __new__(cls, here: torch.Tensor) -> OnDevice:
        made = torch.Tensor._make_wrapper_subclass(
            cls,
            here.size(),
            strides=here.stride(),
            storage_offset=here.storage_offset(),
            dtype=here.dtype,
            layout=here.layout,
            device=CUDA,
            requires_grad=False,
        )
        made.here = here
        return made

    @classmethod
    def __torch_dispatch__(cls, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        return computed(func, args, kwargs or {})

    @classmethod
    def __torch_function__(cls, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        if func is torch.Tensor.__getitem__:
            return part(*args)
        if func is torch.Tensor.__setitem__:
            return assign(*args)
        if func is torch.Tensor.copy_:
            return torch.ops.aten.copy_(*args, **(kwargs or {}))
        return super().__torch_function__(func, types, args, kwargs or {})


def part(x: torch.Tensor, index: Any) -> torch.Tensor:
    """x[index], whose own way asks for a real GPU before it asks the operators."""
    dimension = 0
    for each in index if isinstance(index, tuple) else (index,):
        if isinstance(each, slice):
            x = torch.ops.aten.slice(x, dimension, each.start, each.stop, each.step or 1)
            dimension += 1
        else:
            x = x.select(dimension, each)
    return x


def assign(x: torch.Tensor, index: Any, value: Any) -> None:
    """x[index] = value as TorchScript compiles it: unlike in Python, a number is first made a tensor on the CPU."""
    torch.ops.aten.copy_(part(x, index), value if isinstance(value, torch.Tensor) else torch.tensor(value, dtype=x.dtype))


class Simulated(TorchDispatchMode):
    """Within it, what is made on a CUDA device is made on the simulated one."""

    def __torch_dispatch__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        return computed(func, args, kwargs or {})


def computed(func: Any, args: Any, kwargs: dict[str, Any]) -> Any:
    name = func._schema.name.split("::")[1]
    tensors = [x for x in tree_flatten((args, kwargs))[0] if isinstance(x, torch.Tensor)]
    there = [x for x in tensors if isinstance(x, OnDevice)]
    asked_for = kwargs.get("device")
    to_device = asked_for is not None and torch.device(asked_for).type == CUDA.type
    to_cpu = asked_for is not None and not to_device
    local = dict(kwargs, device=torch.device("cpu")) if asked_for is not None else kwargs
    out = func(*tree_map(values, args), **tree_map(values, local))
    if there and name in DATA_DEPENDENT:
        ASKED.wait("size of a result")
    if name == "_local_scalar_dense":
        if there:
            ASKED.wait("number of a tensor")
        return out
    copies = name in ("_to_copy", "copy_")
    if copies and 0 < len(there) < len(tensors) or there and to_cpu or to_device and tensors and not there:
        down = to_cpu or name == "copy_" and not isinstance(args[0], OnDevice)
        if down or ASKED.capturing or not (kwargs.get("non_blocking") or name == "copy_" and len(args) > 2 and args[2]):
            ASKED.wait("copy to the CPU" if down else "copy to the device")
    else:
        mixed = [x for x in tensors if not isinstance(x, OnDevice) and x.dim() > 0]
        if there and mixed:
            raise RuntimeError(f"{func}: tensors of both devices")
        if (there or to_device) and name not in FREE:
            ASKED.kernels[name] += 1
    if not (to_device or there and not to_cpu):
        return out
    known = {id(x.here): x for x in there}
    own = {id(x) for x in tensors}

    def placed(x: Any) -> Any:
        if not isinstance(x, torch.Tensor) or isinstance(x, OnDevice) or id(x) in own:
            return x
        return known.get(id(x)) if id(x) in known else OnDevice(x)

    return tree_map(placed, out)


def values(x: Any) -> Any:
    return x.here if isinstance(x, OnDevice) else x


def install() -> None:
    """Lets PyTorch take the device for a real one."""
    torch.cuda._lazy_init = lambda: None  # type: ignore[assignment]
    library = torch.library.Library("simulated", "DEF")
    library.define("attention(Tensor q, Tensor k, Tensor v, Tensor? mask, bool causal, float? scale) -> Tensor")
    fused = torch.nn.functional.scaled_dot_product_attention

    def attention(q: Any, k: Any, v: Any, mask: Any, causal: bool, scale: float | None) -> Any:
        # The kernel that takes a mask writes its outcome place by place.
        return fused(q, k, v, mask, 0.0, causal, scale=scale).transpose(1, 2).contiguous().transpose(1, 2)

    library.impl("attention", attention, "CPU")
    install.library = library  # type: ignore[attr-defined]

    def asked(
        q: Any, k: Any, v: Any, attn_mask: Any = None, dropout_p: float = 0.0, is_causal: bool = False, scale: float | None = None
    ) -> Any:
        return torch.ops.simulated.attention(q, k, v, attn_mask, is_causal, scale)

    torch.nn.functional.scaled_dot_product_attention = asked
