"""From the projected queries, keys and values [T, (Q + 2 K) D] to the heads that attention reads, and the gradient of that.

Query and key heads get their norms, if the module has q_norm and k_norm, and then the layer's RoPE. Both are computed in
float32 and rounded once. Queries are then multiplied by the batch's query_scales, if it has any.
"""

from typing import List

import torch
from torch import Tensor

from attention import Attention
from batch import Batch, packed_rows
from blocks import attention_of, heads, packed_dtype
from layers import rotation_matrices, write_matrix_rotation, write_rotation
from norms import write_rms, write_rms_gradient
from tape import Net, Trained, Use, has, interrupt, saved_by


def norm_names(query_norm: str) -> List[str]:
    """The weights of both norms, given that of the queries'."""
    return [query_norm, query_norm[: -len("q_norm.weight")] + "k_norm.weight"]


def write_rotated(out: Tensor, x: Tensor, net: Net, i: int, batch: Batch, back: bool) -> None:
    """Writes heads [T, n, D] to out, rotated by the RoPE table of layer i if it has one. The rotation back is the gradient."""
    table = int(net.settings["layer.rope.table"][i])
    if table < 0:
        out.copy_(x)
    elif not net.operands.kernels and batch.cache is not None:
        if table not in batch.matrices:
            batch.matrices[table] = rotation_matrices(batch.cos[table], batch.sin[table])
        write_matrix_rotation(out, x, batch.matrices[table])
    else:
        write_rotation(out, x, batch.cos[table], batch.sin[table], back)


def scale_queries(x: Tensor, how: Attention, batch: Batch) -> None:
    """Scales the queries among heads [T, n, D], or their gradients, in place."""
    scales = batch.query_scales
    if scales is not None:
        x[:, : how.heads].mul_(scales)


def with_norms(qk: Tensor, net: Net, query_norm: str, how: Attention, offset: float) -> Tensor:
    """Queries and keys [T, Q + K, D] after their norms, given the weight of the queries'."""
    out = qk.new_empty(qk.size(), dtype=torch.float32)
    write_rms(out, qk, net, norm_names(query_norm), offset, [how.heads, how.kv_heads])
    return out


def decoded_heads(qkv: Tensor, net: Net, module: str, i: int, batch: Batch, offset: float, how: Attention) -> Tensor:
    """In decoding: the heads [T, Q + 2 K, D] of layer i, in place of qkv unless that is kept. offset: that of the norms."""
    count, name = how.heads + how.kv_heads, module + ".q_norm.weight"
    out = (qkv if net.results is None else qkv.clone()).view(qkv.size(0), count + how.kv_heads, -1)
    qk = out[:, :count]
    write_rotated(qk, with_norms(qk, net, name, how, offset) if name in net.weights else qk, net, i, batch, False)
    scale_queries(out, how, batch)
    return out


def rotated_heads(qkv: Tensor, net: Net, module: str, i: int, batch: Batch, offset: float) -> Tensor:
    """In training and scoring: the same as a new tensor, which is not wide; see interrupt()."""
    x, how, name = heads(qkv.detach(), net, i), attention_of(net, i), module + ".q_norm.weight"
    out, count = x.new_empty(x.size(), dtype=packed_dtype(x, net, i, packed_rows(batch))), how.heads + how.kv_heads
    qk = x[:, :count]
    write_rotated(out[:, :count], with_norms(qk, net, name, how, offset) if has(net, name) else qk, net, i, batch, False)
    scale_queries(out, how, batch)
    out[:, count:].copy_(x[:, count:])
    return interrupt(net, "heads", name if has(net, name) else "", qkv, out, float(i), None, [torch.tensor([offset])], False)


def rotated_heads_backward(use: Use, dy: Tensor, net: Net, batch: Batch, trained: Trained) -> Tensor:
    """Adds the gradients of the norms in rotated_heads(), and returns dL/dqkv."""
    i, offset, dy = int(use.number), float(saved_by(use)[0]), dy.contiguous()
    x, how = heads(use.x.detach(), net, i), attention_of(net, i)
    dx, count = x.new_empty(x.size()), how.heads + how.kv_heads
    dx[:, count:].copy_(dy[:, count:])
    dqk = dx[:, :count] if use.name == "" else dy.new_empty(dy[:, :count].size())
    write_rotated(dqk, dy[:, :count], net, i, batch, True)
    scale_queries(dqk, how, batch)
    if use.name != "":
        targets, dparts, parts = [own[:, :count].split([how.heads, how.kv_heads], 1) for own in [dx, dqk, x]]
        for j, name in enumerate(norm_names(use.name)):
            write_rms_gradient(targets[j], dparts[j], parts[j], net, name, offset, trained)
    return dx.flatten(1)
