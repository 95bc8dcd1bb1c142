"""Building blocks of architectures, over packed tokens [T, ...] in float32. Block.Builder declares what they read."""

import torch
import torch.nn.functional as F
from torch import Tensor

from attention import Attention
from attention import attend as attend_packed
from batch import Batch, packed_rows
from cached import attend_cached
from gpu_attention import attention_type, gpu_attention
from layers import rotate
from query_blocks import QueryBlocks
from tape import Net, dense, has, layer_setting, param, record, setting


def rms(x: Tensor, net: Net, module: str, offset: float = 0.0) -> Tensor:
    """RMSNorm (arXiv:1910.07467) over the last axis, scaled by offset + weight."""
    weight = param(net, module + ".weight")
    normalized = x * torch.rsqrt((x * x).mean(-1, keepdim=True) + setting(net, "eps"))
    return normalized * (weight if offset == 0 else weight + offset)


def layer_norm(x: Tensor, net: Net, module: str) -> Tensor:
    """LayerNorm (arXiv:1607.06450) over the last axis, with its bias if it has one."""
    bias = param(net, module + ".bias") if has(net, module + ".bias") else None
    return F.layer_norm(x, [x.size(-1)], param(net, module + ".weight"), bias, setting(net, "eps"))


def activate(x: Tensor, net: Net) -> Tensor:
    """The activation function that Block.Builder.activation selected."""
    number = setting(net, "activation")
    if number == 0:
        return F.silu(x)
    if number == 3:
        return F.relu(x)
    return F.gelu(x, approximate="none" if number == 1 else "tanh")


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


def attention_of(net: Net, i: int) -> Attention:
    return Attention(
        int(layer_setting(net, "attention.heads", i)),
        int(layer_setting(net, "attention.kv_heads", i)),
        layer_setting(net, "attention.scale", i),
        int(layer_setting(net, "attention.window", i)),
        layer_setting(net, "attention.cap", i),
    )


def attend(q: Tensor, k: Tensor, v: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """Causal attention with the scale, window and soft cap of layer i: q [T, Q, D], k and v [T, K, D] -> [T, Q D]."""
    how, cache = attention_of(net, i), batch.cache
    if cache is not None:
        return attend_cached(q.to(net.dtype), k.to(net.dtype), v.to(net.dtype), cache, how).float()
    qkv, packed = torch.cat([q, k, v], 1), packed_rows(batch)
    blocks = packed.blocks
    return attend_packed(qkv, packed, how) if blocks is None else attend_blocks(qkv, net, i, blocks, "causal")


def attend_blocks(qkv: Tensor, net: Net, i: int, blocks: QueryBlocks, kind: str) -> Tensor:
    """Causal or bidirectional attention of layer i on a GPU: [T, Q + 2 K, D] -> [T, Q D]."""
    how = attention_of(net, i)
    qkv = qkv.to(attention_type(qkv.new_empty([0], dtype=net.dtype), qkv.size(2), blocks, how))
    return record(net, kind, str(i), qkv, gpu_attention(qkv.detach(), blocks, how, kind == "causal")[0].float())
