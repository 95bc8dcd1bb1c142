"""Causal attention for training, prefill and decoding, with an optional sliding window, soft cap and sinks.

In training, tokens are packed one after the other without padding (docs/internals/decisions/models.md).
First come R roots (prompts, or whole sequences), then C branches, each of which goes on where a root ends: the
completions of a group share their prompt. A token attends to what precedes it in its own row and, in a branch, to the
whole root. attend() sees rows of one length: P for roots, L for branches. GPUs and the CPU kernels, which need no padding,
use packed_attention.py instead. The CPU kernels decode through key_pool.py.
"""

from typing import Dict, List, NamedTuple, Optional, Tuple

import torch
import torch.nn.functional as F
from torch import Tensor

from layers import repeat_heads, soft_cap
from query_blocks import QueryBlocks, query_blocks
from attention_sinks import Sinks, softmax_with


class Attention(NamedTuple):
    """The settings of one layer's attention."""

    heads: int  # Q
    kv_heads: int  # K
    scale: float  # multiplies the scores; usually 1 / sqrt(D)
    window: int  # a token attends to this many tokens, itself included; 0 for all
    cap: float  # soft cap of the scaled scores; 0 for none
    sinks: Optional[Sinks]


class PackedBatch(NamedTuple):
    ids: Tensor  # [T]
    positions: Tensor  # [T]
    to_rows: Tensor  # [R P + C L]: the token at each place of the rows
    from_rows: Tensor  # [T]: the place of each token in the rows
    parents: Tensor  # [C]: root of each branch
    lengths: Tensor  # [C]: length of that root
    masks: Dict[int, Tuple[Optional[Tensor], Tensor]]  # by window, filled on first use: see packed_masks()
    roots: int  # R
    root_length: int  # P
    branches: int  # C
    branch_length: int  # L
    blocks: Optional[QueryBlocks]  # on a GPU


class Runs(NamedTuple):
    """Consecutive slots of a step that attend in one call; KeyRuns.java cuts them. Empty unless the session is isolated."""

    slots: List[int]  # how many each run has
    keys: List[int]  # how many they read


def unpack_runs(table: Tensor) -> Runs:
    """The runs of a table [2, n] on the CPU."""
    slots: List[int] = table[0].tolist()
    keys: List[int] = table[1].tolist()
    return Runs(slots, keys)


def needs_eager(how: Attention) -> bool:
    """libtorch's fused attention has neither a soft cap nor sinks."""
    return how.cap > 0 or how.sinks is not None


def unpack(plan: Tensor, sizes: Tensor, beside: Tensor) -> PackedBatch:
    """The batch that PackedTokens describes by its plan() and sizes(), on the device of another tensor."""
    n: List[int] = sizes.tolist()
    T, R, P, C, L = n[0], n[1], n[2], n[3], n[4]
    parts = [T, T, R * P + C * L, T, C, C]
    blocks: Optional[QueryBlocks] = None
    if beside.is_cuda:
        _, positions, _, from_rows, parents, _ = plan.split(parts)
        in_branches = torch.floor_divide(from_rows - R * P, max(L, 1)) + R
        rows = torch.where(from_rows < R * P, torch.floor_divide(from_rows, P), in_branches)
        blocks = query_blocks(positions, rows, parents, R, beside)
    ids, positions, to_rows, from_rows, parents, lengths = plan.to(device=beside.device, non_blocking=True).split(parts)
    masks: Dict[int, Tuple[Optional[Tensor], Tensor]] = {}
    return PackedBatch(ids, positions, to_rows, from_rows, parents, lengths, masks, R, P, C, L, blocks)


def position_mask(queries: Tensor, keys: Tensor, window: int, like: Tensor) -> Tensor:
    """The additive mask [..., N] for the positions of queries [...] and keys [N], in the type of another tensor."""
    own = queries.unsqueeze(-1)
    blocked = (keys > own) | (keys <= own - window) if window > 0 else keys > own
    return torch.zeros(blocked.size(), dtype=like.dtype, device=like.device).masked_fill_(blocked, -float("inf"))


def causal_mask(length: int, window: int, like: Tensor) -> Tensor:
    """position_mask() [length, length] of a row with itself."""
    positions = torch.arange(length, device=like.device)
    return position_mask(positions, positions, window, like)


def packed_masks(batch: PackedBatch, window: int, like: Tensor) -> Tuple[Optional[Tensor], Tensor]:
    """The masks of roots [P, P], or None if that is just causal, and of branches [C, 1, L, P + L].

    Layers share them, because autograd keeps them until the backward pass.
    """
    if window not in batch.masks:
        C, L, P = batch.branches, batch.branch_length, batch.root_length
        keys, lengths = torch.arange(P, device=like.device), batch.lengths.view(C, 1, 1)
        to_root = position_mask(lengths - 1, keys, 0, like).expand(C, 1, L, P)
        if window > 0:
            to_root = position_mask(lengths + torch.arange(L, device=like.device), keys, window, like).add_(to_root)
        branches = torch.cat([to_root, causal_mask(L, window, like).expand(C, 1, L, L)], -1)
        roots = causal_mask(P, window, like) if window > 0 and window < P else None
        batch.masks[window] = (roots, branches)
    return batch.masks[window]


def attend(qkv: Tensor, batch: PackedBatch, how: Attention) -> Tensor:
    """With libtorch on a CPU: packed queries, keys and values [T, Q + 2 K, D] in float32 -> [T, Q D]."""
    heads, D = [how.heads, how.kv_heads, how.kv_heads], qkv.size(2)
    root_mask, branch_mask = packed_masks(batch, how.window, qkv)
    rows = pick(qkv.flatten(1), batch.to_rows)
    roots, branches = rows.split([batch.roots * batch.root_length, batch.branches * batch.branch_length])
    q, k, v = roots.view(batch.roots, batch.root_length, -1, D).transpose(1, 2).split(heads, 1)
    out = attention(q, k, v, root_mask, how)
    if batch.branches > 0:
        own = branches.view(batch.branches, batch.branch_length, -1, D).transpose(1, 2)
        q, own_k, own_v = own.split(heads, 1)
        k = torch.cat([k.index_select(0, batch.parents), own_k], 2)
        v = torch.cat([v.index_select(0, batch.parents), own_v], 2)
        out = torch.cat([out, attention(q, k, v, branch_mask, how)])
    return pick(out, batch.from_rows)


def attention(q: Tensor, k: Tensor, v: Tensor, mask: Optional[Tensor], how: Attention) -> Tensor:
    """Training: q [B, Q, L, D], k and v [B, K, N, D] -> [B L, Q D]; causal, or with an additive mask [B, 1, L, N] or [L, N]."""
    B, _, L, D = q.size()
    # While the scores are few enough to keep for the backward pass, eager attention is faster than fused attention.
    # On a GPU, the gradient of fused attention is not deterministic.
    if k.size(2) <= 4 * D or q.is_cuda or needs_eager(how):
        out = eager_attention(q, k, v, mask if mask is not None else causal_mask(L, 0, q), how)
    else:
        out = fused_attention(q, k, v, mask, how)
    return out.transpose(1, 2).reshape(B * L, -1)


def prompt_attention(q: Tensor, k: Tensor, v: Tensor, how: Attention) -> Tensor:
    """Prefill: q [B, Q, T, D], k and v [B, K, T, D] of right-padded prompts -> [B, T, Q D]."""
    B, T = q.size(0), q.size(2)
    if how.window == 0 and not needs_eager(how):
        return fused_attention(q, k, v, None, how).transpose(1, 2).reshape(B, T, -1)
    # Blocks of queries keep masks and scores linear in T.
    block = 128
    positions = torch.arange(T, device=q.device)
    parts: List[Tensor] = []
    for start in range(0, T, block):
        first = max(0, start - how.window) // block * block if how.window > 0 else 0
        end = start + block
        mask = position_mask(positions[start:end], positions[first:end], how.window, q)
        own_q, own_k, own_v = q[:, :, start:end], k[:, :, first:end], v[:, :, first:end]
        if needs_eager(how):
            parts.append(eager_attention(own_q, own_k, own_v, mask, how))
        else:
            parts.append(fused_attention(own_q, own_k, own_v, mask, how))
    return torch.cat(parts, 2).transpose(1, 2).reshape(B, T, -1)


def cache_mask(positions: Tensor, used: int, window: int, cache: Tensor) -> Tensor:
    """The additive mask [R, 1, 1, used] of one query per slot at positions [R], in the type of the cache."""
    # An idle slot's window may be past the keys in use, and an empty softmax would write NaN to its cache.
    queries = positions.clamp(max=used - 1) if window > 0 else positions
    return position_mask(queries.view(-1, 1, 1), torch.arange(used, device=cache.device), window, cache)


def cache_attention(q: Tensor, k: Tensor, v: Tensor, mask: Tensor, how: Attention) -> Tensor:
    """Decoding: q [R, Q, D], cached k and v [R, K, N, D] and their cache_mask() -> [R, Q D]."""
    R, K, N, D = k.size()
    if needs_eager(how):
        return eager_attention(q.unsqueeze(2), k, v, mask, how).view(R, -1)
    # The query heads that share a key are rows of one product.
    group = how.heads // K
    added = mask.expand(R, K if q.is_cuda else 1, group, N)
    return F.scaled_dot_product_attention(q.reshape(R, K, group, D), k, v, added, scale=how.scale).reshape(R, -1)


def runs_attention(q: Tensor, k: Tensor, v: Tensor, mask: Tensor, runs: Runs, how: Attention) -> Tensor:
    """cache_attention() of one run at a time. The mask must allow each slot, also an idle one, a key that its run reads."""
    if len(runs.slots) == 0:
        return cache_attention(q, k, v, mask, how)
    # Products of fewer than four rows round by their address, which depends on the thread that gets the slot.
    K, group = how.kv_heads, how.heads // how.kv_heads
    rows = max(4, group)
    q = F.pad(torch.unflatten(q, 1, [K, group]), [0, 0, 0, rows - group]).flatten(1, 2)
    sinks = how.sinks
    if sinks is not None:
        sinks = Sinks(F.pad(sinks.scores.view(K, group), [0, rows - group]).flatten(), None)
    how = Attention(K * rows, K, how.scale, how.window, how.cap, sinks)
    qs, ks, vs, masks = q.split(runs.slots), k.split(runs.slots), v.split(runs.slots), mask.split(runs.slots)
    parts: List[Tensor] = []
    for i, n in enumerate(runs.keys):
        own = [qs[i], ks[i].narrow(2, 0, n), vs[i].narrow(2, 0, n), masks[i].narrow(3, 0, n)]
        if runs.slots[i] * K > 1:
            parts.append(cache_attention(own[0], own[1], own[2], own[3], how))
        else:
            # A lone product would be split among the threads, which rounds differently.
            own = [x.expand([2] + list(x.size()[1:])) for x in own]
            parts.append(cache_attention(own[0], own[1], own[2], own[3], how)[:1])
    return torch.cat(parts).view(q.size(0), K, rows, -1)[:, :, :group].flatten(1)


def eager_attention(q: Tensor, k: Tensor, v: Tensor, mask: Tensor, how: Attention) -> Tensor:
    """[B, Q, L, D] from explicit float32 scores. The query heads that share a key are rows of one product."""
    B, Q, L, D = q.size()
    K, N = k.size(1), k.size(2)
    scores = ((q.float().reshape(B, K, -1, D) * how.scale) @ k.float().transpose(2, 3)).view(B, K, -1, L, N)
    weights = softmax_with(soft_cap(scores, how.cap).add_(mask.unsqueeze(-3)), how.sinks, [K, Q // K, 1, 1])
    return (weights.view(B, K, -1, N) @ v.float()).view(B, Q, L, D).type_as(q)


def fused_attention(q: Tensor, k: Tensor, v: Tensor, mask: Optional[Tensor], how: Attention) -> Tensor:
    """[B, Q, L, D] from libtorch's kernel, which keeps no scores and has no soft cap; causal without a mask."""
    group = how.heads // how.kv_heads
    k, v = repeat_heads(k, group), repeat_heads(v, group)
    return F.scaled_dot_product_attention(q, k, v, mask, is_causal=mask is None, scale=how.scale)


def pick(x: Tensor, index: Tensor) -> Tensor:
    """Rows of x by an index that has every one of them, in order, and no others unless it is longer."""
    return x if index.size(0) == x.size(0) else torch.embedding(x, index)
