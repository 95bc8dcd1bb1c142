"""Prints what becomes of each fault that test_emulator.py expects, as JSON. Runs in the emulator's own PyTorch."""

import ctypes
import json
import os
import sys
from collections.abc import Callable

import torch

torch.ops.load_library(sys.argv[1])
torch.manual_seed(0)
host = torch.randn(8, 8)
x = host.cuda()


def error_of(action: Callable[[], object]) -> str:
    try:
        action()
    except RuntimeError as error:
        return str(error)
    return "no error"


def captured(action: Callable[[], object]) -> torch.cuda.CUDAGraph:
    graph = torch.cuda.CUDAGraph()
    with torch.cuda.graph(graph):
        action()
    return graph


def graph_waits_for_its_replay() -> bool:
    y = x.clone()
    graph = captured(lambda: y.add_(1))
    before = y.cpu()
    graph.replay()
    return torch.equal(before, host) and torch.equal(y.cpu(), host + 1)


def product_error(*, tf32: bool) -> float:
    torch.backends.cuda.matmul.allow_tf32 = tf32
    return float(((x @ x).cpu() - host @ host).abs().max())


def read_on_the_host() -> str:
    if (child := os.fork()) == 0:
        ctypes.string_at(x.data_ptr(), 4)
        os._exit(0)
    return "crashed" if os.WIFSIGNALED(os.waitpid(child, 0)[1]) else "no error"


def call_a_known_function() -> None:
    square = torch.ones(256, 256).cuda()
    known = torch.jit.CompilationUnit("def known(x):\n  return float(x.mm(x).sum())\n").known
    with torch.jit.optimized_execution(False):
        known(square)


def unmap_on_a_busy_gpu() -> None:
    torch.cuda.memory._set_allocator_settings("expandable_segments:True")
    torch.ones(1 << 23, device="cuda:1")
    torch.cuda.empty_cache()


heads = x.view(1, 1, 8, 8)
observed = {
    "values are those of the CPU": torch.equal((x @ x).softmax(-1).cpu(), (host @ host).softmax(-1)),
    "a result of unknown size is right": torch.equal(x[x > 0].cpu(), host[host > 0]),
    "uninitialized memory holds NaN": bool(torch.empty(4, device="cuda").isnan().all()),
    "a graph computes only when it is replayed": graph_waits_for_its_replay(),
    "factors are rounded to TF32 only where that is allowed": 0 == product_error(tf32=False) < product_error(tf32=True) < 0.02,
    "a host read of device memory": read_on_the_host(),
}
call_a_known_function()
faults = {
    "an operand on the CPU": lambda: x + host,
    "operands on two GPUs": lambda: x @ host.to("cuda:1"),
    "a product of integers": lambda: x.long() @ x.long(),
    "an operator of oneDNN": lambda: x.to_mkldnn(),
    "too large a tensor": lambda: torch.empty(1 << 40, device="cuda"),
    "a tensor that fits only the other GPU": lambda: [torch.empty(260 << 20, device=gpu) for gpu in ("cuda:0", "cuda:1")],
    "an index out of range": lambda: x.index_select(0, torch.tensor([8]).cuda()),
    "FlashAttention in float32": lambda: torch.ops.aten._scaled_dot_product_flash_attention(heads, heads, heads),
    "a wait in a capture": lambda: captured(lambda: x.sum().item()),
    "an upload of pageable memory in a capture": lambda: captured(lambda: x.copy_(host, non_blocking=True)),
    "an assignment of a number in a capture": lambda: captured(lambda: x.__setitem__((0, 0), 0)),
    "a result of unknown size in a capture": lambda: captured(lambda: x.nonzero()),
    "unmapping memory of a GPU that nobody has waited for": unmap_on_a_busy_gpu,
}
print(json.dumps(observed | {name: error_of(action) for name, action in faults.items()}))
