"""Attention for training and scoring on a GPU: FlashAttention in bfloat16 where it applies, else blockwise in float32."""

from typing import Optional, Tuple

import torch
from torch import Tensor

from attention import Attention
from blockwise import blockwise_attention, blockwise_backward
from flash import flash_attention, flash_backward, has_flash
from flash_windows import window_attention, window_backward
from query_blocks import QueryBlocks


def attention_type(like: Tensor, head_size: int, how: Attention) -> torch.dtype:
    """The type that gpu_attention() must be given, in a model that computes in the type of another tensor.

    FlashAttention has no soft cap.
    """
    fused = like.dtype != torch.float32 and how.cap == 0 and has_flash(head_size, like)
    return like.dtype if fused else torch.float32


def slides_across(blocks: QueryBlocks, how: Attention) -> bool:
    """Whether the window may hide a part of a root from its branches, which only causal attention has."""
    return how.window > 0 and how.window < blocks.longest and len(blocks.calls.shared) > 0


def gpu_attention(qkv: Tensor, blocks: QueryBlocks, how: Attention, causal: bool) -> Tuple[Tensor, Tensor]:
    """Queries, keys and values [T, Q + 2 K, D] -> the result [T, Q D], and what else its backward pass needs."""
    if qkv.dtype == torch.float32:
        return blockwise_attention(qkv, blocks, how, causal), torch.empty([0])
    if slides_across(blocks, how):
        return window_attention(qkv, blocks.calls, how)
    return flash_attention(qkv, blocks.calls, how, causal)


def gpu_attention_backward(
    qkv: Tensor, result: Optional[Tuple[Tensor, Tensor]], dout: Tensor, blocks: QueryBlocks, how: Attention, causal: bool
) -> Tensor:
    """Returns dL/dqkv, given dout [T, Q D]. Without the result of gpu_attention(), it computes that again."""
    dout = dout.type_as(qkv)
    if qkv.dtype == torch.float32:
        return blockwise_backward(qkv, dout, blocks, how, causal)
    if result is None:
        result = gpu_attention(qkv, blocks, how, causal)
    if slides_across(blocks, how):
        return window_backward(qkv, result, dout.contiguous(), blocks.calls, how)
    return flash_backward(qkv, result, dout.contiguous(), blocks.calls, how, causal)
