"""What TorchPolicy and DecodingCalls call. Unlike api.py, it is compiled once for each architecture.

A model comes as its weights by name, their extras (operands.py), and the settings and RoPE frequencies of NetworkSettings. The
weight lm_head.weight is the LM head even if that is tied. Decoding takes what decoding_model() returns.

Of a model that is divided among GPUs, each part takes its own weights (parts.py). pass_on() runs the parts before the last.

Shapes in all files: T tokens, H hidden size, I intermediate size, V vocabulary, Q query heads, K key/value heads, D head size.
"""

from typing import Dict, List

import torch
from torch import Tensor

from attention import unpack, unpack_runs
from batch import packed_batch
from divergence import teacher_tensors
from head import gradient_norms, head_logits
from matrix import Matrix
from network_decoding import append_tokens, feed_tokens, prefill_prompts, token_matrices
from network_heads import lm_head, scored_rows, scores_backward, scores_forward, write_outputs
from operands import assemble, for_decoding, with_extras, with_scratch
from parts import is_first_part, is_last_part, received, sent
from recording import begin_recording, end_recording
from sampling import Sampling, sample_next
from scoring import scored
from spans import unpack_spans
from stages import infer, language_net, stages_backward, stages_forward
from tape import Net, Trained, with_operands


def pass_on(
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
    """Takes the arguments of the next three functions, and returns what this part sends to the next."""
    net = language_net(weights, settings, with_scratch(extras))
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    return sent(infer(net, batch), batch.shared.values)


def score(
    plan: Tensor,  # see PackedTokens
    sizes: Tensor,  # see PackedTokens
    selected: Tensor,  # [2, N]: tokens that predict, ids that they are to predict
    types: Tensor,  # [T]: token type ids
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,  # [2]: temperature, LoRA scale
    out: Tensor,  # [3 + n, N]: gets the scores of heads_forward(); see write_scores()
) -> None:
    """forward_pass() for its scores alone."""
    net = language_net(weights, settings, with_scratch(extras))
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
    net = language_net(weights, settings, with_scratch(extras))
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
    lengths: Tensor,  # [S]: scored tokens of each sequence
    out: Tensor,  # [S]
) -> None:
    """Writes the norm of each sequence's gradient with respect to the LM head to out."""
    net = language_net(weights, settings, with_scratch(extras))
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
    """Writes the scores to out, and returns what backward_pass() takes as saved.

    A part before the last writes none. It appends what it sends, and then the number of those tensors.
    """
    net = language_net(weights, settings, with_scratch(extras))
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    final, saved = stages_forward(net, batch)
    if not is_last_part(net):
        tensors = sent(final, batch.shared.values)
        return saved + tensors + [torch.tensor([len(tensors)])]
    chosen = scored(selected, float(reals[0]), extras)
    net.operands.extras["logits"] = torch.empty([0])
    scores = scores_forward(final, net, chosen)
    write_outputs(out, scores, final, net, chosen)
    saved.extend([final, scores, net.operands.extras["logits"]])
    return saved


def backward_pass(
    saved: List[Tensor],
    plan: Tensor,
    sizes: Tensor,
    selected: Tensor,
    types: Tensor,
    dscores: Tensor,  # [3 + n, N]: derivatives of the loss by the scores
    weights: Dict[str, Tensor],
    extras: Dict[str, Tensor],
    gradients: Dict[str, Tensor],
    settings: Dict[str, Tensor],
    frequencies: Tensor,
    reals: Tensor,
) -> List[Tensor]:
    """Adds to the gradients of the trained tensors: all weights, or an adapter with any value head.

    Returns what this part sends to the previous one. Only the last part reads dscores.
    """
    net = language_net(weights, settings, with_scratch(extras))
    batch = packed_batch(net, frequencies, unpack(plan, sizes, frequencies), types)
    if is_last_part(net):
        net.operands.extras["logits"] = saved.pop()
        scores, final = saved.pop(), saved.pop()
        dout = scores_backward(final, net, scored(selected, float(reals[0]), extras), scores, dscores, gradients)
    else:
        dout = received(net, batch.shared.gradients)
    no_weights: Dict[str, Tensor] = {}
    dx = stages_backward(net, batch, saved, dout, Trained(gradients, no_weights, float(reals[1])))
    return [dscores] if is_first_part(net) else sent(dx, batch.shared.gradients)


# ---- decoding: DecodingCalls


def decoding_model(
    weights: Dict[str, Tensor], extras: Dict[str, Tensor], settings: Dict[str, Tensor], copies: Dict[str, Matrix]
) -> Net:
    """What the functions below take as net."""
    operands = for_decoding(extras, copies)
    assemble(operands, weights)
    return language_net(weights, settings, operands)


def seeing_model(net: Net, images: Dict[str, Tensor]) -> Net:
    """decoding_model() for one call, with the extras that image_rows.py lists."""
    return with_operands(net, with_extras(net.operands, images))


def keeping_model(net: Net, activations: Tensor, first: int, count: int) -> Net:
    """decoding_model() for one call that feeds count tokens, and keeps their activations from row first on; see reuse.py."""
    return with_operands(net, with_extras(net.operands, {"keeps": activations.narrow(0, first, count)}))


def matrices(net: Net, frequencies: Tensor) -> List[Matrix]:
    """What products() of api.py takes."""
    return token_matrices(net, frequencies)


def prefill(ids: Tensor, lengths: Tensor, pooled: bool, exact: bool, net: Net, frequencies: Tensor) -> List[Tensor]:
    """Returns the cache (slots.py) of prompts [B, L] that are padded on the right, and have lengths [B]. exact: see step()."""
    return prefill_prompts(ids, lengths, pooled, exact, net, frequencies)


def append(
    cache: List[Tensor],  # a session's; must have room for the tokens
    tokens: Tensor,  # [2, T]: ids and positions, packed
    spans: Tensor,  # [n, 4]: see Span; tokens outside them are padding
    tables: Dict[str, Tensor],  # see slots.py
    net: Net,
    frequencies: Tensor,
) -> None:
    """Prefills at an offset: adds tokens to slots, and replaces their last hidden states. No other slot changes."""
    append_tokens(tokens, unpack_spans(spans), tables, cache, net, frequencies)


def step(
    cache: List[Tensor],
    net: Net,
    frequencies: Tensor,
    exact: bool,  # Batching.EXACT: a row has the same bits in any batch, so nothing is padded
    used: int,  # no position from there on is read; unless it is 0, the slots whose keep is 0 are fed first
    runs: Tensor,  # [2, n]: see Runs; only a cache that grows needs them
    tables: Dict[str, Tensor],
    ends: Tensor,  # see Sampling, as the next four
    filters: Tensor,
    temperature: float,
    greedy: bool,
    filtered: bool,
    feed: Tensor,  # [5, R] for the first R slots: token, position, keep, too short, uniform
    out: Tensor,  # [4, R]: gets the tokens drawn, and what sample() says of them
) -> int:
    """Feeds and draws a token for each slot.

    If feed, out and the tables are on the GPU, it only records the step, and returns the number for replay_step() of api.py.
    """
    recording = begin_recording(out) if out.is_cuda else -1
    # float32 has all tokens and positions exactly.
    fed = feed.to(device=frequencies.device, non_blocking=True)
    how = Sampling(ends, filters, temperature, greedy, filtered)
    last = feed_tokens(fed, cache, exact, used, unpack_runs(runs), tables, net, frequencies)
    out.copy_(sample_next(last, lm_head(net), fed[4], fed[3].long(), how))
    if out.is_cuda:
        end_recording(recording)
    return recording


def next_logits(
    cache: List[Tensor],
    net: Net,
    frequencies: Tensor,
    exact: bool,
    used: int,
    runs: Tensor,
    tables: Dict[str, Tensor],
    feed: Tensor,
    vocabulary: int,
) -> Tensor:
    """Feeds as step() does, and returns the first float32 logits [R, vocabulary] instead of sampling."""
    fed = feed.to(device=frequencies.device, non_blocking=True)
    last = feed_tokens(fed, cache, exact, used, unpack_runs(runs), tables, net, frequencies)
    return head_logits(last, lm_head(net))[:, :vocabulary].contiguous()
