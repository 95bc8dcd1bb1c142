"""Cuts packed tokens into blocks of queries, and finds the keys that each block can attend to."""

from typing import List, NamedTuple

import torch
from torch import Tensor

from flash_calls import FlashCalls, flash_calls


class QueryBlock(NamedTuple):
    """Ranges of packed tokens, each without its end."""

    start: int  # the queries
    end: int
    rows_start: int  # the rows that they are in
    rows_end: int
    roots_start: int  # the roots of those in branches; may be empty
    roots_end: int


class QueryBlocks(NamedTuple):
    """How attention on a GPU cuts a batch. gpu_attention.py chooses between the blocks and the calls for each layer."""

    ranges: List[QueryBlock]
    tokens: Tensor  # [T, 3]: each token's position, row, and root's row
    calls: FlashCalls
    longest: int  # tokens of the longest sequence, with its root


def block_length() -> int:
    """Queries per block. GpuMemory.java has the same number."""
    return 512


def query_blocks(positions: Tensor, rows: Tensor, parents: Tensor, roots: int, beside: Tensor) -> QueryBlocks:
    """The blocks for positions and rows [T] and the branches' parents [C], which are on the CPU so that no GPU is awaited."""
    bounds = torch.constant_pad_nd(torch.bincount(rows).cumsum(0), [1, 0])
    starts: List[int] = bounds.tolist()
    ranges: List[QueryBlock] = []
    for start in range(0, rows.size(0), block_length()):
        end = min(start + block_length(), rows.size(0))
        first, last = int(rows[start]), int(rows[end - 1])
        roots_start, roots_end = 0, 0
        if last >= roots:
            own = parents[max(0, first - roots) : last - roots + 1]
            roots_start, roots_end = starts[int(own.min())], starts[int(own.max()) + 1]
        ranges.append(QueryBlock(start, end, starts[first], starts[last + 1], roots_start, roots_end))
    tokens = torch.stack([positions, rows, torch.cat([torch.arange(roots), parents]).index_select(0, rows)], 1)
    branch_roots: List[int] = parents.tolist()
    calls = flash_calls(starts, branch_roots, beside)
    return QueryBlocks(ranges, tokens.to(device=beside.device, non_blocking=True), calls, int(positions.max()) + 1)
