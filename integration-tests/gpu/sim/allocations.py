"""Counts live tensors on PyTorch's meta device, which has shapes but no values, and makes the scripts take it for a GPU."""

import functools
import weakref
from collections.abc import Iterator
from typing import Any

import torch
from torch import Tensor
from torch.utils._python_dispatch import TorchDispatchMode

# CUDA's caching allocator rounds sizes up to this.
GRANULE_BYTES = 512
# Meta kernels are slow, and every layer repeats the same calls: the size, strides and dtype of each call's result.
RESULTS: dict[Any, Any] = {}


def install() -> None:
    """Selects the CUDA branches. On a GPU, fused attention allocates only its output; on the meta device it is not fused."""
    Tensor.is_cuda = property(lambda tensor: tensor.is_meta)
    torch.nn.functional.scaled_dot_product_attention = lambda q, *args, **kwargs: q.new_empty(q.shape)


class Allocations(TorchDispatchMode):
    """Tracks the peak bytes of the meta tensors that are created within it. Fails if an operator mixes devices."""

    def __init__(self) -> None:
        super().__init__()
        self.sizes: dict[int, int] = {}
        self.live = self.peak = 0

    @classmethod
    def _should_skip_dynamo(cls) -> bool:
        return False  # Nothing is compiled, and importing Dynamo takes seconds.

    def __torch_dispatch__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        kwargs = kwargs or {}
        if is_view(func):
            return func(*args, **kwargs)
        inputs = list(tensors([args, *kwargs.values()]))
        out = on_meta(func, args, kwargs, inputs) if any(x.is_meta for x in inputs) else func(*args, **kwargs)
        if not func._schema.is_mutable:
            for tensor in tensors([out]):
                if tensor.is_meta:
                    self.allocate(tensor.untyped_storage())
        return out

    def allocate(self, storage: torch.UntypedStorage) -> None:
        if id(storage) not in self.sizes:
            self.sizes[id(storage)] = storage.nbytes() + -storage.nbytes() % GRANULE_BYTES
            self.live += self.sizes[id(storage)]
            self.peak = max(self.peak, self.live)
            weakref.finalize(storage, self.free, id(storage))

    def free(self, key: int) -> None:
        self.live -= self.sizes.pop(key)


@functools.cache
def is_view(func: Any) -> bool:
    return func.is_view or func is torch.ops.aten._unsafe_view.default or torch.Tag.inplace_view in func.tags


def on_meta(func: Any, args: Any, kwargs: dict[str, Any], inputs: list[Tensor]) -> Any:
    if func is torch.ops.aten.copy_.default:
        return args[0]
    if func is torch.ops.aten._to_copy.default and kwargs.get("device") == torch.device("cpu"):
        if args[0].is_floating_point():
            return on_host(args[0].shape, args[0].dtype)
        # Only a router's choices are read back. One expert for all tokens has the largest temporaries.
        return torch.zeros(args[0].shape, dtype=args[0].dtype)
    if any(not x.is_meta and x.dim() > 0 for x in inputs):
        raise RuntimeError(f"{func}: tensors of both devices")
    key = (func, signature(args), signature(list(kwargs.items())))
    if key not in RESULTS:
        out = func(*args, **kwargs)
        if isinstance(out, Tensor):
            RESULTS[key] = signature(out)
        return out
    if func._schema.is_mutable:
        return kwargs.get("out", args[0])
    size, strides, dtype = RESULTS[key]
    return torch.empty_strided(size, strides, dtype=dtype, device="meta")


def on_host(size: Any, dtype: torch.dtype) -> Tensor:
    """Returns an offloaded tensor. It takes no memory until it is uploaded."""
    return torch.zeros([], dtype=dtype).expand(size)


def signature(value: Any) -> Any:
    if isinstance(value, Tensor):
        return value.shape, value.stride(), value.dtype
    return tuple(map(signature, value)) if isinstance(value, list | tuple) else (type(value), value)


def tensors(values: Any) -> Iterator[Tensor]:
    for value in values:
        if isinstance(value, Tensor):
            yield value
        elif isinstance(value, list | tuple):
            yield from tensors(value)
