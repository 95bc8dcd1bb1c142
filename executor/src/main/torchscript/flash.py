"""FlashAttention-2 (arXiv:2307.08691) over packed tokens, with each root's keys stored and differentiated once.

A branch attends to itself in one call and to its root in another. With the log-sum-exp l of a query's scores in each,
the result is (e^l₁ out₁ + e^l₂ out₂) / (e^l₁ + e^l₂), as in Hydragen (arXiv:2402.05099). Given that result and the joint
log-sum-exp, each call's backward pass returns exactly its share of the gradients. Sinks join in the same way.
"""

from typing import List, Optional, Tuple

import torch
from torch import Tensor

from attention import Attention
from attention_sinks import add_rescaled_gradient, rescale_for
from flash_calls import FlashCall, FlashCalls


def has_flash(head_size: int, like: Tensor) -> bool:
    """Whether libtorch has the kernels for heads of this size, in the type and on the GPU of another tensor."""
    head = like.new_empty([1, 1, 2, head_size])
    # Some GPUs lack the backward kernel for the sizes between 192 and 256. 1 is SDPBackend.FLASH_ATTENTION.
    has_size = head_size % 8 == 0 and (head_size <= 192 or head_size == 256)
    return has_size and torch.ops.aten._fused_sdp_choice(head, head, head) == 1


def flash_attention(qkv: Tensor, calls: FlashCalls, how: Attention, causal: bool) -> Tuple[Tensor, Tensor]:
    """Queries, keys and values [T, Q + 2 K, D] -> the result [T, Q D] in their type, and the log-sum-exp [Q, T]."""
    parts = [call_forward(call_heads(qkv, call, how), call, how, causal) for call in calls.own]
    out, log_sums = joined([part[0] for part in parts], 0), joined([part[1] for part in parts], 1)
    for call in calls.shared:
        root_out, root_sums = call_forward(call_heads(qkv, call, how), call, how, False)
        own_sums = log_sums[:, call.whole.start : call.whole.end]
        share = (root_sums - own_sums).sigmoid_().t().unsqueeze(2).type_as(out)
        out[call.whole.start : call.whole.end].lerp_(root_out, share)
        torch.logaddexp(own_sums, root_sums, out=own_sums)
    rescale_for(how.sinks, out, log_sums)
    return out.flatten(1), log_sums


def flash_backward(
    qkv: Tensor, result: Tuple[Tensor, Tensor], dout: Tensor, calls: FlashCalls, how: Attention, causal: bool
) -> Tensor:
    """Returns dL/dqkv, given the result of flash_attention() and dout = dL/d(its first part) [T, Q D]."""
    add_rescaled_gradient(how.sinks, result[0], result[1], dout)
    dqkv = torch.empty_like(qkv)
    for call in calls.own:
        parts = call_backward(call_heads(qkv, call, how), result, dout, call, how, causal)
        for total, part in zip(call_heads(dqkv, call, how), parts):  # noqa: B905
            total.copy_(part)
    for call in calls.shared:
        parts = call_backward(call_heads(qkv, call, how), result, dout, call, how, False)
        for total, part in zip(call_heads(dqkv, call, how), parts):  # noqa: B905
            total.add_(part)
    return dqkv


def call_forward(heads: List[Tensor], call: FlashCall, how: Attention, causal: bool) -> Tuple[Tensor, Tensor]:
    q, k, v = heads
    before, after = window_sides(how, causal)
    out, log_sums, _, _, _ = torch.ops.aten._flash_attention_forward(
        q, k, v, call.bounds[0], call.bounds[1], call.most_queries, call.most_keys, 0.0, causal, False,
        scale=how.scale, window_size_left=before, window_size_right=after,
    )  # fmt: skip
    return out, log_sums


def call_backward(
    heads: List[Tensor], result: Tuple[Tensor, Tensor], dout: Tensor, call: FlashCall, how: Attention, causal: bool
) -> List[Tensor]:
    """The gradients of the heads. The kernel adds those of the queries in a fixed order only under Determinism.java."""
    q, k, v = heads
    before, after = window_sides(how, causal)
    start, end = call.whole.start, call.whole.end
    # The kernel ignores the strides of the log-sum-exp.
    out, log_sums = result[0][start:end].view_as(q), result[1][:, start:end].contiguous()
    no_dropout = q.new_empty([0])
    dq, dk, dv = torch.ops.aten._flash_attention_backward(
        dout[start:end].view_as(q), q, k, v, out, log_sums, call.bounds[0], call.bounds[1], call.most_queries, call.most_keys,
        0.0, causal, no_dropout, no_dropout, scale=how.scale, window_size_left=before, window_size_right=after,
    )  # fmt: skip
    return [dq, dk, dv]


def call_heads(qkv: Tensor, call: FlashCall, how: Attention) -> List[Tensor]:
    """Views of a call's queries [n, Q, D], and of its keys and values [m, K, D]."""
    q, k, v = qkv.split([how.heads, how.kv_heads, how.kv_heads], 1)
    start, end, keys_start, keys_end = call.whole
    return [q[start:end], k[keys_start:keys_end], v[keys_start:keys_end]]


def window_sides(how: Attention, causal: bool) -> Tuple[Optional[int], Optional[int]]:
    """How many keys before and after its own a query reads; None for all."""
    slides = causal and how.window > 0
    return how.window - 1 if slides else None, 0 if slides else None


def joined(parts: List[Tensor], axis: int) -> Tensor:
    return parts[0] if len(parts) == 1 else torch.cat(parts, axis)
