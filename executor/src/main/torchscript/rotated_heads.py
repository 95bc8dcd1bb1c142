"""From the projected queries, keys and values [T, Q + 2 K, D] to those that attention reads, and the gradient of that.

Query and key heads get their norms, if the module has q_norm and k_norm, and then the layer's RoPE. Both are computed in
float32 and rounded once. Values are copied.
"""

from typing import List

import torch
from torch import Tensor

from batch import Batch
from layers import rotate_back_into
from norms import write_rms, write_rms_gradient
from tape import Net, Trained, Use, has, interrupt, layer_setting


def head_counts(net: Net, i: int) -> List[int]:
    """Q and K of layer i."""
    return [int(layer_setting(net, "attention.heads", i)), int(layer_setting(net, "attention.kv_heads", i))]


def norm_names(query_norm: str) -> List[str]:
    """The weights of both norms, given that of the queries'."""
    return [query_norm, query_norm[: -len("q_norm.weight")] + "k_norm.weight"]


def write_rotated(out: Tensor, x: Tensor, net: Net, i: int, batch: Batch, back: bool) -> None:
    """Writes heads [T, n, D] to out, rotated by the RoPE table of layer i if it has one. The rotation back is the gradient."""
    table = int(layer_setting(net, "rope.table", i))
    if table < 0:
        out.copy_(x)
    else:
        rotate_back_into(out, x, batch.cos[table], batch.sin[table] if back else -batch.sin[table], True)


def rotated_heads(qkv: Tensor, net: Net, module: str, i: int, batch: Batch, offset: float, dtype: torch.dtype) -> Tensor:
    """Returns the input of layer i's attention in a dtype. It is not wide; see interrupt(). offset: that of the norms."""
    x, counts, name = qkv.detach(), head_counts(net, i), module + ".q_norm.weight"
    out, count = x.new_empty(x.size(), dtype=dtype), sum(counts)
    qk, saved = x[:, :count], [torch.tensor([offset])]
    if has(net, name):
        parts, qk = qk.split(counts, 1), qk.new_empty(qk.size(), dtype=torch.float32)
        for part, target, own in zip(parts, qk.split(counts, 1), norm_names(name)):  # noqa: B905
            saved.append(write_rms(target, part, net, own, offset))
    write_rotated(out[:, :count], qk, net, i, batch, False)
    out[:, count:].copy_(x[:, count:])
    return interrupt(net, "heads", name if has(net, name) else "", qkv, out, float(i), None, saved, False)


def rotated_heads_backward(use: Use, dy: Tensor, net: Net, batch: Batch, trained: Trained) -> Tensor:
    """Adds the gradients of the norms in rotated_heads(), and returns dL/dqkv."""
    x, i, saved, dy = use.x.detach(), int(use.number), use.saved, dy.contiguous()
    assert saved is not None
    dx, counts = x.new_empty(x.size()), head_counts(net, i)
    count = sum(counts)
    dx[:, count:].copy_(dy[:, count:])
    dqk = dx[:, :count] if use.name == "" else dy.new_empty(dy[:, :count].size())
    write_rotated(dqk, dy[:, :count], net, i, batch, True)
    if use.name != "":
        targets, dparts, parts = [own[:, :count].split(counts, 1) for own in [dx, dqk, x]]
        for j, name in enumerate(norm_names(use.name)):
            write_rms_gradient(targets[j], dparts[j], parts[j], saved[1 + j], net, name, float(saved[0]), trained)
    return dx
