"""Arranges the tokens of a mixture's E experts for batched products on a GPU.

Each of T tokens makes k choices. An expert has a row for each token that chose it, and is padded to the same number of rows
as the other experts of its batch.
"""

from typing import List, NamedTuple

import torch
from torch import Tensor


class ExpertRows(NamedTuple):
    table: Tensor  # [2, n], on the CPU: the experts in the order of their rows, and how many each has with padding
    choices: Tensor  # [R]: the choice in each row. In sorted_rows(), padding has T k or more
    places: Tensor  # [T, k]: the row of each choice
    complete: bool  # every expert has a row for every token


class ExpertBatch(NamedTuple):
    """The linear layers of g experts that one product multiplies by, and the range of their rows."""

    modules: List[str]
    start: int
    end: int


def batch_values() -> int:
    """The most values in the matrices of a batch of several experts. ExpertMemory.java has the same number."""
    return 1 << 26


def complete_rows(chosen: Tensor, experts: int) -> ExpertRows:
    """For a decoding step, which is bound by reading the weights. No shape depends on the chosen experts [T, k]."""
    T, device = chosen.size(0), chosen.device
    hits = chosen == torch.arange(experts, device=device).view(-1, 1, 1)
    choices = (hits * torch.arange(chosen.numel(), device=device).view_as(chosen)).sum(2).flatten()
    places = torch.arange(T, device=device).unsqueeze(1).add(chosen, alpha=T)
    return ExpertRows(torch.tensor([list(range(experts)), [T] * experts]), choices, places, True)


def sorted_rows(chosen: Tensor) -> ExpertRows:
    """Waits for the chosen experts [T, k], and orders them by their numbers of tokens. Those without any get no rows."""
    on_host = chosen.flatten().cpu()
    counts, experts = torch.bincount(on_host).sort(descending=True, stable=True)
    used: List[int] = counts[counts > 0].tolist()
    padded = torch.tensor(padded_counts(used))
    ranks = torch.cat([experts.argsort().index_select(0, on_host), torch.repeat_interleave(padded - counts[: len(used)])])
    choices = ranks.int().to(device=chosen.device, non_blocking=True).argsort(stable=True)
    places = choices.int().argsort()[: chosen.numel()].view_as(chosen)
    return ExpertRows(torch.stack([experts[: len(used)], padded]), choices, places, False)


def padded_counts(counts: List[int]) -> List[int]:
    """Raises runs of descending counts to their first. A run ends before that would add more than a quarter to its sum."""
    padded: List[int] = []
    first, total = 0, 0
    for i, count in enumerate(counts):
        total += count
        if 4 * (i - first + 1) * counts[first] > 5 * total:
            first, total = i, count
        padded.append(counts[first])
    return padded


def batches_of(rows: ExpertRows, module: str, projection: str, values: int) -> List[ExpertBatch]:
    """The batches of the linear layers MODULE.EXPERT.PROJECTION, whose matrices each have some number of values."""
    table: List[List[int]] = rows.table.tolist()
    experts, counts = table
    prefix, suffix, most = module + ".", "." + projection, max(1, batch_values() // values)
    batches: List[ExpertBatch] = []
    first, start = 0, 0
    for end in range(1, len(experts) + 1):
        if end == len(experts) or counts[end] != counts[first] or end - first == most:
            modules = [prefix + str(expert) + suffix for expert in experts[first:end]]
            batches.append(ExpertBatch(modules, start, start + len(modules) * counts[first]))
            first, start = end, batches[-1].end
    return batches


def in_rows(x: Tensor, rows: ExpertRows) -> Tensor:
    """Values for each token [T, ...] or for each choice [T k, ...] -> those of each row [R, ...]. Padding repeats some."""
    count = rows.places.numel()
    choices = rows.choices if rows.complete else rows.choices % count
    return x.index_select(0, choices if x.size(0) == count else torch.floor_divide(choices, rows.places.size(1)))


def by_expert(x: Tensor, batch: ExpertBatch) -> Tensor:
    """All rows [R, ...] -> a view of the batch's, [g, rows of each, ...]."""
    return torch.unflatten(x[batch.start : batch.end], 0, [len(batch.modules), -1])
