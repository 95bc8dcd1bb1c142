"""What Java calls: each function here becomes a method of the script that libtorch loads (ScriptLinker).

DJL passes tensors, lists of tensors and numbers. A model comes as its weights, in the order of ParameterLayout, and as
extras (operands.py), frequencies, numbers and eps: see decoder(). Decoding takes what decoding_model() returns.
"""

from typing import Dict, List

import torch
from torch import Tensor

from adapters import add_adapter, by_matrix, joined_factors, replace_whole, whole_gradients
from attention import unpack, unpack_runs
from decoding import append_tokens, feed_tokens, next_tokens, prefill_pools, prefill_prompts
from divergence import teacher_tensors
from flash import has_flash
from guidance import list_candidates, sample_biased
from head import gradient_norms, head_logits, lm_head
from key_pool import copy_ranges, empty_pool, is_pool
from layers import rms_norm
from matrix import Matrix, product
from model import Decoder, decoder
from onednn import reordered
from operands import add_copies, for_decoding, no_operands, only_head, with_scratch
from optimizer import add_gradient, measure_gradient, update_shard
from paged_cache import paging_error
from recording import begin_recording, end_recording, forget, prepare_recording, replay
from reuse import keeping
from sampling import Sampling, filter_scores, sample
from scoring import scored, write_scores
from slots import by_layer, copy_slots, empty_slots, has_rows
from spans import unpack_spans
from training import Gradients, all_weights, backward, forward, layers_forward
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


def copy(to: Tensor, source: Tensor) -> None:
    to.copy_(source)


def round_copy(to: Tensor, source: Tensor, number: int) -> None:
    """copy() of float32, rounded to a type, whichever is held."""
    to.copy_(source if to.dtype == dtype(number) else source.to(dtype(number)))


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


# ---- the gradient pass: GradientAccumulator, DecoderPolicy.score


def forward_pass(
    plan: Tensor,  # see PackedTokens
    sizes: Tensor,  # see PackedTokens
    selected: Tensor,  # [2, N]: tokens that predict, ids that they are to predict
    weights: List[Tensor],
    extras: Dict[str, Tensor],
    frequencies: Tensor,
    numbers: Tensor,
    reals: Tensor,  # [2]: eps, temperature
    out: Tensor,  # [3 + n, N]: gets the scores of heads_forward(); see write_scores()
) -> List[Tensor]:
    """Returns what backward_pass() takes as saved."""
    model = decoder(weights, with_scratch(extras), frequencies, numbers, float(reals[0]))
    saved = forward(model, unpack(plan, sizes, frequencies), scored(selected, float(reals[1]), extras), True)
    write_scores(out, saved[-1], saved[-2])
    return saved


def score(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    weights: List[Tensor],
    extras: Dict[str, Tensor],
    frequencies: Tensor,
    numbers: Tensor,
    reals: Tensor,
    out: Tensor,
) -> None:
    """forward_pass() for its scores alone."""
    model = decoder(weights, with_scratch(extras), frequencies, numbers, float(reals[0]))
    saved = forward(model, unpack(plan, sizes, frequencies), scored(selected, float(reals[1]), extras), False)
    write_scores(out, saved[-1], saved[-2])


def teach(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    weights: List[Tensor],
    extras: Dict[str, Tensor],
    frequencies: Tensor,
    numbers: Tensor,
    reals: Tensor,
) -> List[Tensor]:
    """The forward pass of a teacher, which stops before the LM head; see teacher_tensors()."""
    model = decoder(weights, with_scratch(extras), frequencies, numbers, float(reals[0]))
    x = layers_forward(model, unpack(plan, sizes, frequencies), False)[-1]
    rows = scored(selected, float(reals[1]), extras).rows
    return teacher_tensors(rms_norm(x, model.norm, model.config.eps).index_select(0, rows), lm_head(model))


def head_gradient_norms(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    weights: List[Tensor],
    extras: Dict[str, Tensor],
    frequencies: Tensor,
    numbers: Tensor,
    reals: Tensor,
    lengths: Tensor,  # [S]: scored tokens of each sequence
    out: Tensor,  # [S]: gets the norms
) -> None:
    """How large the gradient of each sequence's log-probability is by the weights of the head."""
    model = decoder(weights, with_scratch(extras), frequencies, numbers, float(reals[0]))
    chosen = scored(selected, float(reals[1]), extras)
    saved = forward(model, unpack(plan, sizes, frequencies), chosen, False)
    out.copy_(gradient_norms(saved[-2], lm_head(model), chosen.targets, saved[-1][0], lengths, chosen.temperature))


def backward_pass(
    saved: List[Tensor],
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    dscores: Tensor,  # [3 + n, N]: derivatives of the loss by the scores
    weights: List[Tensor],
    extras: Dict[str, Tensor],
    gradients: List[Tensor],  # as the weights: gets the gradient of the loss added
    frequencies: Tensor,
    numbers: Tensor,
    reals: Tensor,
) -> Tensor:
    eps = float(reals[0])
    backward(
        decoder(weights, with_scratch(extras), frequencies, numbers, eps),
        all_weights(decoder(gradients, no_operands(), frequencies, numbers, eps)),
        unpack(plan, sizes, frequencies),
        scored(selected, float(reals[1]), extras),
        saved,
        dscores,
    )
    return dscores


def adapter_backward_pass(
    saved: List[Tensor],
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    dscores: Tensor,
    weights: List[Tensor],
    extras: Dict[str, Tensor],
    dadapter: Tensor,  # as the adapter: gets the gradient of the loss added
    cuts: Tensor,  # see by_matrix(), as rows
    rows: Tensor,
    wholes: Tensor,  # see whole_gradients()
    frequencies: Tensor,
    numbers: Tensor,
    reals: Tensor,  # [3]: eps, temperature, scale
) -> Tensor:
    """backward_pass() for an adapter alone: its factors, and the weights that it trains whole."""
    model = decoder(weights, with_scratch(extras), frequencies, numbers, float(reals[0]))
    adapters = by_matrix(dadapter, cuts, rows, float(reals[2]), len(model.layers))
    dweights = whole_gradients(dadapter, wholes, len(weights))
    backward(
        model,
        Gradients(decoder(dweights[:-1], only_head(dweights[-1]), frequencies, numbers, float(reals[0])), adapters),
        unpack(plan, sizes, frequencies),
        scored(selected, float(reals[1]), extras),
        saved,
        dscores,
    )
    return dscores


# ---- the optimizer on the device that computes: DeviceValues, DeviceShard


def add(to: Tensor, part: Tensor) -> None:
    add_gradient(to, part)


def measure(gradient: Tensor, out: Tensor) -> None:
    measure_gradient(gradient, out)


def update(
    weights: Tensor,
    first: Tensor,
    second: Tensor,
    gradient: Tensor,
    decaying: Tensor,
    settings: Tensor,
) -> None:
    update_shard(weights, first, second, gradient, decaying, settings)


# ---- generation: DecodingWeights, ComputedPrompts, AppendPass, SlotCache, CachedDecoding


def decoding_copies(weights: Dict[str, Tensor], transposed: Dict[str, Tensor], extras: Dict[str, Tensor]) -> Dict[str, Matrix]:
    """See add_copies(). Both paths use it, and name the LM head lm_head."""
    copies: Dict[str, Matrix] = {}
    add_copies(copies, weights, extras, False)
    add_copies(copies, transposed, extras, True)
    return copies


def decoding_model(
    weights: List[Tensor], extras: Dict[str, Tensor], frequencies: Tensor, numbers: Tensor, copies: Dict[str, Matrix], eps: float
) -> Decoder:
    """What the functions below take as model."""
    return decoder(weights, for_decoding(extras, copies), frequencies, numbers, eps)


def keeping_model(model: Decoder, activations: Tensor, first: int, count: int) -> Decoder:
    """The model for one call that feeds count tokens, and keeps their activations from row first on; see reuse.py."""
    return keeping(model, activations.narrow(0, first, count))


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


def matrices(model: Decoder) -> List[Matrix]:
    """The matrices that a token is multiplied by, with the LM head last."""
    found: List[Matrix] = []
    for w in model.layers:
        found.extend([w.qkv, w.output, w.gate_up, w.down])
    return found + [model.head]


def products(weights: List[Matrix], rows: int, scored: int) -> Tensor:
    """Multiplies rows by each of matrices(), and scored rows by the LM head: a bound for benchmarks."""
    out = weights[0].weight
    for i, w in enumerate(weights):
        columns = w.parts[0].columns if len(w.parts) > 0 else w.weight.size(1)
        x = torch.zeros([scored if i + 1 == len(weights) else rows, columns], dtype=w.weight.dtype, device=w.weight.device)
        out = product(x, w, None)
    return out


def prefill(
    ids: Tensor,  # [B, T]: prompts, padded on the right
    lengths: Tensor,  # [B]
    pooled: bool,
    model: Decoder,
) -> List[Tensor]:
    """The prompts' cache [2 layers, B, K, T, D] or their pools, and last hidden states [B, H]."""
    if pooled:
        return prefill_pools(ids, lengths, model)
    cache, last = prefill_prompts(ids, lengths, model)
    return [cache, last]


def append(
    cache: List[Tensor],  # a session's; must have room for the tokens
    tokens: Tensor,  # [2, T]: ids and positions, packed
    spans: Tensor,  # [n, 4]: see Span; tokens outside them are padding
    tables: Dict[str, Tensor],  # see slots.py
    model: Decoder,
) -> None:
    """Prefills at an offset: adds tokens to slots, and replaces their last hidden states. No other slot changes."""
    append_tokens(tokens, unpack_spans(spans), tables, cache, model)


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


def step(
    cache: List[Tensor],  # see slots.py
    model: Decoder,
    used: int,  # no position from there on is read; unless it is 0, the slots whose keep is 0 are fed first
    runs: Tensor,  # [2, n]: see Runs; only a cache that grows needs them
    tables: Dict[str, Tensor],  # see slots.py
    ends: Tensor,  # see Sampling, as the next four
    filters: Tensor,
    temperature: float,
    greedy: bool,
    filtered: bool,
    feed: Tensor,  # [5, R] for the first R slots: token, position, keep, too short, uniform
    out: Tensor,  # [4, R]: gets the tokens drawn, and what sample() says of them
) -> int:
    """Feeds and draws a token for each slot.

    If feed, out and the tables are on the GPU, it only records the step, and returns the number for replay_step().
    """
    recording = begin_recording(out) if out.is_cuda else -1
    # float32 has all tokens and positions exactly.
    fed = feed.to(device=cache[0].device, non_blocking=True)
    how = Sampling(ends, filters, temperature, greedy, filtered)
    out.copy_(next_tokens(fed, cache, used, unpack_runs(runs), tables, model, how))
    if out.is_cuda:
        end_recording(recording)
    return recording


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


def layer_entries(entries: List[Tensor]) -> List[Tensor]:
    return by_layer(entries)


def empty_pages(prompts: List[Tensor], slots: int, sizes: Tensor) -> List[Tensor]:
    """empty_cache() with pages, for the layer_entries() of a prefill. sizes [layers, 2]: the pages, and their tokens."""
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


def next_logits(
    cache: List[Tensor],
    model: Decoder,
    used: int,
    runs: Tensor,
    tables: Dict[str, Tensor],
    feed: Tensor,
) -> Tensor:
    """Feeds as step() does, and returns float32 logits [R, V] instead of sampling."""
    fed = feed.to(device=cache[0].device, non_blocking=True)
    return head_logits(feed_tokens(fed, cache, used, unpack_runs(runs), tables, model), lm_head(model))


def peek(logits: Tensor, temperature: float, named: Tensor, top: Tensor, named_logp: Tensor, entropy: Tensor) -> None:
    list_candidates(logits, temperature, named, top, named_logp, entropy)


def biased_step(
    logits: Tensor,
    others: Tensor,
    named: Tensor,
    shifts: Tensor,
    ends: Tensor,
    filters: Tensor,
    temperature: float,
    greedy: bool,
    filtered: bool,
    feed: Tensor,
    out: Tensor,
) -> None:
    sample_biased(logits, others, named, shifts, feed, Sampling(ends, filters, temperature, greedy, filtered), out)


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
