"""Cuts packed tokens into calls of FlashAttention, each over a batch of consecutive sequences."""

from typing import List, NamedTuple, Tuple

import torch
from torch import Tensor


class Extent(NamedTuple):
    """The queries of one sequence and the keys that they read, as ranges of packed tokens without their ends."""

    start: int
    end: int
    keys_start: int
    keys_end: int


class FlashCall(NamedTuple):
    whole: Extent  # of all its sequences
    bounds: Tensor  # [2, n + 1], int32: where each sequence's queries and keys begin, counted from the call's first
    most_queries: int
    most_keys: int


class FlashCalls(NamedTuple):
    own: List[FlashCall]  # each row attends to itself; together they cover all tokens in order
    shared: List[FlashCall]  # all branches of a root attend to that root, as one sequence
    starts: List[int]  # the arguments of flash_calls()
    parents: List[int]


class WindowCall(NamedTuple):
    """A call that reads a copy of its keys, in which each branch follows the end of its root."""

    call: FlashCall  # its keys are counted in the copy
    pieces: List[Tuple[int, int]]  # the ranges of packed tokens that are copied


def call_sequences() -> int:
    """The most sequences of a call, since the backward pass pads each with 128 tokens. GpuMemory.java has the same number."""
    return 64


def flash_calls(starts: List[int], parents: List[int], beside: Tensor) -> FlashCalls:
    """The calls for rows that begin at starts [R + C + 1], the last C of which continue the roots parents [C]."""
    roots = len(starts) - 1 - len(parents)
    own = [Extent(starts[row], starts[row + 1], starts[row], starts[row + 1]) for row in range(len(starts) - 1)]
    shared: List[Extent] = []
    for branch, root in enumerate(parents):
        start = shared.pop().start if branch > 0 and parents[branch - 1] == root else starts[roots + branch]
        shared.append(Extent(start, starts[roots + branch + 1], starts[root], starts[root + 1]))
    return FlashCalls(batched(own, beside), batched(shared, beside), starts, parents)


def window_calls(calls: FlashCalls, window: int, beside: Tensor) -> List[WindowCall]:
    """Covers all tokens in order. No call copies more keys than the batch has tokens, which bounds its memory."""
    starts, roots = calls.starts, len(calls.starts) - 1 - len(calls.parents)
    found: List[WindowCall] = []
    sequences: List[Extent] = []
    pieces: List[Tuple[int, int]] = []
    copied = 0
    for row in range(len(starts) - 1):
        own = [(starts[row], starts[row + 1])]
        if row >= roots and window > 1:
            root = calls.parents[row - roots]
            own.insert(0, (max(starts[root], starts[root + 1] - window + 1), starts[root + 1]))
        keys = sum([piece[1] - piece[0] for piece in own])
        if len(sequences) == call_sequences() or copied + keys > starts[-1]:
            found.append(WindowCall(flash_call(sequences, beside), pieces))
            sequences, pieces, copied = sequences[:0], pieces[:0], 0
        sequences.append(Extent(starts[row], starts[row + 1], copied, copied + keys))
        pieces.extend(own)
        copied += keys
    return found + [WindowCall(flash_call(sequences, beside), pieces)]


def batched(sequences: List[Extent], beside: Tensor) -> List[FlashCall]:
    """Joins sequences into calls. A root without branches ends a call, because a call's keys have no gaps."""
    calls: List[FlashCall] = []
    first = 0
    for end in range(1, len(sequences) + 1):
        if end == len(sequences) or end - first == call_sequences() or sequences[end].keys_start != sequences[end - 1].keys_end:
            calls.append(flash_call(sequences[first:end], beside))
            first = end
    return calls


def flash_call(sequences: List[Extent], beside: Tensor) -> FlashCall:
    whole = Extent(sequences[0].start, sequences[-1].end, sequences[0].keys_start, sequences[-1].keys_end)
    queries = [0] + [own.end - whole.start for own in sequences]
    keys = [0] + [own.keys_end - whole.keys_start for own in sequences]
    bounds = torch.tensor([queries, keys]).int().to(device=beside.device, non_blocking=True)
    # Any upper bound serves, and 1 would select the kernel for decoding.
    most_queries = max([2] + [own.end - own.start for own in sequences])
    return FlashCall(whole, bounds, most_queries, max([2] + [own.keys_end - own.keys_start for own in sequences]))
