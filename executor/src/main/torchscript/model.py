"""A Llama-like decoder: its weights by name, and its settings.

Shapes in all files: T tokens, H hidden size, I intermediate size, V vocabulary, Q query heads, K key/value heads,
D size of a head.
"""

from typing import List, NamedTuple, Optional

from torch import Tensor

from matrix import Matrix, as_float32, uploaded
from operands import Operands, head_matrix, matrix_of


class Numbers(NamedTuple):
    """The start of api.py's float64 argument `numbers`. Java reads the order from here (ScriptNumbers).

    Config.windows and Config.rotates follow, each with one value per layer.
    """

    layers: int
    heads: int
    kv_heads: int
    head_size: int
    head_chunk: int
    layer_weights: int  # tensors per layer
    qkv_bias: int  # this and the next five: index among a layer's tensors, 0 if absent
    output_bias: int
    gate_up_bias: int
    down_bias: int
    q_norm: int
    k_norm: int
    wide_heads: int  # 0 or 1
    value_heads: int  # rows of the value head
    value_bias: int  # 0 or 1
    lm_head: int  # 0 or 1
    embedding_scale: float  # this and the next four: see Config
    attention_scale: float
    residual_scale: float
    logit_scale: float
    rotary_scale: float


class Config(NamedTuple):
    heads: int  # Q
    kv_heads: int  # K
    head_size: int  # D
    head_chunk: int  # tokens whose logits exist at once in training
    eps: float  # of the norms
    wide_heads: bool  # queries, keys and values go forward in float32 in training (decision 0031)
    speaks: bool  # has a language model's head; a judge has values alone
    embedding_scale: float  # multiplies the embeddings
    attention_scale: float  # multiplies the attention scores
    residual_scale: float  # multiplies what attention and feed-forward add to the residual stream
    logit_scale: float  # multiplies the logits
    rotary_scale: float  # multiplies RoPE's cosine and sine
    windows: List[int]  # sliding window of each layer; 0 for full attention
    rotates: List[bool]  # whether each layer applies RoPE


class Layer(NamedTuple):
    """The weights of a layer, or the gradients of them."""

    input_norm: Tensor  # [H]
    qkv: Matrix  # [(Q + 2 K) D, H]
    output: Matrix  # [H, Q D]
    post_norm: Tensor  # [H]
    gate_up: Matrix  # [2 I, H]
    down: Matrix  # [H, I]
    qkv_bias: Optional[Tensor]  # [(Q + 2 K) D]
    output_bias: Optional[Tensor]  # [H]
    gate_up_bias: Optional[Tensor]  # [2 I]
    down_bias: Optional[Tensor]  # [H]
    q_norm: Optional[Tensor]  # [D]
    k_norm: Optional[Tensor]  # [D]


class Reused(NamedTuple):
    """The activations that generation kept of a batch's tokens; see reuse.py."""

    values: Tensor  # [N, layers + 1, W]
    rows: Tensor  # [T]: the row of each token


class Decoder(NamedTuple):
    embeddings: Tensor  # [V, H]; with the CPU kernels, in any dtype
    layers: List[Layer]
    norm: Tensor  # [H], in the dtype to compute in
    head: Matrix  # [V, H]; the embeddings where it is tied to them
    values: Tensor  # [n, H]; [0, H] where the model says none
    value_bias: Optional[Tensor]  # [n]
    frequencies: Tensor  # of the rotary embedding: [D / 2], or fewer if only part of a head rotates
    config: Config
    offload: bool  # checkpointed layer inputs move to the host
    keeps: Optional[Tensor]  # in decoding: see keeping()
    reuses: Optional[Reused]  # in training and scoring


def unpack_numbers(numbers: Tensor) -> Numbers:
    n: List[int] = numbers.long().tolist()
    x: List[float] = numbers.tolist()
    return Numbers(
        n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7], n[8], n[9], n[10], n[11], n[12], n[13], n[14], n[15],
        x[16], x[17], x[18], x[19], x[20],
    )  # fmt: skip


def unpack_config(n: Numbers, numbers: Tensor, eps: float) -> Config:
    by_layer: List[List[int]] = numbers[-2 * n.layers :].long().view(2, -1).tolist()
    return Config(
        n.heads,
        n.kv_heads,
        n.head_size,
        n.head_chunk,
        eps,
        n.wide_heads > 0,
        n.lm_head > 0,
        n.embedding_scale,
        n.attention_scale,
        n.residual_scale,
        n.logit_scale,
        n.rotary_scale,
        by_layer[0],
        [flag > 0 for flag in by_layer[1]],
    )


def norm_index(n: Numbers) -> int:
    """Index of the last norm among the weights."""
    return 1 + n.layers * n.layer_weights


def value_head_index(weights: List[Tensor], n: Numbers) -> int:
    """Index of the value head among the weights; their number if there is none."""
    return len(weights) - min(n.value_heads, 1) - n.value_bias


def decoder(weights: List[Tensor], operands: Operands, frequencies: Tensor, numbers: Tensor, eps: float) -> Decoder:
    """Names the weights: embeddings, layers, last norm, then where present an untied LM head, a value head and its bias."""
    n = unpack_numbers(numbers)
    layers = [named(weights, operands, 1 + i * n.layer_weights, n) for i in range(n.layers)]
    norm, value_head = norm_index(n), value_head_index(weights, n)
    head = head_matrix(operands, weights[norm + 1] if norm + 1 < value_head else weights[0])
    values = weights[value_head] if n.value_heads > 0 else weights[0][:0]
    bias = weights[-1] if n.value_bias > 0 else None
    config = unpack_config(n, numbers, eps)
    last = weights[norm].float() if operands.kernels else weights[norm]
    extras = operands.extras
    reuses = Reused(extras["reused"], extras["reused_rows"]) if "reused" in extras else None
    return Decoder(weights[0], layers, last, head, values, bias, frequencies, config, "offload" in extras, None, reuses)


def named(weights: List[Tensor], operands: Operands, first: int, n: Numbers) -> Layer:
    w = weights[first : first + n.layer_weights]
    qkv, output, gate_up, down = [matrix_of(operands, str(first + i), w[i], False) for i in [1, 2, 4, 5]]
    layer = Layer(
        w[0],
        qkv,
        output,
        w[3],
        gate_up,
        down,
        optional(w, n.qkv_bias),
        optional(w, n.output_bias),
        optional(w, n.gate_up_bias),
        optional(w, n.down_bias),
        optional(w, n.q_norm),
        optional(w, n.k_norm),
    )
    return in_float32(layer) if operands.kernels else layer


def optional(w: List[Tensor], place: int) -> Optional[Tensor]:
    return w[place] if place > 0 else None


def uploaded_layer(w: Layer) -> Layer:
    return Layer(
        w.input_norm,
        uploaded(w.qkv),
        uploaded(w.output),
        w.post_norm,
        uploaded(w.gate_up),
        uploaded(w.down),
        w.qkv_bias,
        w.output_bias,
        w.gate_up_bias,
        w.down_bias,
        w.q_norm,
        w.k_norm,
    )


def in_float32(w: Layer) -> Layer:
    return Layer(
        w.input_norm.float(),
        as_float32(w.qkv),
        as_float32(w.output),
        w.post_norm.float(),
        as_float32(w.gate_up),
        as_float32(w.down),
        widened(w.qkv_bias),
        widened(w.output_bias),
        widened(w.gate_up_bias),
        widened(w.down_bias),
        widened(w.q_norm),
        widened(w.k_norm),
    )


def heads_in_float32(w: Layer) -> Layer:
    return Layer(
        w.input_norm.float(),
        as_float32(w.qkv),
        w.output,
        w.post_norm,
        w.gate_up,
        w.down,
        widened(w.qkv_bias),
        w.output_bias,
        w.gate_up_bias,
        w.down_bias,
        widened(w.q_norm),
        widened(w.k_norm),
    )


def widened(weight: Optional[Tensor]) -> Optional[Tensor]:
    return weight.float() if weight is not None else None
