"""Building blocks of architectures, over packed tokens [T, ...] in float32. Block.Builder declares what they read."""

from typing import List, Optional

import torch
import torch.nn.functional as F
from torch import Tensor

from attention import Attention, PackedBatch
from attention import attend as attend_packed
from attention_sinks import Sinks
from batch import Batch, packed_rows
from cached import Cache, attend_cached
from cpu_kernels import kernel_activate, kernel_norm
from gates import activation
from image_attention import attend_cached_images, has_image_attention, image_attention, with_images_replaced
from layers import norm_rows, rotate
from norms import recorded_rms, shifted
from packed_attention import has_packed_attention, packed_attention, packed_type
from products import as_matrix, with_contiguous_rows
from results import recalled, remembered
from tape import Net, dense, has, interrupt, layer_setting, param, setting


def rms(x: Tensor, net: Net, module: str, offset: float = 0.0) -> Tensor:
    """RMSNorm (arXiv:1910.07467) over the last axis, scaled by offset + weight."""
    if not net.operands.followed and has_one_row(net, module):
        return recorded_rms(x, net, module, offset, True)
    x, weight = x.float(), param(net, module + ".weight")
    return x * torch.rsqrt((x * x).mean(-1, keepdim=True) + setting(net, "eps")) * shifted(weight, offset)


def layer_norm(x: Tensor, net: Net, module: str) -> Tensor:
    """LayerNorm (arXiv:1607.06450) over the last axis, with its bias if it has one."""
    name, eps = module + ".weight", setting(net, "eps")
    if net.operands.kernels and has_one_row(net, module):
        out, rows = x.new_empty(x.size()), norm_rows(x.detach())
        kernel_norm(norm_rows(out), rows, net.weights[name], net.weights.get(module + ".bias"), eps, 0.0, True)
        return interrupt(net, "layer_norm", name, x, out, 0.0)
    bias = param(net, module + ".bias") if has(net, module + ".bias") else None
    return F.layer_norm(x.float(), [x.size(-1)], param(net, name), bias, eps)


def has_one_row(net: Net, module: str) -> bool:
    """Only autograd takes a norm whose weight has a row for each head."""
    return net.weights[module + ".weight"].dim() == 1


def activate(x: Tensor, net: Net) -> Tensor:
    """The activation function that Block.Builder.activation selected."""
    number = setting(net, "activation")
    if net.operands.kernels:
        out = x.new_empty(x.size())
        kernel_activate(as_matrix(out), with_contiguous_rows(as_matrix(x.detach())), None, int(number))
        return interrupt(net, "activation", "", x, out, number)
    return activation(x, int(number))


def branches(x: Tensor, sizes: List[int], net: Net) -> List[Tensor]:
    """torch.split() for pieces that go through different weights, such as experts.

    The backward pass then joins their gradients once, instead of padding each one to the size of x.
    """
    pieces = list(torch.split(x, sizes))
    if net.tape is not None and not net.operands.followed:
        return [interrupt(net, "branch", "", piece, piece.detach().clone(), float(i)) for (i, piece) in enumerate(pieces)]
    return pieces


def gated_mlp(x: Tensor, net: Net, module: str) -> Tensor:
    """A gated feed-forward layer (arXiv:2002.05202) of the submodules gate_proj, up_proj and down_proj."""
    gate = activate(dense(x, net, module + ".gate_proj"), net)
    return dense(gate * dense(x, net, module + ".up_proj"), net, module + ".down_proj")


def heads(x: Tensor, net: Net, i: int) -> Tensor:
    """[T, n D] -> [T, n, D], for the head size D of layer i."""
    return torch.unflatten(x, -1, [-1, int(layer_setting(net, "attention.head_size", i))])


def rope(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """Rotates heads [T, n, D] by the RoPE table of layer i, if it has one."""
    table = int(layer_setting(net, "rope.table", i))
    return x if table < 0 else rotate(x, batch.cos[table], batch.sin[table])


def stored_sinks(net: Net, name: str, gradient: Optional[Tensor] = None) -> Optional[Sinks]:
    """The sinks with a full name, for code that autograd does not follow. An empty name stands for none."""
    if name == "":
        return None
    return Sinks(net.weights[name].float(), gradient)


def attention_of(net: Net, i: int, sinks: Optional[Sinks] = None) -> Attention:
    settings = net.settings
    return Attention(
        int(settings["layer.attention.heads"][i]),
        int(settings["layer.attention.kv_heads"][i]),
        settings["layer.attention.scale"][i],
        int(settings["layer.attention.window"][i]),
        settings["layer.attention.cap"][i],
        sinks,
    )


def attend(q: Tensor, k: Tensor, v: Tensor, net: Net, i: int, batch: Batch, sinks: str = "") -> Tensor:
    """Causal attention with the scale, window and soft cap of layer i: q [T, Q, D], k and v [T, K, D] -> [T, Q D].

    sinks: the full name of what Block.Builder.sinks declared, if anything.
    """
    cache = batch.cache
    if cache is None:
        qkv = torch.cat([q, k, v], 1)
        return attend_joined(qkv.to(packed_dtype(qkv, net, i, packed_rows(batch))), net, i, batch, sinks, True)
    how = attention_of(net, i, stored_sinks(net, sinks))
    return attend_decoded(q.to(net.dtype), k.to(net.dtype), v.to(net.dtype), net, cache, how).float()


def attend_decoded(
    q: Tensor, k: Tensor, v: Tensor, net: Net, cache: Cache, how: Attention, kv: Optional[Tensor] = None
) -> Tensor:
    """attend() in decoding, in the dtype of the weights. kv: see attend_pages()."""
    out = attend_cached_images(q, k, v, net, cache, how) if has_image_attention(net) else attend_cached(q, k, v, cache, how, kv)
    return remembered(out, net.results)


def packed_dtype(qkv: Tensor, net: Net, i: int, packed: PackedBatch) -> torch.dtype:
    """The dtype in which the attention of layer i reads heads [T, n, D] in training and scoring."""
    return packed_type(net.operands.extras["dtype"], qkv.size(2), packed, attention_of(net, i))


def attend_joined(qkv: Tensor, net: Net, i: int, batch: Batch, sinks: str, wide: bool) -> Tensor:
    """attend() in training and scoring, of [T, Q + 2 K, D] in the packed_dtype(). wide: see interrupt()."""
    packed = packed_rows(batch)
    if has_packed_attention(packed):
        causal = attend_unpadded(qkv, net, i, packed, "causal", sinks, wide)
    else:
        causal = attend_packed(qkv, packed, attention_of(net, i, None if sinks == "" else Sinks(param(net, sinks), None)))
    if not has_image_attention(net):
        return causal
    seen = interrupt(net, "images", "", qkv, image_attention(qkv, net, attention_of(net, i)), float(i))
    return with_images_replaced(causal, seen, net)


def attend_unpadded(qkv: Tensor, net: Net, i: int, packed: PackedBatch, kind: str, sinks: str = "", wide: bool = True) -> Tensor:
    """Causal or bidirectional packed_attention() of layer i: [T, Q + 2 K, D] -> [T, Q D]. wide: see interrupt()."""
    qkv, how = qkv.to(packed_dtype(qkv, net, i, packed)), attention_of(net, i, stored_sinks(net, sinks))
    # Only FlashAttention's backward pass reads the result and its log-sum-exp.
    is_flash = qkv.dtype != torch.float32
    out = recalled(net.results, how.heads * qkv.size(2))
    log_sums = recalled(net.results) if is_flash else torch.empty([0])
    if out is None or log_sums is None:
        out, log_sums = packed_attention(qkv.detach(), packed, how, kind == "causal")
        for y in [out, log_sums] if is_flash else [out]:
            remembered(y, net.results)
    return interrupt(net, kind, sinks, qkv, out, float(i), None, [out.detach(), log_sums] if is_flash else None, wide)
