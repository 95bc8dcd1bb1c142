"""The tokens that an architecture computes, packed without padding: for training and scoring, or for decoding."""

from typing import Dict, List, NamedTuple, Optional, Tuple

import torch
from torch import Tensor

from attention import PackedBatch
from cached import Cache
from image_rows import embeddable_ids, multimodal_angles
from tape import Net, setting


class Shared(NamedTuple):
    """What the stages of one call pass on besides their outputs; see shared_tensors.py."""

    values: Dict[int, Tensor]  # by key
    gradients: Dict[int, Tensor]  # by key: the sum over the stages that the backward pass has done
    entries: Dict[int, Tensor]  # of the cache, by layer


class Batch(NamedTuple):
    ids: Tensor  # [T]; 0 for the tokens of an image
    positions: Tensor  # [T]: the index of each token in its sequence
    types: Tensor  # [T]: an encoder's token type ids; 0 in a decoder
    cos: List[Tensor]  # one for each RoPE table; see rotary_angles()
    sin: List[Tensor]
    query_scales: Optional[Tensor]  # see query_scales()
    matrices: Dict[int, Tensor]  # rotation_matrices() by table, filled on first use where libtorch decodes
    packed: Optional[PackedBatch]  # in training and scoring
    cache: Optional[Cache]  # in decoding
    shared: Shared


def nothing_shared() -> Shared:
    none: Dict[int, Tensor] = {}
    return Shared(none, none.copy(), none.copy())


def packed_batch(net: Net, frequencies: Tensor, packed: PackedBatch, types: Tensor) -> Batch:
    cos, sin = rotary_tables(net, frequencies, packed.positions)
    types = types.to(device=frequencies.device, non_blocking=True)
    none: Dict[int, Tensor] = {}
    ids, scales = embeddable_ids(packed.ids, net), query_scales(net, packed.positions)
    return Batch(ids, packed.positions, types, cos, sin, scales, none, packed, None, nothing_shared())


def cached_batch(net: Net, frequencies: Tensor, ids: Tensor, positions: Tensor, cache: Cache) -> Batch:
    cos, sin = rotary_tables(net, frequencies, positions)
    none: Dict[int, Tensor] = {}
    types, scales = torch.zeros_like(ids), query_scales(net, positions)
    return Batch(embeddable_ids(ids, net), positions, types, cos, sin, scales, none, None, cache, nothing_shared())


def packed_rows(batch: Batch) -> PackedBatch:
    """The roots and branches of a batch that is not being decoded."""
    packed = batch.packed
    assert packed is not None, "a decoding batch has no packed rows"
    return packed


def rotary_tables(net: Net, frequencies: Tensor, positions: Tensor) -> Tuple[List[Tensor], List[Tensor]]:
    """Cosines and sines for each of the model's RoPE tables, whose frequencies are concatenated."""
    cosines: List[Tensor] = []
    sines: List[Tensor] = []
    start = 0
    for table, size in enumerate(net.settings["rope.sizes"]):
        own = frequencies.narrow(0, start, int(size))
        cos, sin = multimodal_angles(positions, own, net.settings["rope.factors"][table], net)
        cosines.append(cos)
        sines.append(sin)
        start += int(size)
    return cosines, sines


def query_scales(net: Net, positions: Tensor) -> Optional[Tensor]:
    """The factors [T, 1, 1] of the queries in self_attention(), if the model has any; see LlamaVariant.QueryScaling."""
    if "queries.beta" not in net.settings:
        return None
    # In float64, so that every instruction set gives the same float32.
    steps = torch.floor_divide(positions, int(setting(net, "queries.positions"))).double()
    return (torch.log1p(steps) * setting(net, "queries.beta") + 1).float().view(-1, 1, 1)
