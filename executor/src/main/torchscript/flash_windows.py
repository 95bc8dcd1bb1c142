"""FlashAttention with a window that slides from a root into its branches.

The kernel aligns a sequence's last query with its last key, so the branches of a root cannot read it as one sequence, as
they do in flash.py. Instead, each gets a copy of the root's last keys and values in front of its own.
"""

from typing import List, Tuple

import torch
from torch import Tensor

from attention import Attention
from attention_sinks import add_rescaled_gradient, rescale_for
from flash import call_backward, call_forward, joined
from flash_calls import FlashCalls, WindowCall, window_calls
from scoring import add_rows


def window_attention(qkv: Tensor, calls: FlashCalls, how: Attention) -> Tuple[Tensor, Tensor]:
    """As a causal flash_attention()."""
    parts = [call_forward(window_heads(qkv, own, how), own.call, how, True) for own in window_calls(calls, how.window, qkv)]
    out, log_sums = joined([part[0] for part in parts], 0), joined([part[1] for part in parts], 1)
    rescale_for(how.sinks, out, log_sums)
    return out.flatten(1), log_sums


def window_backward(qkv: Tensor, result: Tuple[Tensor, Tensor], dout: Tensor, calls: FlashCalls, how: Attention) -> Tensor:
    """As flash_backward(). The gradients of a key's copies are added in float32, in a fixed order."""
    add_rescaled_gradient(how.sinks, result[0], result[1], dout)
    dqkv, tokens = torch.empty_like(qkv), torch.arange(qkv.size(0), device=qkv.device)
    dkv = qkv.new_zeros([qkv.size(0), 2 * how.kv_heads, qkv.size(2)], dtype=torch.float32)
    for own in window_calls(calls, how.window, qkv):
        dq, dk, dv = call_backward(window_heads(qkv, own, how), result, dout, own.call, how, True)
        dqkv[own.call.whole.start : own.call.whole.end, : how.heads].copy_(dq)
        add_rows(dkv, copied_rows(tokens, own), torch.cat([dk, dv], 1).float())
    dqkv[:, how.heads :].copy_(dkv)
    return dqkv


def window_heads(qkv: Tensor, own: WindowCall, how: Attention) -> List[Tensor]:
    """A view of a call's queries [n, Q, D], and copies of its keys and values [m, K, D]."""
    k, v = copied_rows(qkv[:, how.heads :], own).chunk(2, 1)
    return [qkv[own.call.whole.start : own.call.whole.end, : how.heads], k, v]


def copied_rows(x: Tensor, own: WindowCall) -> Tensor:
    return torch.cat([x[piece[0] : piece[1]] for piece in own.pieces])
