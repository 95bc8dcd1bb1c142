"""A wrong argument raises an ordinary error that names it, before anything is written."""

import random
import re

import pytest
import torch

from draws import NONE
from library import ops

pytestmark = pytest.mark.slice


def valid_arguments(operator: str) -> dict:
    """New arguments of a correct call, by name. Outputs are filled with 7."""
    ones, heads, keys, rows = torch.ones, (6, 4, 8), (6, 2, 8), (3, 10)

    def outputs(**shapes):
        return {name: torch.full(shape, 7.0) for name, shape in shapes.items()}

    settings = {"sinks": ones(4), "scale": 1.0, "window": 0, "cap": 0.0}
    packed = {"q": ones(heads), "k": ones(keys), "v": ones(keys), "table": torch.tensor([[0, 2, -1], [2, 4, 0]]), "causal": True}
    fed = {"q": ones(heads), "k": ones(keys), "v": ones(keys), "table": torch.tensor([[0, 2, 3, 5]] * 6)}
    norm = {"x": ones(heads), "weight": ones(8), "eps": 1e-5, "offset": 0.0, "centered": True}
    activation = {"gate": ones(rows), "up": ones(rows), "function": 0}
    logits, targets = {"products": ones(rows), "scale": 1.0, "cap": 0.0, "temperature": 1.0}, torch.tensor([0, 9, 4])
    product = {"x": ones(3, 64), "weight": ones(10, 64), "scales": NONE, "levels": NONE, "bias": ones(10)}
    product |= {"transposed": True, "add": False}
    sampling = {"bias": ones(rows), "uniforms": ones(3) / 2, "too_short": ones(3).long(), "ends": targets, "greedy": False}
    return {
        "product": outputs(out=rows) | product,
        "attention": outputs(out=heads) | packed | settings,
        "attention_backward": outputs(dq=heads, dk=keys, dv=keys, dsinks=heads[:2]) | {"dout": ones(heads)} | packed | settings,
        "cached_attention": outputs(out=heads) | {"pool": ones(2, 2, 5, 8)} | fed | settings,
        "norm": outputs(out=heads) | {"bias": ones(8)} | norm,
        "norm_backward": outputs(dx=heads, dweight=[8], dbias=[8]) | {"dout": ones(heads)} | norm,
        "rotary_angles": outputs(cos=rows, sin=rows) | {"positions": targets, "frequencies": ones(5), "factor": 1.0},
        "rotate": outputs(out=heads) | {"x": ones(heads), "cos": ones(6, 4), "sin": ones(6, 4), "back": False},
        "activate": outputs(out=rows) | activation,
        "activate_backward": outputs(dgate=rows, dup=rows) | {"dout": ones(rows)} | activation,
        "score": outputs(scores=[3, 3]) | {"targets": targets} | logits,
        "score_backward": outputs(dproducts=rows) | {"dscores": ones(3, 3), "scores": -ones(3, 3), "targets": targets} | logits,
        "sample": outputs(out=[4, 3]) | sampling | logits,
    }[operator]


OPERATORS = ["product", "attention", "attention_backward", "cached_attention", "norm", "norm_backward", "rotary_angles"]
OPERATORS += ["rotate", "activate", "activate_backward", "score", "score_backward", "sample"]


def tensors_of(arguments: dict) -> dict:
    return {name: value for name, value in arguments.items() if torch.is_tensor(value) and value.numel() > 0}


def error_of(operator: str, **changes) -> str:
    arguments = valid_arguments(operator)
    before = {name: tensor.clone() for name, tensor in tensors_of(arguments).items()}
    with pytest.raises(RuntimeError) as error:
        getattr(ops, operator)(**(arguments | changes))
    assert all(torch.equal(arguments[name], tensor) for name, tensor in before.items())
    return str(error.value).splitlines()[0]


def test_these_are_all_operators():
    registered = {schema.name for schema in torch._C._jit_get_all_schemas() if schema.name.startswith("waggle_cpu::")}

    assert registered == {f"waggle_cpu::{name}" for name in [*OPERATORS, "instruction_set"]}


@pytest.mark.parametrize("operator", OPERATORS)
def test_the_valid_arguments_are_accepted(operator):
    arguments = valid_arguments(operator)

    getattr(ops, operator)(**arguments)

    assert (next(iter(arguments.values())) != 7).all()


def without_storage(tensor):
    own = tensor.clone()
    own.untyped_storage().resize_(own.nbytes - 1)
    return own


DEFECTS = {
    "dtype": (lambda tensor: tensor.double(), "float64 (must be "),
    "device": (lambda tensor: tensor.to("meta"), "a tensor on another device (must be on the CPU)"),
    "rank": (lambda tensor: tensor[None], "shape [1, "),
    "layout": (lambda tensor: tensor.float().to_mkldnn(), "a tensor without strides (must be dense)"),
    "sparse": (lambda tensor: tensor.to_sparse(), "a tensor without strides (must be dense)"),
    "storage": (without_storage, "a tensor that exceeds its storage"),
}


@pytest.mark.parametrize("operator", OPERATORS)
@pytest.mark.parametrize("defect", DEFECTS)
def test_each_tensor_is_checked(operator, defect):
    spoil, reason = DEFECTS[defect]

    for name, tensor in tensors_of(valid_arguments(operator)).items():
        assert error_of(operator, **{name: spoil(tensor)}).startswith(f"Invalid {name} of waggle_cpu::{operator}: {reason}")


@pytest.mark.parametrize("operator", OPERATORS)
def test_each_axis_is_checked(operator):
    # Nothing else fixes the number of sequences or of end tokens.
    free = {"attention": "table", "attention_backward": "table", "sample": "ends"}.get(operator)

    for name, tensor in tensors_of(valid_arguments(operator)).items():
        for axis in range(int(name == free), tensor.dim()):
            shorter = tensor.narrow(axis, 0, tensor.size(axis) - 1)
            assert re.fullmatch(rf"Invalid \w+ of waggle_cpu::{operator}: .+ \(.+\)", error_of(operator, **{name: shorter}))


@pytest.mark.parametrize("operator", OPERATORS)
def test_a_stride_is_followed_or_refused(operator):
    expected = valid_arguments(operator)
    getattr(ops, operator)(**expected)

    for name, tensor in tensors_of(valid_arguments(operator)).items():
        arguments = valid_arguments(operator) | {name: torch.stack([tensor, tensor + 100], -1)[..., 0]}
        try:
            getattr(ops, operator)(**arguments)
        except RuntimeError as error:
            assert re.match(rf"Invalid {name} of waggle_cpu::{operator}: .*stride", str(error))
        else:
            assert all(torch.equal(arguments[key], value) for key, value in tensors_of(expected).items())


@pytest.mark.parametrize(
    ("operator", "output", "others"),
    [
        ("activate", "out", ["gate", "up"]),
        ("activate_backward", "dgate", ["dup", "dout", "gate", "up"]),
        ("score_backward", "dproducts", ["products"]),
    ],
)
def test_the_activations_of_a_call_have_one_dtype(operator, output, others):
    wide = valid_arguments(operator)
    narrow = {name: wide[name].bfloat16() for name in [output, *others]}

    for name in others:
        invalid = f"Invalid {name} of waggle_cpu::{operator}: "
        assert error_of(operator, **{name: narrow[name]}) == invalid + "bfloat16 (must be float32)"
        assert error_of(operator, **(narrow | {name: wide[name]})) == invalid + "float32 (must be bfloat16)"


@pytest.mark.parametrize(
    ("operator", "name"),
    [("norm", "x"), ("norm_backward", "dx"), ("norm_backward", "x"), ("rotate", "out"), ("sample", "products")],
)
def test_bfloat16_is_refused_where_the_kernel_takes_only_float32(operator, name):
    error = error_of(operator, **{name: valid_arguments(operator)[name].bfloat16()})

    assert error == f"Invalid {name} of waggle_cpu::{operator}: bfloat16 (must be float32)"


def table(*rows):
    return {"table": torch.tensor(rows)}


def cached(*row):
    return table(*[[0, 0, 0, 1]] * 5, row)


CODES = torch.zeros(10, 32, dtype=torch.uint8)
HUGE = (1 << 63) - 1
NOT_A_ROOT = "(must be -1, or an earlier row without a root)"


@pytest.mark.parametrize(
    ("operator", "changes", "name", "reason"),
    [
        ("product", {"transposed": False}, "weight", "shape [10, 64] (must be [64, 10])"),
        ("product", {"weight": CODES}, "scales", "none, or gaps (must be contiguous for codes)"),
        (
            "product",
            {"weight": CODES, "scales": torch.ones(10, 2)[:, :1]},
            "scales",
            "none, or gaps (must be contiguous for codes)",
        ),
        ("product", {"weight": CODES, "scales": torch.ones(9, 1)}, "scales", "shape [9, 1] (must be [10, 1])"),
        ("product", {"weight": CODES[:9]}, "weight", "shape [9, 32] (must be [10, 32] for 10 rows of 64)"),
        ("product", {"weight": CODES[:1].expand(10, 32)}, "weight", "codes with gaps (must be contiguous)"),
        ("product", {"scales": torch.ones(10, 1)}, "scales", "scales for a float weight (must be empty)"),
        ("product", {"levels": torch.ones(16, 1)}, "levels", "levels for a float weight (must be empty)"),
        ("product", {"weight": CODES, "scales": torch.ones(10, 1)}, "levels", "none (must be [16, 1] for codes)"),
        ("product", {"weight": CODES, "levels": torch.ones(15, 1)}, "levels", "shape [15, 1] (must be [16, 1])"),
        ("product", {"x": torch.ones(3, 64).bfloat16()}, "x", "bfloat16 (must be float32)"),
        ("product", {"x": torch.ones(3, 1).expand(3, 1 << 31)}, "x", "an axis of 2147483648 (must be below 2^31)"),
        ("product", {"out": torch.ones(10).expand(3, 10)}, "out", "elements that share memory (must be separate)"),
        ("attention", table([0, 7, -1]), "table", "7 tokens from 0 in row 0 (must be within [0, 6))"),
        ("attention", table([-1, 2, -1]), "table", "2 tokens from -1 in row 0 (must be within [0, 6))"),
        ("attention", table([0, -2, -1]), "table", "-2 tokens from 0 in row 0 (must be within [0, 6))"),
        ("attention", table([1, HUGE, -1]), "table", f"{HUGE} tokens from 1 in row 0 (must be within [0, 6))"),
        ("attention", table([0, 3, -1], [2, 2, -1]), "table", "2 tokens from 2 in row 1 (must be within [3, 6))"),
        ("attention", table([0, 3, 0]), "table", f"root 0 in row 0 {NOT_A_ROOT}"),
        ("attention", table([0, 3, -2]), "table", f"root -2 in row 0 {NOT_A_ROOT}"),
        ("attention_backward", table([0, 1, -1], [1, 1, 0], [2, 1, 1]), "table", f"root 1 in row 2 {NOT_A_ROOT}"),
        ("attention", {"causal": False}, "table", "a root in row 1 (needs causal attention)"),
        ("attention", {"causal": False, "window": 2}, "window", "2 (needs causal attention)"),
        ("attention", {"window": -1}, "window", "-1 (must be in [0, 2147483647])"),
        ("attention", {"cap": -1.0}, "cap", "-1 (must not be negative)"),
        ("attention", {"scale": torch.inf}, "scale", "inf (must be finite)"),
        ("attention", dict.fromkeys("kv", torch.ones(6, 3, 8)), "k", "3 heads (must divide the 4 heads of q)"),
        ("attention", dict.fromkeys("kv", torch.ones(6, 0, 8)), "k", "0 heads (must divide the 4 heads of q)"),
        ("attention_backward", dict.fromkeys("kv", torch.ones(6, 1, 8)), "dk", "2 heads (must be the 1 heads of k)"),
        ("cached_attention", cached(0, 0, 0, 6), "table", "keys [0, 6) in row 5 (must be at least one, within [0, 5))"),
        ("cached_attention", cached(0, 0, 2, 2), "table", "keys [2, 2) in row 5 (must be at least one, within [0, 5))"),
        ("cached_attention", cached(0, 0, -1, 2), "table", "keys [-1, 2) in row 5 (must be at least one, within [0, 5))"),
        ("cached_attention", cached(3, 3, 0, 1), "table", "a prefix of 3 keys from 3 in row 5 (must be within [0, 5))"),
        ("cached_attention", cached(-1, 1, 0, 1), "table", "a prefix of 1 keys from -1 in row 5 (must be within [0, 5))"),
        ("cached_attention", cached(0, -1, 0, 1), "table", "a prefix of -1 keys from 0 in row 5 (must be within [0, 5))"),
        ("cached_attention", cached(1, HUGE, 0, 1), "table", f"a prefix of {HUGE} keys from 1 in row 5 (must be within [0, 5))"),
        ("norm", {"eps": -1.0}, "eps", "-1 (must not be negative)"),
        (
            "rotate",
            dict.fromkeys(["cos", "sin"], torch.ones(6, 10)),
            "cos",
            "10 columns (must be even, and at most the head size 8)",
        ),
        (
            "rotate",
            dict.fromkeys(["cos", "sin"], torch.ones(6, 3)),
            "cos",
            "3 columns (must be even, and at most the head size 8)",
        ),
        ("rotary_angles", {"cos": torch.ones(3, 11), "sin": torch.ones(3, 11)}, "cos", "11 columns (must be even)"),
        ("activate", {"out": torch.ones(3, 10).half()}, "out", "float16 (must be float32 or bfloat16)"),
        ("activate", {"function": 4}, "function", "4 (must be in [0, 3])"),
        ("activate_backward", {"dup": NONE}, "dup", "empty (must be empty exactly if up is)"),
        ("score", {"targets": torch.tensor([0, 10, 0])}, "targets", "10 at index 1 (must be in [0, 10))"),
        ("score", {"products": torch.ones(3, 0)}, "products", "0 tokens (must be in [1, 16777216])"),
        ("score", {"temperature": 0.0}, "temperature", "0 (must be positive)"),
        ("score_backward", {"targets": torch.tensor([0, 0, -1])}, "targets", "-1 at index 2 (must be in [0, 10))"),
        ("sample", {"ends": torch.tensor([10])}, "ends", "10 at index 0 (must be in [0, 10))"),
        ("sample", {"uniforms": torch.tensor([0, 1.5, 0])}, "uniforms", "1.5 at index 1 (must be in [0, 1])"),
    ],
)
def test_a_wrong_value_is_named(operator, changes, name, reason):
    assert error_of(operator, **changes) == f"Invalid {name} of waggle_cpu::{operator}: {reason}"


def test_an_output_may_not_overlap_another_argument():
    memory = torch.ones(3, 80)
    shared = "Invalid {} of waggle_cpu::{}: memory shared with {} (must be separate)".format

    assert error_of("product", out=memory[:, 63:73], x=memory[:, :64]) == shared("out", "product", "x")
    assert error_of("activate", out=memory[:, 1:11], gate=memory[:, :10]) == shared("out", "activate", "gate")
    assert error_of("activate_backward", dgate=memory[:, :10], dup=memory[:, :10]) == shared("dgate", "activate_backward", "dup")
    assert (memory == 1).all()


@pytest.mark.parametrize("operator", OPERATORS)
def test_any_resized_axes_either_work_or_raise_an_error(operator):
    """Axes of equal size mostly change together, so many of these calls are valid, also without rows, heads or features."""
    draw, accepted = random.Random(0), 0
    for _ in range(60):
        arguments = valid_arguments(operator)
        old, new = draw.choice([2, 3, 4, 5, 6, 8, 10, 64]), draw.choice([0, 0, 1, 7])
        for name, tensor in tensors_of(arguments).items():
            for axis in range(tensor.dim()):
                if tensor.size(axis) == old and draw.random() < 0.95:
                    arguments[name] = arguments[name].index_select(axis, torch.arange(new) % old)
        try:
            getattr(ops, operator)(**arguments)
            accepted += 1
        except RuntimeError as error:
            assert re.match(rf"Invalid \w+ of waggle_cpu::{operator}: ", str(error))

    assert 0 < accepted < 60


def test_torchscript_calls_the_operators_and_gets_their_errors():
    source = "def relu(out: Tensor, x: Tensor) -> None:\n    torch.ops.waggle_cpu.activate(out, x, x[:0], 3)\n"
    script = torch.jit.CompilationUnit(source)
    out = torch.empty(1, 2)

    script.relu(out, torch.tensor([[-1.0, 2.0]]))

    assert out.tolist() == [[0, 2]]
    with pytest.raises(RuntimeError, match=re.escape("Invalid gate of waggle_cpu::activate: shape [1, 3] (must be [1, 2])")):
        script.relu(out, torch.ones(1, 3))
