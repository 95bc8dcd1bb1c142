"""The gradient pass over a batch of packed tokens: forwards, and backwards by hand but for attend() (decision 0017).

A name that begins with d is the gradient of the loss L by what the rest of it names: dx = dL/dx.
"""

from typing import List, NamedTuple, Optional, Tuple

import torch
from torch import Tensor

from adapters import LowRank, no_adapters
from attention import Attention, PackedBatch, attend, layer_attention
from head import lm_head
from layer_gradients import heads_backward_into, linear_backward, norm_backward, norm_input, norm_output, swiglu_backward
from layers import head_norms, rms_norm, rotary_angles, rotate_back_into, scaled, swiglu
from matrix import product
from model import Decoder, Layer, heads_in_float32, in_float32, uploaded_layer
from packed_attention import has_packed_attention, packed_attention, packed_attention_backward, packed_type
from products import plus_scaled
from reuse import reused_rows, row_widths
from scoring import Heads, Scored, add_rows, heads_backward, heads_forward


class Saved(NamedTuple):
    """What layer_forward() saves for layer_backward()."""

    x: Tensor  # [T, H]: the layer's input
    qkv: Tensor  # [T, Q + 2 K, D]: what attention takes; for attend(), the leaf of a graph of autograd's
    attended: Tensor  # [T, Q D]: what attention gives, the end of that graph
    log_sums: Tensor  # [Q, T]: FlashAttention's log-sum-exp; anything where that is not used
    middle: Tensor  # [T, H]: the residual stream behind attention
    gate_up: Tensor  # [T, 2 I]
    qk: Tensor  # [T, Q + K, D]: queries and keys before their norms; anything where the model has none


class Gradients(NamedTuple):
    """What backward() adds to."""

    weights: Decoder  # gradients of all weights; those of frozen ones are empty
    adapters: List[List[LowRank]]  # see no_adapters()


def all_weights(gradients: Decoder) -> Gradients:
    return Gradients(gradients, no_adapters(len(gradients.layers)))


def heads_of(model: Decoder) -> Heads:
    return Heads(lm_head(model) if model.config.speaks else None, model.values, model.value_bias, model.config.head_chunk)


def forward(model: Decoder, batch: PackedBatch, scored: Scored, saves: bool) -> List[Tensor]:
    """What backward() needs: that of layers_forward(), or only its last entry if generation kept the activations; then the
    hidden states that predict [N, H], and their scores [3 + n, N].
    """
    reused = model.reuses
    if reused is None:
        saved = layers_forward(model, batch, saves)
    else:
        saved = [reused_rows(reused, len(model.layers))[:, : model.norm.size(0)].contiguous()]
    h = rms_norm(saved[-1], model.norm, model.config.eps).index_select(0, scored.rows)
    return saved + [h, heads_forward(h, heads_of(model), scored)]


def layers_forward(model: Decoder, batch: PackedBatch, saves: bool) -> List[Tensor]:
    """The tensors of Saved for each layer, or where autograd records nothing only its input; then the input of the last
    norm [T, H].

    saves: False leaves out the layers' inputs, if no backward pass follows.
    """
    saved: List[Tensor] = []
    angles = rotary_angles(batch.positions, model.frequencies, model.config.rotary_scale)
    x = scaled(torch.embedding(model.embeddings, batch.ids).float(), model.config.embedding_scale)
    for i, layer in enumerate(model.layers):
        w = forward_layer(layer, model, i)
        s, gate_up = layer_forward(x, w, model, i, batch, angles)
        if torch.is_grad_enabled():
            saved.extend([x, s.qkv, s.attended, s.log_sums, s.middle, s.gate_up, s.qk])
        elif saves:
            saved.append(x.cpu() if model.offload else x)
        x = plus_scaled(s.middle, product(swiglu(gate_up), w.down, w.down_bias), model.config.residual_scale)
    return saved + [x]


def backward(
    model: Decoder, gradients: Gradients, batch: PackedBatch, scored: Scored, saved: List[Tensor], dscores: Tensor
) -> None:
    """Adds the gradients of what is trained, given dscores = dL/dscores [3 + n, N], on the CPU."""
    dw = gradients.weights
    config = model.config
    x, h, scores = saved[-3], saved[-2], saved[-1]
    angles = rotary_angles(batch.positions, model.frequencies, config.rotary_scale)
    dh = heads_backward(h, heads_of(model), heads_of(dw), scored, scores, dscores)
    dx = torch.zeros_like(x)
    add_rows(dx, scored.rows, dh.type_as(x))
    norm_backward(norm_input(x, config.eps), model.norm, dw.norm, dx, dx, False)
    each = (len(saved) - 3) // len(model.layers)
    for i in range(len(model.layers) - 1, -1, -1):
        w = uploaded_layer(model.layers[i])
        own = saved[i * each : (i + 1) * each] if each > 0 else reused_layer(model, i)
        if len(own) == 1:
            x = own[0].to(device=dx.device, non_blocking=True)
            s = layer_forward(x, forward_layer(w, model, i), model, i, batch, angles)[0]
        else:
            s = Saved(own[0], own[1], own[2], own[3], own[4], own[5], own[6])
        layer_backward(s, dx, w, gradients, i, batch, angles)
    if dw.embeddings.numel() > 0:
        add_rows(dw.embeddings, batch.ids, scaled(dx, config.embedding_scale))


def reused_layer(model: Decoder, index: int) -> List[Tensor]:
    """What layers_forward() would have saved for a layer, from the activations that generation kept."""
    reused, heads = model.reuses, [-1, model.config.head_size]
    assert reused is not None
    rows = reused_rows(reused, index)
    if rows.size(1) == model.norm.size(0):
        return [rows]
    x, qk, qkv, attended, middle, gate_up = rows.split(row_widths(model.layers[index], model.config), 1)
    unused = x
    qk = torch.unflatten(qk, 1, heads) if qk.size(1) > 0 else unused
    return [x, torch.unflatten(qkv, 1, heads), attended, unused, middle, gate_up, qk]


def forward_layer(w: Layer, model: Decoder, index: int) -> Layer:
    """On a CPU, the first and last two layers go forward in float32: their rounding is felt most (decision 0031)."""
    if not model.norm.is_cuda and (index < 2 or index >= len(model.layers) - 2):
        return in_float32(w)
    return heads_in_float32(w) if model.config.wide_heads else w


def layer_forward(
    x: Tensor, w: Layer, model: Decoder, index: int, batch: PackedBatch, angles: Tuple[Tensor, Tensor]
) -> Tuple[Saved, Tensor]:
    """A layer up to its gate and up projections [T, 2 I], which it also returns unrounded. No gradient needs the rest.

    The residual stream is float32, and products are in the type of the weights.
    """
    config, like = model.config, model.head.weight
    how, rotated = layer_attention(config, index), config.heads + config.kv_heads
    heads = torch.unflatten(product(rms_norm(x, w.input_norm, config.eps), w.qkv, w.qkv_bias), 1, [-1, config.head_size])
    qk = heads[:, :rotated]
    qkv = torch.empty_like(heads, dtype=packed_type(like, config.head_size, batch, how))
    rotate_back_into(qkv[:, :rotated], head_norms(qk, w, config), angles[0], -angles[1], config.rotates[index])
    qkv[:, rotated:].copy_(heads[:, rotated:])
    if has_packed_attention(batch):
        attended, log_sums = packed_attention(qkv, batch, how, True)
    else:
        attended, log_sums = attend(qkv.requires_grad_(True), batch, how), x
    middle = plus_scaled(x, product(attended.detach().type_as(w.output.weight), w.output, w.output_bias), config.residual_scale)
    gate_up = product(rms_norm(middle, w.post_norm, config.eps), w.gate_up, w.gate_up_bias)
    qk = qk.type_as(w.output.weight) if w.q_norm is not None else x
    return Saved(x, qkv, attended, log_sums, middle, gate_up.type_as(like), qk), gate_up


def layer_backward(
    saved: Saved, dx: Tensor, w: Layer, gradients: Gradients, index: int, batch: PackedBatch, angles: Tuple[Tensor, Tensor]
) -> None:
    """A whole layer backwards: adds to the gradients of the layer's weights and adapters, and turns dx from
    dL/d(output) into dL/d(input).

    Products are in the type of the weights; norms and SiLU are computed again.
    """
    x, _, attended, _, middle, gate_up, qk = saved
    dw, config = gradients.weights.layers[index], gradients.weights.config
    adapters = gradients.adapters[4 * index : 4 * index + 4]

    # Feed-forward: out = middle + down(silu(gate) up), where (gate, up) = gate_up(norm(middle)).
    dy = scaled(dx, config.residual_scale).type_as(w.down.weight)
    dgate_up = swiglu_backward(gate_up, dy, w, dw, adapters[3])
    normed = norm_input(middle, config.eps)
    dh = linear_backward(norm_output(normed, w.post_norm), dgate_up, w.gate_up, dw.gate_up, dw.gate_up_bias, adapters[2])
    norm_backward(normed, w.post_norm, dw.post_norm, dh, dx, True)

    # Attention: middle = x + output(attended), and attended comes from qkv.
    dy = scaled(dx, config.residual_scale).type_as(w.output.weight)
    dattended = linear_backward(attended.detach().type_as(w.output.weight), dy, w.output, dw.output, dw.output_bias, adapters[1])
    dqkv = attention_backward(saved, dattended, batch, layer_attention(config, index))
    heads_backward_into(dqkv[:, : config.heads + config.kv_heads], qk, w, dw, config, angles, config.rotates[index])
    normed = norm_input(x, config.eps)
    h = norm_output(normed, w.input_norm)
    dh = linear_backward(h, dqkv.type_as(h).flatten(1), w.qkv, dw.qkv, dw.qkv_bias, adapters[0])
    norm_backward(normed, w.input_norm, dw.input_norm, dh, dx, True)


def attention_backward(saved: Saved, dattended: Tensor, batch: PackedBatch, how: Attention) -> Tensor:
    """Returns dL/dqkv: from recomputed scores, or from the graph of attend()."""
    if has_packed_attention(batch):
        return packed_attention_backward(saved.qkv, (saved.attended, saved.log_sums), dattended, batch, how, True)
    by_output: List[Optional[Tensor]] = [dattended.float()]
    dqkv = torch.autograd.grad([saved.attended], [saved.qkv], by_output)[0]
    assert dqkv is not None
    return dqkv
