"""What NetworkPolicy calls: the counterpart of api.py that is compiled once for each architecture.

A model comes as its weights by name, and the settings and RoPE frequencies of NetworkSettings. The weight lm_head.weight
is the LM head even if that is tied. api.py describes the other arguments.
"""

from typing import Dict, List

from torch import Tensor

from attention import unpack, unpack_runs
from batch import packed_batch
from divergence import teacher_tensors
from head import gradient_norms, head_logits
from matrix import Matrix
from network_decoding import append_tokens, feed_tokens, next_tokens, prefill_prompts, token_matrices
from network_heads import lm_head, scored_rows, scores_backward, scores_forward, write_outputs
from operands import Operands, for_decoding, with_scratch
from recording import begin_recording, end_recording
from sampling import Sampling
from scoring import scored
from spans import unpack_spans
from stages import infer, stages_backward, stages_forward
from tape import Net, Trained, network, with_operands


def score(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    types: Tensor,  # [T]: token type ids
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,  # [2]: temperature, LoRA scale
    out: Tensor,
) -> None:
    """Writes the scores of forward_pass() to out."""
    net = with_operands(network(weights, settings), with_scratch(extras))
    chosen = scored(selected, float(reals[0]), extras)
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    final = infer(net, batch)
    write_outputs(out, scores_forward(final, net, chosen), final, net, chosen)


def teach(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    types: Tensor,
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,
) -> List[Tensor]:
    """The forward pass of a teacher, which stops before the LM head; see teacher_tensors()."""
    net = with_operands(network(weights, settings), with_scratch(extras))
    final = infer(net, packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types))
    return teacher_tensors(scored_rows(final, net, scored(selected, float(reals[0]), extras)), lm_head(net))


def head_gradient_norms(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    types: Tensor,
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,
    lengths: Tensor,
    out: Tensor,
) -> None:
    """Writes the norm of each sequence's gradient with respect to the LM head to out."""
    net = with_operands(network(weights, settings), with_scratch(extras))
    chosen = scored(selected, float(reals[0]), extras)
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    final = infer(net, batch)
    h, logp = scored_rows(final, net, chosen), scores_forward(final, net, chosen)[0]
    out.copy_(gradient_norms(h, lm_head(net), chosen.targets, logp, lengths, chosen.temperature))


def forward_pass(
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    types: Tensor,
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,
    out: Tensor,
) -> List[Tensor]:
    """Writes the scores to out, and returns what backward_pass() takes as saved."""
    net = with_operands(network(weights, settings), with_scratch(extras))
    chosen = scored(selected, float(reals[0]), extras)
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    final, saved = stages_forward(net, batch)
    scores = scores_forward(final, net, chosen)
    write_outputs(out, scores, final, net, chosen)
    saved.extend([final, scores])
    return saved


def backward_pass(
    saved: List[Tensor],
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    types: Tensor,
    dscores: Tensor,
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    trained: Dict[str, Tensor],
    gradients: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,
) -> Tensor:
    """Adds to the gradients of the trained tensors: all weights, or an adapter with any value head."""
    net = with_operands(network(weights, settings), with_scratch(extras))
    chosen = scored(selected, float(reals[0]), extras)
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    scores, final = saved.pop(), saved.pop()
    dfinal = scores_backward(final, net, chosen, scores, dscores, gradients)
    stages_backward(net, batch, saved, dfinal, Trained(gradients, trained, float(reals[1])))
    return dscores


# ---- decoding: NetworkDecoding


def decoding_model(
    weights: Dict[str, Tensor], extras: Dict[str, Tensor], settings: Dict[str, Tensor], copies: Dict[str, Matrix]
) -> Net:
    """What the functions below take as net."""
    return with_operands(network(weights, settings), for_decoding(extras, copies))


def seeing_model(net: Net, images: Dict[str, Tensor]) -> Net:
    """decoding_model() for one call, with the extras that image_rows.py lists."""
    extras = net.operands.extras.copy()
    extras.update(images)
    return with_operands(net, Operands(extras, net.operands.copies, net.operands.kernels, None, False))


def matrices(net: Net, frequencies: Tensor) -> List[Matrix]:
    """What products() of api.py takes."""
    return token_matrices(net, frequencies)


def prefill(ids: Tensor, lengths: Tensor, pooled: bool, net: Net, frequencies: Tensor) -> List[Tensor]:
    """Returns the prompts' cache; see slots.py."""
    return prefill_prompts(ids, lengths, pooled, net, frequencies)


def append(
    cache: List[Tensor],
    tokens: Tensor,
    spans: Tensor,
    tables: Dict[str, Tensor],
    net: Net,
    frequencies: Tensor,
) -> None:
    """Adds tokens to slots, and replaces their last hidden states."""
    append_tokens(tokens, unpack_spans(spans), tables, cache, net, frequencies)


def step(
    cache: List[Tensor],
    net: Net,
    frequencies: Tensor,
    used: int,  # 0 to sample without feeding
    runs: Tensor,
    tables: Dict[str, Tensor],
    ends: Tensor,
    filters: Tensor,
    temperature: float,
    greedy: bool,
    filtered: bool,
    feed: Tensor,
    out: Tensor,
) -> int:
    """Feeds and samples a token for each slot, or records that."""
    recording = begin_recording(out) if out.is_cuda else -1
    fed = feed.to(device=frequencies.device, non_blocking=True)
    how = Sampling(ends, filters, temperature, greedy, filtered)
    out.copy_(next_tokens(fed, cache, used, unpack_runs(runs), tables, net, frequencies, how))
    if out.is_cuda:
        end_recording(recording)
    return recording


def next_logits(
    cache: List[Tensor],
    net: Net,
    frequencies: Tensor,
    used: int,
    runs: Tensor,
    tables: Dict[str, Tensor],
    feed: Tensor,
) -> Tensor:
    """Feeds as step() does, and returns float32 logits [R, V] instead of sampling."""
    fed = feed.to(device=frequencies.device, non_blocking=True)
    return head_logits(feed_tokens(fed, cache, used, unpack_runs(runs), tables, net, frequencies), lm_head(net))
