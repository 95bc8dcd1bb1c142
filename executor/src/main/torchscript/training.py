"""The gradient pass over a batch of packed tokens: forwards, and backwards by hand but for attention on CPUs (decision 0017).

A name that begins with d is the gradient of the loss L by what the rest of it names: dx = dL/dx.
"""

from typing import List, NamedTuple, Optional, Tuple

import torch
import torch.nn.functional as F
from torch import Tensor

from adapters import LowRank, low_rank_backward, no_adapters
from attention import Attention, PackedBatch, attend, layer_attention
from gpu_attention import attention_type, gpu_attention, gpu_attention_backward
from head import add_outer, lm_head
from layers import head_norms, normalized, rms_norm, rotary_angles, rotate_back_into, scaled, weighted
from matrix import Matrix, expanded, plain, product
from model import Config, Decoder, Layer, heads_in_float32, in_float32, uploaded_layer
from scoring import Heads, Scored, add_rows, heads_backward, heads_forward


class Saved(NamedTuple):
    """What layer_forward() saves for layer_backward()."""

    x: Tensor  # [T, H]: the layer's input
    qkv: Tensor  # [T, Q + 2 K, D]: what attention takes; on a CPU, the leaf of a graph of autograd's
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
    for i, layer in enumerate(model.layers):
        w = forward_layer(layer, model, i)
        s, gate_up = layer_forward(x, w, model, i, batch, angles)
        if torch.is_grad_enabled():
            saved.extend([x, s.qkv, s.attended, s.log_sums, s.middle, s.gate_up, s.qk])
        elif saves:
            saved.append(x.cpu() if model.offload else x)
        gate, up = gate_up.chunk(2, -1)
        x = s.middle.add(product(F.silu(gate).mul_(up), w.down, w.down_bias), alpha=model.config.residual_scale)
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
    y, scale = normalized(x, config.eps)
    dy = torch.zeros_like(x)
    add_rows(dy, scored.rows, dh.type_as(x))
    dx = norm_backward(y, model.norm, dw.norm, dy).mul_(scale)
    each = (len(saved) - 3) // len(model.layers)
    for i in range(len(model.layers) - 1, -1, -1):
        own, w = saved[i * each : (i + 1) * each], uploaded_layer(model.layers[i])
        if each == 1:
            x = own[0].to(device=dx.device, non_blocking=True)
            s = layer_forward(x, forward_layer(w, model, i), model, i, batch, angles)[0]
        else:
            s = Saved(own[0], own[1], own[2], own[3], own[4], own[5], own[6])
        layer_backward(s, dx, w, gradients, i, batch, angles)
    if dw.embeddings.numel() > 0:
        add_rows(dw.embeddings, batch.ids, scaled(dx, config.embedding_scale))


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
    how, blocks, rotated = layer_attention(config, index), batch.blocks, config.heads + config.kv_heads
    heads = torch.unflatten(product(rms_norm(x, w.input_norm, config.eps), w.qkv, w.qkv_bias), 1, [-1, config.head_size])
    qk = heads[:, :rotated]
    qkv = torch.empty_like(heads, dtype=torch.float32 if blocks is None else attention_type(like, config.head_size, blocks, how))
    rotate_back_into(qkv[:, :rotated], head_norms(qk, w, config), angles[0], -angles[1], config.rotates[index])
    qkv[:, rotated:].copy_(heads[:, rotated:])
    if blocks is None:
        attended, log_sums = attend(qkv.requires_grad_(True), batch, how), x
    else:
        attended, log_sums = gpu_attention(qkv, blocks, how, True)
    middle = x.add(product(attended.detach().type_as(w.output.weight), w.output, w.output_bias), alpha=config.residual_scale)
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
    gate, up = gate_up.chunk(2, -1)
    silu = F.silu(gate)
    dy = scaled(dx, config.residual_scale).type_as(w.down.weight)
    dgated = linear_backward(silu * up, dy, w.down, dw.down, dw.down_bias, adapters[3])
    dgate_up = torch.empty_like(gate_up)
    dgate, dup = dgate_up.chunk(2, -1)
    torch.mul(silu, dgated, out=dup)
    torch.ops.aten.silu_backward(dgated.mul_(up), gate, grad_input=dgate)
    y, scale = normalized(middle, config.eps)
    dh = linear_backward(weighted(y, w.post_norm), dgate_up, w.gate_up, dw.gate_up, dw.gate_up_bias, adapters[2])
    dx.addcmul_(norm_backward(y, w.post_norm, dw.post_norm, dh), scale)

    # Attention: middle = x + output(attended), and attended comes from qkv.
    dy = scaled(dx, config.residual_scale).type_as(w.output.weight)
    dattended = linear_backward(attended.detach().type_as(w.output.weight), dy, w.output, dw.output, dw.output_bias, adapters[1])
    dqkv = attention_backward(saved, dattended, batch, layer_attention(config, index))
    heads_backward_into(dqkv[:, : config.heads + config.kv_heads], qk, w, dw, config, angles, config.rotates[index])
    y, scale = normalized(x, config.eps)
    h = weighted(y, w.input_norm)
    dh = linear_backward(h, dqkv.type_as(h).flatten(1), w.qkv, dw.qkv, dw.qkv_bias, adapters[0])
    dx.addcmul_(norm_backward(y, w.input_norm, dw.input_norm, dh), scale)


def attention_backward(saved: Saved, dattended: Tensor, batch: PackedBatch, how: Attention) -> Tensor:
    """Returns dL/dqkv: from recomputed scores on a GPU, from autograd's graph on a CPU."""
    blocks = batch.blocks
    if blocks is not None:
        return gpu_attention_backward(saved.qkv, (saved.attended, saved.log_sums), dattended, blocks, how, True)
    by_output: List[Optional[Tensor]] = [dattended.float()]
    dqkv = torch.autograd.grad([saved.attended], [saved.qkv], by_output)[0]
    assert dqkv is not None
    return dqkv


def linear_backward(
    x: Tensor, dy: Tensor, w: Matrix, dw: Matrix, dbias: Optional[Tensor], adapters: List[LowRank]
) -> Tensor:
    """For y = product(x, w, bias) [T, N]: adds dL/dw = dyᵀ x, dL/dbias = sum(dy) and the gradients of the adapters, and
    returns dL/dx = dy W + (dy B) A.
    """
    add_outer(dw.weight, dy, x)
    if dbias is not None:
        dbias.add_(dy.sum(0, dtype=torch.float32))
    dx, lora = dy @ expanded(w), w.lora
    return dx if lora is None else dx.addmm_(low_rank_backward(x, dy, lora, adapters), lora.a)


def norm_backward(y: Tensor, w: Tensor, dw: Tensor, dh: Tensor) -> Tensor:
    """For h = rms_norm(x) = y w, with y = x / rms(x) from normalized():

    adds dL/dw = sum(dh y) to dw, and returns rms(x) dL/dx = dh w - y mean(dh w y) in float32.
    """
    size = y.size(-1)
    w = w.float()
    dhy = (dh * y).view(-1, size)
    if dw.numel() > 0:
        dw.add_(dhy.sum(0))
    total = torch.mv(dhy, w).view(y.size()[:-1]).unsqueeze(-1)
    return (dh * w).addcmul_(y, total, value=-1.0 / size)


def heads_backward_into(
    dqk: Tensor, qk: Tensor, w: Layer, dw: Layer, config: Config, angles: Tuple[Tensor, Tensor], rotates: bool
) -> None:
    """Turns dqk [T, Q + K, D] from the gradient behind RoPE into that before head_norms().

    A rotation's gradient is the rotation back.
    """
    rotate_back_into(dqk, dqk, angles[0], angles[1], rotates)
    q_norm, k_norm, dq_norm, dk_norm = w.q_norm, w.k_norm, dw.q_norm, dw.k_norm
    if q_norm is not None and k_norm is not None and dq_norm is not None and dk_norm is not None:
        split = [config.heads, config.kv_heads]
        for x, dx, norm, dnorm in zip(qk.split(split, 1), dqk.split(split, 1), [q_norm, k_norm], [dq_norm, dk_norm]):
            y, scale = normalized(x, config.eps)
            torch.mul(norm_backward(y, norm, dnorm, dx), scale, out=dx)
