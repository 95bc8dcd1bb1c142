"""Tensors that one stage computes and later stages read, such as another layer's keys and values.

Each is held once for the whole pass, also with gradient checkpointing. Stages are differentiated in reverse order, so all
readers have added to its gradient before the stage that shared it needs the sum. What comes from another part of a divided model
is in host memory (parts.py).
"""

from typing import List, Tuple

import torch
from torch import Tensor

from batch import Batch
from blocks import attend
from tape import Graph, Net, Use, layer_setting


def share(x: Tensor, key: int, net: Net, batch: Batch) -> None:
    """Keeps x for later stages. An architecture's keys are in [0, 2²⁴). Do not change x in place afterwards."""
    batch.shared.values[key] = x.detach()
    tape = net.tape
    if tape is not None and x.requires_grad:
        tape.append(Use("share", "", x, x, float(key), 0, None, None))


def shared(key: int, net: Net, batch: Batch) -> Tensor:
    """The tensor that an earlier stage gave to share(). Do not change it in place."""
    x, tape = batch.shared.values[key].to(device=batch.ids.device, non_blocking=True), net.tape
    if tape is not None:
        x = x.detach().requires_grad_(True)
        tape.append(Use("shared", "", x, x, float(key), 0, None, None))
    return x


def attend_and_share(q: Tensor, k: Tensor, v: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """attend() in a layer whose keys and values later layers read with attend_shared()."""
    share(torch.stack([k, v]), -1 - i, net, batch)
    cache = batch.cache
    if cache is not None and not cache.prefill:
        batch.shared.entries[i] = cache.entries[0]
    return attend(q, k, v, net, i, batch)


def attend_shared(q: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """attend() with the keys and values of the layer that Block.Builder.keysFrom names, and with no cache entry of its own."""
    source, cache = int(layer_setting(net, "attention.keys_from", i)), batch.cache
    k, v = shared(-1 - source, net, batch).unbind(0)
    if cache is not None and not cache.prefill:
        # The new tokens are written to that entry again, which changes nothing.
        cache.entries.insert(0, batch.shared.entries[source])
    out = attend(q, k, v, net, i, batch)
    if cache is not None and cache.prefill:
        cache.entries.pop()
    return out


def stage_outputs(graph: Graph, dout: Tensor, batch: Batch) -> Tuple[List[Tensor], List[Tensor]]:
    """A stage's output and what later stages have read of it, and the gradients of those."""
    outs, douts = [graph.out], [dout]
    for use in graph.tape:
        if use.kind == "share" and int(use.number) in batch.shared.gradients:
            outs.append(use.x)
            douts.append(batch.shared.gradients.pop(int(use.number)).to(device=use.x.device, non_blocking=True))
    return outs, douts


def add_shared_gradient(use: Use, dy: Tensor, batch: Batch) -> None:
    """Adds the gradient of one call of shared()."""
    key, gradients = int(use.number), batch.shared.gradients
    gradients[key] = gradients[key].to(device=dy.device, non_blocking=True) + dy if key in gradients else dy


def push_shared(saved: List[Tensor], batch: Batch) -> None:
    """Saves the shared tensors for a backward pass, which has a new batch and may compute stages again."""
    saved.extend(list(batch.shared.values.values()))
    saved.append(torch.tensor([float(key) for key in batch.shared.values]))


def pop_shared(saved: List[Tensor], batch: Batch) -> None:
    # TorchScript evaluates the expression before tolist() twice, so that must not pop.
    table = saved.pop()
    keys: List[float] = table.tolist()
    while len(keys) > 0:
        batch.shared.values[int(keys.pop())] = saved.pop()
