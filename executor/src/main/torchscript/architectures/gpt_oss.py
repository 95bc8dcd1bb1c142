"""gpt-oss (arXiv:2508.10925), over packed tokens [T, H]: attention with sinks, and a mixture of experts in every layer."""

from torch import Tensor

from batch import Batch
from blocks import activate, rms
from expert_products import expert_dense, expert_rows, is_step
from expert_routing import Routed, combine, route, weighted_sum
from sublayers import normed, self_attention
from tape import Net, dense, dense_transposed, lookup, setting


def embed(net: Net, batch: Batch) -> Tensor:
    return lookup(batch.ids, net, "model.embed_tokens")


def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    prefix = "model.layers." + str(i) + "."
    x = x + self_attention(normed(x, net, prefix + "input_layernorm"), net, prefix + "self_attn", i, batch)
    return x + mixture(rms(x, net, prefix + "post_attention_layernorm"), net, prefix + "mlp.", is_step(batch))


def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    return rms(x, net, "model.norm")


def mixture(x: Tensor, net: Net, prefix: str, step: bool) -> Tensor:
    """The weighted sum of each token's most probable experts, [T, H]."""
    scores, module = dense(x, net, prefix + "router"), prefix + "experts"
    logits, chosen = scores.topk(int(setting(net, "experts_per_token")))
    if x.is_cuda:
        rows = expert_rows(chosen, scores.size(1), net, module, step)
        gated = clamped_swiglu(expert_dense(x, rows, net, module, "gate_up_proj", transposed=True), net)
        return weighted_sum(expert_dense(gated, rows, net, module, "down_proj", transposed=True), logits.softmax(-1))
    outputs = [expert_mlp(own, module + "." + str(own.expert)) for own in route(x, chosen, net)]
    return combine(outputs, chosen, logits.softmax(-1))


def expert_mlp(own: Routed, module: str) -> Tensor:
    gated = clamped_swiglu(dense_transposed(own.rows, own.net, module + ".gate_up_proj"), own.net)
    return dense_transposed(gated, own.net, module + ".down_proj")[: own.tokens]


def clamped_swiglu(x: Tensor, net: Net) -> Tensor:
    """(up + 1) gate sigmoid(alpha gate), of the clamped gate and up projections that alternate in x."""
    alpha, limit = setting(net, "swiglu_alpha"), setting(net, "swiglu_limit")
    gate, up = x.unflatten(1, [-1, 2]).unbind(2)
    # SiLU(alpha gate) / alpha, because the CPU kernels round an activation alike in any batch.
    return activate(gate.clamp(max=limit) * alpha, net).mul((up.clamp(-limit, limit) + 1) / alpha)
