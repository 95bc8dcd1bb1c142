"""Blocks that carry a state of fixed size from token to token: a causal convolution and the gated delta rule.

Like attend(), they take packed tokens [T, ...]. In training, a root starts from zeros and a branch from its root's final
state, through which its gradient flows. In decoding, each slot has a state. Padding and idle slots never change one.
"""

from typing import List, Tuple

import torch
from torch import Tensor

from attention import PackedBatch, pick
from batch import Batch, packed_rows
from cached import Cache, as_rows, as_tokens, slot_state
from delta import DeltaInputs, delta_scan, delta_step, whole_chunks
from layers import repeat_heads


def causal_conv(x: Tensor, kernel: Tensor, batch: Batch) -> Tensor:
    """Depthwise convolution of x [T, C] with a kernel [C, 1, W], over each token and the W - 1 before it; [T, C]."""
    taps = kernel.squeeze(1).t().contiguous()
    if taps.size(0) == 1:
        return x * taps
    shape = [taps.size(0) - 1, x.size(1)]
    cache = batch.cache
    if cache is not None:
        state = slot_state(cache, shape, x)
        if len(cache.spans) > 0:
            return convolve_spans(x, taps, cache, state)
        out, final = convolve(as_rows(x, cache), taps, cache.valid, state)
        state.copy_(final)
        return as_tokens(out, cache)
    packed = packed_rows(batch)
    rows, valid = padded_rows(x, packed), valid_tokens(packed)
    out, final = convolve(rows[0], taps, valid[0], x.new_zeros([packed.roots] + shape))
    outputs = [out]
    if packed.branches > 0:
        outputs.append(convolve(rows[1], taps, valid[1], inherited(final, packed))[0])
    return packed_tokens(outputs, packed)


def delta_rule(q: Tensor, k: Tensor, v: Tensor, g: Tensor, beta: Tensor, batch: Batch) -> Tensor:
    """The rule of delta.py for q and k [T, K, Dk], v [T, N, Dv], g and beta [T, N]; [T, N, Dv].

    Each query and key head serves N / K consecutive value heads.
    """
    inputs, shape = [q, k, v, g, beta], [v.size(1), k.size(2), v.size(2)]
    cache = batch.cache
    if cache is not None:
        state = slot_state(cache, shape, v)
        if len(cache.spans) > 0:
            return delta_spans(inputs, cache, state)
        x = delta_inputs([as_rows(part, cache) for part in inputs], cache.valid)
        if not cache.prefill:
            return delta_step(x, state).squeeze(2)
        out, final = delta_scan(whole_chunks(x), state)
        state.copy_(final)
        return as_tokens(out[:, :, : x.q.size(2)].transpose(1, 2), cache)
    packed = packed_rows(batch)
    rows, valid = [padded_rows(part, packed) for part in inputs], valid_tokens(packed)
    out, final = delta_scan(delta_inputs([part[0] for part in rows], valid[0]), v.new_zeros([packed.roots] + shape))
    outputs = [out.transpose(1, 2)]
    if packed.branches > 0:
        out, _ = delta_scan(delta_inputs([part[1] for part in rows], valid[1]), inherited(final, packed))
        outputs.append(out.transpose(1, 2))
    return packed_tokens(outputs, packed).view(v.size())


def convolve_spans(x: Tensor, taps: Tensor, cache: Cache, states: Tensor) -> Tensor:
    """causal_conv() in an append: each span continues from its slot's row of states [S, W - 1, C], and updates it."""
    out = x.new_zeros(x.size())
    for span in cache.spans:
        state = states[span.row : span.row + 1]
        own, final = convolve(x[span.start : span.end].unsqueeze(0), taps, cache.valid[:, span.start : span.end], state)
        state.copy_(final)
        out[span.start : span.end].copy_(own[0])
    return out


def delta_spans(inputs: List[Tensor], cache: Cache, states: Tensor) -> Tensor:
    """delta_rule() in an append: each span continues from its slot's row of states [S, N, Dk, Dv], and updates it."""
    out = inputs[2].new_zeros(inputs[2].size())
    for span in cache.spans:
        state = states[span.row : span.row + 1]
        x = delta_inputs([part[span.start : span.end].unsqueeze(0) for part in inputs], cache.valid[:, span.start : span.end])
        own, final = delta_scan(whole_chunks(x), state)
        state.copy_(final)
        out[span.start : span.end].copy_(own[0, :, : x.q.size(2)].transpose(0, 1))
    return out


def convolve(x: Tensor, taps: Tensor, valid: Tensor, before: Tensor) -> Tuple[Tensor, Tensor]:
    """Rows x [B, L, C] that follow the inputs before [B, W - 1, C] -> outputs [B, L, C] and the last W - 1 valid inputs.

    Unlike conv1d, a sum of shifted rows rounds alike at every length and has a deterministic gradient on a GPU.
    """
    length, inputs = x.size(1), torch.cat([before, x], 1)
    out = inputs[:, :length] * taps[0]
    for shift in range(1, taps.size(0)):
        out = out + inputs[:, shift : shift + length] * taps[shift]
    last = valid.sum(1, keepdim=True) + torch.arange(before.size(1), device=x.device)
    return out, inputs.gather(1, last.unsqueeze(2).expand_as(before))


def delta_inputs(rows: List[Tensor], valid: Tensor) -> DeltaInputs:
    """The arguments of delta_rule() as rows [B, L, ...], without effect on the state where valid [B, L] is False."""
    q, k, v, g, beta = [part.transpose(1, 2) for part in rows]
    g, beta = [gate.masked_fill(~valid.unsqueeze(1), 0.0).unsqueeze(3) for gate in [g, beta]]
    group = v.size(1) // k.size(1)
    return DeltaInputs(repeat_heads(q, group), repeat_heads(k, group), v, g, beta)


def padded_rows(x: Tensor, packed: PackedBatch) -> List[Tensor]:
    """Packed tokens [T, ...] -> the rows of roots [R, P, ...] and of branches [C, L, ...]."""
    return split_rows(torch.unflatten(pick(x.flatten(1), packed.to_rows), 1, x.size()[1:]), packed)


def valid_tokens(packed: PackedBatch) -> List[Tensor]:
    """[R, P] and [C, L]: False for the padding in padded_rows()."""
    indices = torch.arange(packed.to_rows.size(0), device=packed.to_rows.device)
    return split_rows(packed.from_rows.index_select(0, packed.to_rows) == indices, packed)


def split_rows(x: Tensor, packed: PackedBatch) -> List[Tensor]:
    R, P, C, L = packed.roots, packed.root_length, packed.branches, packed.branch_length
    roots, branches = torch.split(x, [R * P, C * L])
    return [torch.unflatten(roots, 0, [R, P]), torch.unflatten(branches, 0, [C, L])]


def packed_tokens(rows: List[Tensor], packed: PackedBatch) -> Tensor:
    """The inverse of padded_rows(), with each token's values flattened."""
    return pick(torch.cat([part.flatten(2).flatten(0, 1) for part in rows]), packed.from_rows)


def inherited(states: Tensor, packed: PackedBatch) -> Tensor:
    """The roots' states [R, ...] -> that of each branch's root [C, ...]. embedding() sums its gradient in a fixed order."""
    return torch.unflatten(torch.embedding(states.flatten(1), packed.parents), 1, states.size()[1:])
