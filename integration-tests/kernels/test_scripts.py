"""The engine's scripts in bfloat16, which the JVM chooses only on a CPU with such instructions.

Python imports them here, and libtorch multiplies bfloat16 on any CPU, if slowly.
"""

import sys

import pytest
import torch

import references
from draws import NONE, Draw, same_bits
from library import ROOT, ops

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(ROOT / "executor/src/main/torchscript")
    # A new file under src/main would make the launcher run Maven, perhaps while another suite does.
    patch.setattr(sys, "dont_write_bytecode", True)
    from architectures import llama

    # The linker substitutes an architecture's file for this module.
    patch.setitem(sys.modules, "architecture", llama)
    from attention import PackedBatch
    from batch import packed_batch
    from head import Head, head_backward, head_forward
    from matrix import plain
    from network_heads import scores_backward, scores_forward
    from operands import without_copies
    from scoring import Scored
    from stages import stages_backward, stages_forward
    from tape import Net, Trained

pytestmark = pytest.mark.slice

# The first and last two layers go forward in float32.
LAYERS, TOKENS, V, H, WIDTH, Q, K, D = 6, 23, 53, 36, 50, 4, 2, 10
# The relative error of rounding to bfloat16.
ROUNDING = 2**-8


def weight_shapes(head_norms: bool) -> dict[str, list[int]]:
    layer = {"input_layernorm": [H], "self_attn.q_proj+k_proj+v_proj": [(Q + 2 * K) * D, H], "self_attn.o_proj": [H, Q * D]}
    layer |= {"post_attention_layernorm": [H], "mlp.gate_proj+up_proj": [2 * WIDTH, H], "mlp.down_proj": [H, WIDTH]}
    layer |= {"self_attn.q_norm": [D], "self_attn.k_norm": [D]} if head_norms else {}
    layers = {f"model.layers.{i}.{module}": shape for i in range(LAYERS) for module, shape in layer.items()}
    modules = {"model.embed_tokens": [V, H], **layers, "model.norm": [H], "lm_head": [V, H]}
    return {f"{module}.weight": shape for module, shape in modules.items()}


def settings(wide_heads: bool) -> dict[str, list[float]]:
    """Those of NetworkSettings for standard layers."""
    outer = {"layers": LAYERS, "layers.standard": 1, "eps": 1e-5, "activation": 0, "embedding_scale": 1, "residual_scale": 1}
    outer |= {"head.chunk": 7, "head.encoder": 0, "logit_scale": 0.5, "logit_cap": 0, "rope.sizes": D // 2, "rope.factors": 1}
    layer = {"attention.heads": Q, "attention.kv_heads": K, "attention.head_size": D, "attention.scale": D**-0.5}
    layer |= {"attention.window": 0, "attention.cap": 0, "rope.table": 0, "float32.heads": wide_heads}
    found = {key: [value] for key, value in outer.items()} | {f"layer.{key}": [value] * LAYERS for key, value in layer.items()}
    return found | {"layer.float32.all": [1, 1, 0, 0, 1, 1]}


def gradient_pass(dtype: torch.dtype, head_norms: bool, keeps: bool = True, wide_heads: bool = False):
    """Returns the scores, and the gradient of each weight."""
    draw, shapes = Draw(0), weight_shapes(head_norms)
    weights = {name: (draw.values(*shape, scale=0.25) + (len(shape) == 1)).bfloat16().to(dtype) for name, shape in shapes.items()}
    gradients = {name: torch.zeros(shape) for name, shape in shapes.items()}
    net = Net(weights, settings(wide_heads), dtype, None, without_copies({"dtype": torch.empty(0, dtype=dtype)}), dtype, None)
    places, none = torch.arange(TOKENS), NONE.long()
    packed = PackedBatch(draw.integers(V, TOKENS), places, places, places, none, none, {}, 1, TOKENS, 0, 0, None)
    batch, scored = packed_batch(net, 0.5 ** torch.arange(D // 2), packed, none), Scored(places[:-1], packed.ids[1:], 0.7, None)
    with torch.set_grad_enabled(keeps):
        final, saved = stages_forward(net, batch)
    scores = scores_forward(final, net, scored)
    dfinal = scores_backward(final, net, scored, scores, draw.values(3, TOKENS - 1), gradients)
    stages_backward(net, batch, saved, dfinal, Trained(gradients, {}, 0))
    return scores, list(gradients.values())


def relative_error(actual, exact) -> float:
    return float((actual.double() - exact).norm() / exact.norm())


@pytest.mark.parametrize("head_norms", [False, True])
@pytest.mark.parametrize("wide_heads", [False, True])
def test_a_gradient_pass_in_bfloat16_is_close_to_float32(head_norms, wide_heads):
    scores, gradients = gradient_pass(torch.bfloat16, head_norms, wide_heads=wide_heads)
    wide_scores, wide_gradients = gradient_pass(torch.float32, head_norms)

    torch.testing.assert_close(scores[:2], wide_scores[:2], rtol=0, atol=8 * ROUNDING)
    assert 0 < max(map(relative_error, gradients, wide_gradients)) < 16 * ROUNDING


@pytest.mark.parametrize("head_norms", [False, True])
@pytest.mark.parametrize("wide_heads", [False, True])
def test_kept_and_recomputed_activations_give_the_same_gradients(head_norms, wide_heads):
    kept, recomputed = (gradient_pass(torch.bfloat16, head_norms, keeps, wide_heads)[1] for keeps in (True, False))

    assert all(map(same_bits, kept, recomputed))


@pytest.mark.parametrize(
    ("name", "argument"),
    [
        ("norm", 0),
        ("norm_backward", 3),
        ("rotate", 1),
        ("activate", 0),
        ("activate_backward", 0),
        ("score", 1),
        ("score_backward", 0),
    ],
)
def test_a_kernel_gets_its_activations_in_bfloat16(monkeypatch, name, argument):
    operator, dtypes = getattr(ops, name), set()

    def observed(*arguments):
        dtypes.add(arguments[argument].dtype)
        operator(*arguments)

    monkeypatch.setattr(ops, name, observed)
    gradient_pass(torch.bfloat16, False)

    assert torch.bfloat16 in dtypes


@pytest.mark.parametrize("cap", [0.0, 200.0])
def test_large_logits_are_scored_more_precisely_than_bfloat16_holds_them(cap):
    draw = Draw(0)
    h, w = draw.values(TOKENS, H).bfloat16(), draw.values(V, H, scale=0.25).bfloat16()
    # All products are near 100, where bfloat16 has steps of 0.5.
    h[:, 0], w[:, 0] = 10, 10
    head, targets, dscores, dw = (
        Head(plain(w), 0.5, cap, None),
        draw.integers(V, TOKENS),
        draw.values(3, TOKENS),
        torch.zeros(V, H),
    )

    def formula(h, w):
        return references.scores(references.log_probabilities(h @ w.t(), 0.5, cap, 0.7), targets)

    scores = head_forward(h, head, targets, 0.7, 7)
    head_backward(h, head, dw, targets, scores, dscores, 0.7, 7)

    torch.testing.assert_close(scores[:2].double(), formula(h.double(), w.double())[:2], rtol=0, atol=2 * ROUNDING)
    assert relative_error(dw, references.gradients(formula, [h, w], dscores)[1]) < 2 * ROUNDING
