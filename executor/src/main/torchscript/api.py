"""What Java calls without a model: each function here becomes a method of the script that libtorch loads (ScriptLinker).

DJL passes tensors, lists of tensors and numbers. network_api.py has the calls that run an architecture.
"""

from typing import Dict, List

import torch
from torch import Tensor

from adapters import add_adapter, joined_factors, replace_whole
from flash import has_flash
from guidance import Rules, apply_rules, bias_of, list_candidates, sample_biased
from key_pool import copy_ranges, empty_pool, is_pool
from matrix import Matrix, product
from onednn import reordered
from operands import add_copies
from optimizer import add_gradient, measure_gradient, update_shard
from paged_cache import paging_error
from peer_copies import brought, copies_arrive, copy_vector
from recording import forget, prepare_recording, replay
from sampling import Sampling, filter_scores, sample
from slots import copy_slots, empty_slots, has_rows
from weights import cut, dtype

# ---- weights: FlatVector, ParameterLayout, Adapter


def vector(beside: Tensor, of: Tensor) -> Tensor:
    """A vector without values, on the device of another tensor. of [2]: its size, and libtorch's number of its type."""
    return torch.empty([int(of[0])], dtype=dtype(int(of[1])), device=beside.device)


def map_file(file: Dict[str, Tensor]) -> Tensor:
    """A file as a vector. The one key is its path, and the value is as in vector(). A private mapping only reads the file."""
    path, of = list(file.items())[0]
    return torch.from_file(path, False, int(of[0]), dtype=dtype(int(of[1])))


def views(flat: Tensor, cuts: Tensor) -> List[Tensor]:
    return cut(flat, cuts)


def piece(flat: Tensor, offset: int, count: int) -> Tensor:
    return flat.narrow(0, offset, count)


def low_rank_product(a: Tensor, b: Tensor, transposed: bool) -> Tensor:
    """Returns B A or its transpose, flattened. a [r, inputs], b [outputs, r]."""
    return (a.t() @ b.t() if transposed else b @ a).flatten()


def copy(to: Tensor, source: Tensor, through_host: bool) -> None:
    copy_vector(to, source, through_host)


def round_copy(to: Tensor, source: Tensor, through_host: bool, number: int) -> None:
    """copy() of float32, rounded to a type, whichever is held."""
    copy_vector(to, source if to.dtype == dtype(number) else source.to(dtype(number)), through_host)


def check_copies(target: Tensor, origin: Tensor) -> bool:
    return copies_arrive(target, origin)


def zero(flat: Tensor) -> None:
    flat.zero_()


def factors(adapter: Tensor, cuts: Tensor, joins: Tensor, scale: Tensor, like: Tensor) -> List[Tensor]:
    return joined_factors(adapter, cuts, joins, float(scale), like.dtype)


def rounded_views(adapter: Tensor, cuts: Tensor, number: Tensor, like: Tensor) -> List[Tensor]:
    """views() of float32, rounded to a type, and held in that of another tensor. Only rounding copies them."""
    return [view.to(dtype(int(number))).to(like.dtype) for view in cut(adapter, cuts)]


def adapt(weights: Tensor, adapter: Tensor, cuts: Tensor, transposed: Tensor, wholes: Tensor, scale: float, number: int) -> None:
    add_adapter(weights, adapter, cuts, transposed, scale, dtype(number))
    replace_whole(weights, adapter, wholes, dtype(number))


# ---- the optimizer on the device that computes: DeviceValues, DeviceShard


def add(to: Tensor, part: Tensor, through_host: bool) -> None:
    add_gradient(to, part, through_host)


def measure(gradient: Tensor, out: Tensor) -> None:
    measure_gradient(gradient, out)


def update(
    weights: Tensor,
    first: Tensor,
    second: Tensor,
    gradient: Tensor,
    through_host: bool,
    decaying: Tensor,
    settings: Tensor,
) -> None:
    # The gradient is on another GPU if no lane had work on this one.
    update_shard(weights, first, second, brought(gradient, weights, through_host), decaying, settings)


# ---- generation: DecodingWeights, ComputedPrompts, AppendPass, SlotCache, CachedDecoding


def decoding_copies(weights: Dict[str, Tensor], transposed: Dict[str, Tensor], extras: Dict[str, Tensor]) -> Dict[str, Matrix]:
    """See add_copies(). The LM head is named lm_head."""
    copies: Dict[str, Matrix] = {}
    add_copies(copies, weights, extras, False)
    add_copies(copies, transposed, extras, True)
    return copies


def first_math(one: Tensor) -> List[Tensor]:
    """Applies each function that libtorch leaves to MKL's vector math, in float32 and float64, to a tensor [1]."""
    results: List[Tensor] = []
    for x in [one.float(), one.double()]:
        results.extend([x.sqrt(), x.exp(), x.log(), x.log2(), x.log10(), x.trunc(), x.erf(), x.erfc(), x.erfinv()])
        results.extend([x.sin(), x.cos(), x.tan(), x.tanh(), x.asin(), x.acos(), x.atan()])
    return results


def first_solution(beside: Tensor) -> Tensor:
    """Solves a triangular system on the device of another tensor; see LinearAlgebra.java."""
    identity = torch.eye(2, device=beside.device)
    return torch.ops.aten.linalg_solve_triangular(identity, identity, upper=False, unitriangular=True)


def multiplies(number: int) -> None:
    """Fails where this processor has no instructions for products of a type."""
    reordered(torch.zeros([16, 16], dtype=dtype(number)))


def wait(x: Tensor) -> None:
    """Returns when a GPU is done with what was asked of it, for those who take the time."""
    float(x.flatten()[0])


def products(weights: List[Matrix], rows: int, scored: int) -> Tensor:
    """Multiplies rows by each of matrices() of network_api.py, and scored rows by the LM head: a bound for benchmarks."""
    out = weights[0].weight
    for i, w in enumerate(weights):
        columns = w.parts[0].columns if len(w.parts) > 0 else w.weight.size(1)
        x = torch.zeros([scored if i + 1 == len(weights) else rows, columns], dtype=w.weight.dtype, device=w.weight.device)
        out = product(x, w, None)
    return out


def empty_cache(prompts: List[Tensor], slots: int, tokens: int) -> List[Tensor]:
    """A session's cache for what a prefill returned; see slots.py."""
    return [empty_slots(entry, slots, tokens) for entry in prompts]


def seat(cache: List[Tensor], prompts: List[Tensor], seats: Tensor, used: int) -> None:
    """Copies prompts seats[0], none longer than used, to the slots seats[1]."""
    seats = seats.to(device=cache[0].device, non_blocking=True)
    for source, target in zip(prompts, cache):
        copy_slots(source, target, seats, used)


def move(cache: List[Tensor], rows: Tensor, used: int) -> None:
    """Copies slots rows[0] to the slots rows[1], all at once, so that they can be exchanged."""
    rows = rows.to(device=cache[0].device, non_blocking=True)
    for entry in cache:
        copy_slots(entry, entry, rows, used)


def slots_from(cache: List[Tensor], first: int) -> List[Tensor]:
    """Views of the cache without its first slots."""
    rest: List[Tensor] = []
    for entry in cache:
        rest.append(entry if not has_rows(entry) else entry[first:] if entry.dim() == 2 else entry[:, first:])
    return rest


def grow(entry: Tensor, tokens: int) -> Tensor:
    """An entry of the cache with room for more tokens."""
    if entry.dim() == 2:
        return entry
    out = empty_slots(entry, entry.size(1), tokens)
    out[:, :, :, : entry.size(3)].copy_(entry)
    return out


def copy_places(cache: List[Tensor], sources: List[Tensor], copies: Tensor) -> None:
    """copy_ranges() to each pool of a cache, from that of a prefill or from itself."""
    for source, target in zip(sources, cache):
        if is_pool(target):
            copy_ranges(source, target, copies)


def repack(pool: Tensor, places: int, copies: Tensor) -> Tensor:
    """A pool of another size, with the ranges that are still in use."""
    out = empty_pool(pool, places)
    copy_ranges(pool, out, copies)
    return out


def prepare_capture(beside: Tensor) -> None:
    prepare_recording(beside)


def replay_step(recording: int, tensors: List[Tensor], recorded: List[Tensor]) -> None:
    """tensors: a step's inputs, and last its output. recorded: those on the GPU that step() was given in their place."""
    for source, target in zip(tensors[:-1], recorded[:-1]):
        target.copy_(source, non_blocking=True)
    replay(recording)
    tensors[-1].copy_(recorded[-1])


def forget_step(recording: int) -> None:
    forget(recording)


# ---- pages: PagedCache, PagingCheck


def empty_pages(prompts: List[Tensor], slots: int, sizes: Tensor) -> List[Tensor]:
    """empty_cache() with pages, for the entries of a prefill. sizes [layers, 2]: the pages, and their tokens."""
    left: List[List[int]] = sizes.tolist()
    cache: List[Tensor] = []
    for entry in prompts:
        shape = [slots, entry.size(1)] if entry.dim() == 2 else left.pop(0) + [2 * entry.size(2) * entry.size(4)]
        cache.append(entry.new_zeros(shape))
    return cache


def fill_pages(layers: List[Tensor], prompts: List[Tensor], copies: Tensor) -> None:
    """Copies tokens of a prefill to pages. copies [n, 3]: the prompt, the position in it, and the place."""
    rows, positions, places = copies.to(device=layers[0].device, non_blocking=True).unbind(1)
    for source, pages in zip(prompts, layers):
        pages.flatten(0, 1).index_copy_(0, places, source.permute(1, 3, 0, 2, 4)[rows, positions].flatten(1))


def copy_pages(layers: List[Tensor], copies: Tensor) -> None:
    """Copies the pages copies[0] to the pages copies[1]; all are read before any is written."""
    copies = copies.to(device=layers[0].device, non_blocking=True)
    for pages in layers:
        pages.index_copy_(0, copies[1], pages.index_select(0, copies[0]))


def takes_flash(head_size: int, beside: Tensor) -> bool:
    return has_flash(head_size, beside.to(torch.bfloat16))


def check_pages(q: Tensor, pages: Tensor, table: Tensor, positions: Tensor, window: int) -> float:
    return paging_error(q.to(torch.bfloat16), pages.to(torch.bfloat16), table, positions, window)


# ---- guided decoding: GuidedStep


def peek(logits: Tensor, temperature: float, named: Tensor, top: Tensor, named_logp: Tensor, entropy: Tensor) -> None:
    list_candidates(logits, temperature, named, top, named_logp, entropy)


def biased_step(
    logits: Tensor,
    others: Tensor,
    named: Tensor,
    shifts: Tensor,
    repeated: Tensor,
    penalty: float,
    suppressed: Tensor,
    ends: Tensor,
    filters: Tensor,
    temperature: float,
    greedy: bool,
    filtered: bool,
    feed: Tensor,
    out: Tensor,
) -> None:
    bias = bias_of(logits, others, named, shifts)
    apply_rules(bias, logits, Rules(repeated, penalty, suppressed), temperature)
    sample_biased(logits, bias, feed, Sampling(ends, filters, temperature, greedy, filtered), out)


# ---- sampling alone, for its tests


def draw(
    logits: Tensor,
    uniforms: Tensor,
    too_short: Tensor,
    ends: Tensor,
    filters: Tensor,
    temperature: float,
    greedy: bool,
    filtered: bool,
    out: Tensor,
) -> Tensor:
    return sample(logits, uniforms, too_short, Sampling(ends, filters, temperature, greedy, filtered), out)


def distribution(logits: Tensor, filters: Tensor, temperature: float) -> Tensor:
    return filter_scores(logits / temperature, filters).softmax(-1)
