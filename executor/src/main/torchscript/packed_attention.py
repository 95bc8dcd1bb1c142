"""Attention over packed tokens that autograd does not follow: on a GPU, and with the CPU kernels."""

from typing import Optional, Tuple

import torch
from torch import Tensor

from attention import Attention, PackedBatch
from attention_sinks import sink_gradient, sink_scores
from cpu_kernels import has_kernels, kernel_attention, kernel_attention_backward
from gpu_attention import attention_type, gpu_attention, gpu_attention_backward
from products import add_column_sums, with_contiguous_rows


def has_packed_attention(batch: PackedBatch) -> bool:
    """Whether the functions here can be used. Otherwise there is attend() of attention.py."""
    return batch.blocks is not None or has_kernels(torch.empty([0]))


def packed_type(like: Tensor, head_size: int, batch: PackedBatch, how: Attention) -> torch.dtype:
    """The type of attention's input, in a model that computes in the type of another tensor."""
    return torch.float32 if batch.blocks is None else attention_type(like, head_size, how)


def sequence_table(batch: PackedBatch) -> Tensor:
    """[R + C, 3]: the first token of each root and branch, its length, and the root that it continues or -1."""
    in_roots = batch.roots * batch.root_length
    firsts = [batch.to_rows[: in_roots : batch.root_length], batch.to_rows[in_roots :: max(1, batch.branch_length)]]
    starts = torch.cat(firsts + [batch.ids.new_full([1], batch.ids.size(0))])
    return torch.stack([starts[:-1], starts.diff(), torch.cat([batch.parents.new_full([batch.roots], -1), batch.parents])], 1)


def packed_attention(qkv: Tensor, batch: PackedBatch, how: Attention, causal: bool) -> Tuple[Tensor, Tensor]:
    """Queries, keys and values [T, Q + 2 K, D] -> the result [T, Q D], and what else its backward pass needs."""
    blocks = batch.blocks
    if blocks is not None:
        return gpu_attention(qkv, blocks, how, causal)
    q, k, v = qkv.split([how.heads, how.kv_heads, how.kv_heads], 1)
    out, sinks = q.new_empty([q.size(0), q.size(1) * q.size(2)]), sink_scores(how.sinks)
    kernel_attention(out.view(q.size()), q, k, v, sequence_table(batch), how.scale, how.window, how.cap, causal, sinks)
    return out, torch.empty([0])


def packed_attention_backward(
    qkv: Tensor, result: Optional[Tuple[Tensor, Tensor]], dout: Tensor, batch: PackedBatch, how: Attention, causal: bool
) -> Tensor:
    """Returns dL/dqkv, given dout [T, Q D]. A GPU may compute the result of packed_attention() again if it is absent."""
    blocks = batch.blocks
    if blocks is not None:
        return gpu_attention_backward(qkv, result, dout, blocks, how, causal)
    heads, dqkv = [how.heads, how.kv_heads, how.kv_heads], qkv.new_empty(qkv.size())
    q, k, v = qkv.split(heads, 1)
    dq, dk, dv = dqkv.split(heads, 1)
    dheads = with_contiguous_rows(dout.float().reshape(q.size()))
    table, sinks, dsinks = sequence_table(batch), sink_scores(how.sinks), sink_gradient(how.sinks)
    by_token = q.new_empty([0 if dsinks is None else q.size(0), how.heads])
    kernel_attention_backward(dq, dk, dv, dheads, q, k, v, table, how.scale, how.window, how.cap, causal, sinks, by_token)
    if dsinks is not None:
        add_column_sums(dsinks, by_token)
    return dqkv
