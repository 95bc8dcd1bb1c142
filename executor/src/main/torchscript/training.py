"""The gradient pass over a batch of packed tokens: forwards, and backwards by hand but for attention on CPUs (decision 0017).

A name that begins with d is the gradient of the loss L by what the rest of it names: dx = dL/dx.
"""

from typing import List, NamedTuple, Optional, Tuple

import torch
import torch.nn.functional as F
from torch import Tensor

from adapters import LowRank, low_rank_backward, no_adapters
from attention import Attention, PackedBatch, attend, layer_attention
from blockwise import blockwise_attention, blockwise_backward
from head import add_outer, lm_head
from layers import head_norms, normalized, rms_norm, rotary_angles, rotate, scaled
from matrix import Matrix, input_gradient, plain, product
from model import Config, Decoder, Layer, heads_in_float32, in_float32, uploaded_layer
from scoring import Heads, Scored, add_rows, heads_backward, heads_forward


class Saved(NamedTuple):
    """What layer_forward() saves for layer_backward()."""

    x: Tensor  # [T, H]: the layer's input
    qkv: Tensor  # [T, Q + 2 K, D]: what attention takes; on a CPU, the leaf of a graph of autograd's
    attended: Tensor  # [T, Q D]: what attention gives, the end of that graph
    middle: Tensor  # [T, H]: the residual stream behind attention
    gate_up: Tensor  # [T, 2 I]
    qk: Tensor  # [T, Q + K, D]: queries and keys before their norms; anything where the model has none


class Gradients(NamedTuple):
    """What backward() adds to."""

    weights: Decoder  # gradients of all weights; those of frozen ones are empty
    adapters: List[List[LowRank]]  # see no_adapters()


def all_weights(gradients: Decoder) -> Gradients:
    return Gradients(gradients, no_adapters(len(gradients.layers)))


def frozen(model: Decoder, adapters: List[List[LowRank]], dhead: List[Tensor]) -> Gradients:
    """Only adapters are trained, and the value head, whose gradients go to dhead."""
    e = torch.empty([0])
    m = plain(e)
    layer = Layer(e, m, m, e, m, m, None, None, None, None, e, e)
    dvalues = dhead[0] if len(dhead) > 0 else e
    dbias = dhead[1] if len(dhead) > 1 else None
    return Gradients(Decoder(e, [layer] * len(model.layers), e, plain(e), dvalues, dbias, e, model.config, False), adapters)


def heads_of(model: Decoder) -> Heads:
    return Heads(lm_head(model) if model.config.speaks else None, model.values, model.value_bias, model.config.head_chunk)


def forward(model: Decoder, batch: PackedBatch, scored: Scored, saves: bool) -> List[Tensor]:
    """What backward() needs: the tensors of Saved for each layer, or where autograd records nothing only its input; then
    the input of the last norm [T, H], the hidden states that predict [N, H], and their scores [3 + n, N].

    saves: False leaves out the layers' inputs, if no backward pass follows.
    """
    saved: List[Tensor] = []
    angles = rotary_angles(batch.positions, model.frequencies, model.config.rotary_scale)
    x = scaled(torch.embedding(model.embeddings, batch.ids).float(), model.config.embedding_scale)
    for i, w in enumerate(model.layers):
        out, s = layer_forward(x, w, model, i, batch, angles)
        if torch.is_grad_enabled():
            saved.extend([x, s.qkv, s.attended, s.middle, s.gate_up, s.qk])
        elif saves:
            saved.append(x.cpu() if model.offload else x)
        x = out
    h = rms_norm(x, model.norm, model.config.eps).index_select(0, scored.rows)
    return saved + [x, h, heads_forward(h, heads_of(model), scored)]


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
    y, scale = normalized(x, config.eps)
    dy = torch.zeros_like(x)
    add_rows(dy, scored.rows, dh.type_as(x))
    norm_backward(y, scale, model.norm, dw.norm, dy, dx)
    each = (len(saved) - 3) // len(model.layers)
    for i in range(len(model.layers) - 1, -1, -1):
        own, w = saved[i * each : (i + 1) * each], uploaded_layer(model.layers[i])
        if each == 1:
            s = layer_forward(own[0].to(device=dx.device, non_blocking=True), w, model, i, batch, angles)[1]
        else:
            s = Saved(own[0], own[1], own[2], own[3], own[4], own[5])
        layer_backward(s, dx, w, gradients, i, batch, angles)
    if dw.embeddings.numel() > 0:
        add_rows(dw.embeddings, batch.ids, scaled(dx, config.embedding_scale))


def forward_layer(w: Layer, model: Decoder, index: int) -> Layer:
    """The first and last two layers go forward in float32: their rounding is felt most in the logits (decision 0031)."""
    if index < 2 or index >= len(model.layers) - 2:
        return in_float32(w)
    return heads_in_float32(w) if model.config.wide_heads else w


def layer_forward(
    x: Tensor, layer: Layer, model: Decoder, index: int, batch: PackedBatch, angles: Tuple[Tensor, Tensor]
) -> Tuple[Tensor, Saved]:
    """One layer [T, H] -> [T, H]. The residual stream and attention are float32, products in the type of the weights."""
    w, config = forward_layer(layer, model, index), model.config
    h = rms_norm(x, w.input_norm, config.eps)
    qkv = product(h, w.qkv, w.qkv_bias).view(-1, config.heads + 2 * config.kv_heads, config.head_size)
    qk, v = qkv.split([config.heads + config.kv_heads, config.kv_heads], 1)
    normed = head_norms(qk, w, config).float()
    rotated = rotate(normed, angles[0], angles[1]) if config.rotates[index] else normed
    leaf = torch.cat([rotated, v.float()], 1).requires_grad_(True)
    how, blocks = layer_attention(config, index), batch.blocks
    attended = attend(leaf, batch, how) if blocks is None else blockwise_attention(leaf, blocks, how, True)
    middle = x.add(product(attended.detach().type_as(w.output.weight), w.output, w.output_bias), alpha=config.residual_scale)
    gate_up = product(rms_norm(middle, w.post_norm, config.eps), w.gate_up, w.gate_up_bias)
    gate, up = gate_up.chunk(2, -1)
    out = middle.add(product(F.silu(gate).mul_(up), w.down, w.down_bias), alpha=config.residual_scale)
    qk = qk.type_as(w.output.weight) if w.q_norm is not None else leaf
    return out, Saved(x, leaf, attended, middle, gate_up.type_as(model.head.weight), qk)


def layer_backward(
    saved: Saved, dx: Tensor, w: Layer, gradients: Gradients, index: int, batch: PackedBatch, angles: Tuple[Tensor, Tensor]
) -> None:
    """layer_forward() backwards: adds to the gradients of the layer's weights and adapters, and turns dx from
    dL/d(output) into dL/d(input).

    Products are in the type of the weights; norms and SiLU are computed again.
    """
    x, qkv, attended, middle, gate_up, qk = saved
    dw, config = gradients.weights.layers[index], gradients.weights.config
    adapters = gradients.adapters[4 * index : 4 * index + 4]

    # Feed-forward: out = middle + down(silu(gate) up), where (gate, up) = gate_up(norm(middle)).
    gate, up = gate_up.chunk(2, -1)
    silu = F.silu(gate)
    dy = scaled(dx, config.residual_scale).type_as(w.down.weight)
    dgated = linear_backward(silu * up, dy, w.down, dw.down, dw.down_bias, adapters[3])
    dgate_up = torch.cat([torch.ops.aten.silu_backward(dgated * up, gate), silu.mul_(dgated)], -1)
    y, scale = normalized(middle, config.eps)
    h = (y * w.post_norm.float()).type_as(w.gate_up.weight)
    dh = linear_backward(h, dgate_up, w.gate_up, dw.gate_up, dw.gate_up_bias, adapters[2])
    norm_backward(y, scale, w.post_norm, dw.post_norm, dh, dx)

    # Attention: middle = x + output(attended), and attended comes from qkv.
    dy = scaled(dx, config.residual_scale).type_as(w.output.weight)
    dattended = linear_backward(attended.detach().type_as(w.output.weight), dy, w.output, dw.output, dw.output_bias, adapters[1])
    dqkv = attention_backward(qkv, attended, dattended.type_as(attended), batch, layer_attention(config, index))

    # Queries, keys and values: a rotation's gradient is the rotation back.
    dqk, dv = dqkv.split([config.heads + config.kv_heads, config.kv_heads], 1)
    dqk = head_norms_backward(qk, rotate(dqk, angles[0], -angles[1]) if config.rotates[index] else dqk, w, dw, config)
    y, scale = normalized(x, config.eps)
    h = (y * w.input_norm.float()).type_as(w.qkv.weight)
    dy = torch.cat([dqk.type_as(h), dv.type_as(h)], 1).flatten(1)
    dh = linear_backward(h, dy, w.qkv, dw.qkv, dw.qkv_bias, adapters[0])
    norm_backward(y, scale, w.input_norm, dw.input_norm, dh, dx)


def attention_backward(qkv: Tensor, attended: Tensor, dattended: Tensor, batch: PackedBatch, how: Attention) -> Tensor:
    """Returns dL/dqkv: recomputed in blocks on a GPU, from autograd's graph on a CPU."""
    blocks = batch.blocks
    if blocks is not None:
        return blockwise_backward(qkv, dattended, blocks, how, True)
    by_output: List[Optional[Tensor]] = [dattended]
    dqkv = torch.autograd.grad([attended], [qkv], by_output)[0]
    assert dqkv is not None
    return dqkv


def linear_backward(
    x: Tensor, dy: Tensor, w: Matrix, dw: Matrix, dbias: Optional[Tensor], adapters: List[LowRank]
) -> Tensor:
    """For y = x wᵀ + bias [T, N]: adds dL/dw = dyᵀ x to dw and dL/dbias = sum(dy) to dbias, returns dL/dx = dy w."""
    add_outer(dw.weight, dy, x)
    for adapter in adapters:
        low_rank_backward(x, dy, adapter)
    if dbias is not None:
        dbias.add_(dy.sum(0, dtype=torch.float32))
    return input_gradient(dy, w)


def norm_backward(y: Tensor, scale: Tensor, w: Tensor, dw: Tensor, dh: Tensor, dx: Tensor) -> None:
    """For h = rms_norm(x) = y w, with y = x scale and scale = 1 / rms(x) from normalized():

    adds dL/dw = sum(dh y) to dw and dL/dx = scale (dh w - y mean(dh w y)) to dx.
    """
    size = y.size(-1)
    dh = dh.float()
    w = w.float()
    dhy = (dh * y).view(-1, size)
    if dw.numel() > 0:
        dw.add_(dhy.sum(0))
    total = torch.mv(dhy, w).view(scale.size())
    dx.addcmul_(dh * w, scale)
    dx.addcmul_(y, total.mul_(scale), value=-1.0 / size)


def head_norms_backward(qk: Tensor, dqk: Tensor, w: Layer, dw: Layer, config: Config) -> Tensor:
    """head_norms() backwards, for dqk [T, Q + K, D] behind it."""
    q_norm, k_norm, dq_norm, dk_norm = w.q_norm, w.k_norm, dw.q_norm, dw.k_norm
    if q_norm is None or k_norm is None or dq_norm is None or dk_norm is None:
        return dqk
    out = torch.zeros(qk.size(), dtype=torch.float32, device=qk.device)
    split = [config.heads, config.kv_heads]
    (q, k), (dq, dk), (out_q, out_k) = qk.split(split, 1), dqk.split(split, 1), out.split(split, 1)
    y, scale = normalized(q, config.eps)
    norm_backward(y, scale, q_norm, dq_norm, dq, out_q)
    y, scale = normalized(k, config.eps)
    norm_backward(y, scale, k_norm, dk_norm, dk, out_k)
    return out
