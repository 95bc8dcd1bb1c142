"""Assembles a Matrix from the tensors that Java passes beside a model's weights (PolicyTensors).

A call with gradients can take only tensors, so they come in one dictionary, `extras`. NAME is a module.

    dtype             empty, of the dtype and device to compute in
    levels            those of FourBit for each format, [formats, 256, 2]
    lora, offload     present for a LoRA policy and its base; present if checkpointed inputs move to the host
    keeps, reused*    see reuse.py
    head              the LM head, if an adapter trains it or the embeddings that it was tied to
    dropout           in a pass with dropout: see matrix_dropout(); with dropout_keys: those of the tokens [T]
    NAME.a, NAME.b    see Factors
    NAME.0, NAME.1    the values of a matrix's parts, if its weight is empty
    NAME.0.scales     of a 4-bit part, with NAME.0.size: its rows, its columns and its format's index
    zero, rms_floor.* on a GPU: see add_constants() of norms.py
    logits            in a forward and backward pass: see Head.kept
    teacher_*         in a pass that is compared with a teacher: see teacher_in()
    received.*        in a part of a divided model: see parts.py
    image_*           in a pass that images affect: see image_rows.py
"""

from typing import Dict, List, NamedTuple, Optional

import torch
import torch.nn.functional as F
from torch import Tensor

from cpu_kernels import has_kernels
from dropout import Dropout, matrix_dropout
from matrix import Factors, Matrix, expanded, plain
from onednn import reordered
from stored import FourBit, Stored, stored


class Operands(NamedTuple):
    extras: Dict[str, Tensor]
    copies: Dict[str, Matrix]  # see add_copies(); empty unless libtorch decodes on a CPU
    kernels: bool  # the model computes with the CPU kernels, and may then hold any weight in 16 bits
    row_keys: Optional[Tensor]  # in a pass with dropout: see Dropout.rows
    followed: bool  # autograd must follow every block, because nothing handles interruptions (tape.py)
    assembled: Dict[str, Matrix]  # see assemble(); empty except in decoding


def without_copies(extras: Dict[str, Tensor]) -> Operands:
    copies: Dict[str, Matrix] = {}
    keys: Optional[Tensor] = None
    if "dropout_keys" in extras:
        keys = extras["dropout_keys"].int().to(device=extras["dtype"].device, non_blocking=True)
    return Operands(extras, copies, has_kernels(extras["dtype"]), keys, False, copies.copy())


def for_libtorch(extras: Dict[str, Tensor]) -> Operands:
    """Operands that never use the CPU kernels, so that autograd can follow all products."""
    copies: Dict[str, Matrix] = {}
    return Operands(extras, copies, False, None, True, copies)


def with_scratch(extras: Dict[str, Tensor]) -> Operands:
    """For one call in which autograd keeps no matrix: a CPU expands them all into the same memory.

    glibc does not reuse a freed aligned block for another of the same size, so each layer would leave a hole in the heap.
    """
    own, like = extras.copy(), extras["dtype"]
    if not like.is_cuda:
        own["scratch"] = like.new_empty([0])
    return without_copies(own)


def no_operands() -> Operands:
    extras: Dict[str, Tensor] = {}
    return for_libtorch(extras)


def with_extras(operands: Operands, more: Dict[str, Tensor]) -> Operands:
    """The operands of a decoding model for one call, which has some extras of its own."""
    extras = operands.extras.copy()
    extras.update(more)
    return Operands(extras, operands.copies, operands.kernels, None, False, operands.assembled)


def for_decoding(extras: Dict[str, Tensor], copies: Dict[str, Matrix]) -> Operands:
    """Where the base has copies, the adapter gets exact ones in oneDNN's layout."""
    if len(copies) == 0:
        return without_copies(extras)
    own = extras.copy()
    for name, a in extras.items():
        if name.endswith(".a"):
            # With AVX2, oneDNN rounds a product with fewer outputs differently above 16 rows.
            padding = max(0, 32 - a.size(0)) if a.dtype == torch.float32 else 0
            own[name] = reordered(F.pad(a, [0, 0, 0, padding]))
            own[name[:-1] + "b"] = reordered(F.pad(extras[name[:-1] + "b"], [0, padding]))
    if "head" in extras:
        # The given copies are shared by all adapters of the base.
        copies = copies.copy()
        copies["lm_head"] = plain(reordered(extras["head"]))
    assembled: Dict[str, Matrix] = {}
    return Operands(own, copies, False, None, False, assembled)


def assemble(operands: Operands, weights: Dict[str, Tensor]) -> None:
    """Finds the matrices for dense() once, rather than for each decoded token. Experts are too many, and rarely used."""
    for name, weight in weights.items():
        module = name[: -len(".weight")]
        if name.endswith(".weight") and ".experts." not in name and (weight.dim() == 2 or module + ".0" in operands.extras):
            operands.assembled[module] = matrix_of(operands, module, weight, False)


def matrix_of(operands: Operands, name: str, weight: Tensor, transposed: bool) -> Matrix:
    """transposed: the weight and any part that is not quantized are [inputs, outputs]."""
    extras = operands.extras
    lora: Optional[Factors] = None
    if name + ".a" in extras:
        a, keys = extras[name + ".a"], operands.row_keys
        dropout: Optional[Dropout] = None
        if keys is not None:
            dropout = matrix_dropout(keys, extras["dropout"], name, a.size(1))
        lora = Factors(a, extras[name + ".b"], dropout)
    late_bias = "lora" in extras and weight.dtype == torch.bfloat16
    parts: List[Stored] = []
    if name in operands.copies:
        return Matrix(operands.copies[name].weight, parts, lora, late_bias, False, False, None)
    while name + "." + str(len(parts)) in extras:
        parts.append(part_of(extras, name + "." + str(len(parts)), transposed))
    whole = weight.t() if transposed else weight
    if operands.kernels:
        return Matrix(extras["dtype"], parts if len(parts) > 0 else [stored(whole)], lora, False, False, True, None)
    blockwise = len(parts) > 0 and len(operands.copies) > 0
    # The scratch would give a transposed matrix another layout, and its products other bits.
    return Matrix(whole, parts, lora, late_bias, blockwise, False, None if transposed else extras.get("scratch"))


def head_matrix(operands: Operands, weight: Tensor) -> Matrix:
    """The LM head, which has no low-rank update and is never quantized."""
    weight = operands.extras.get("head", weight)
    if operands.kernels:
        return Matrix(operands.extras["dtype"], [stored(weight)], None, False, False, True, None)
    return operands.copies.get("lm_head", plain(weight))


def part_of(extras: Dict[str, Tensor], key: str, transposed: bool) -> Stored:
    if key + ".scales" in extras:
        size: List[int] = extras[key + ".size"].tolist()
        return Stored(extras[key], FourBit(extras[key + ".scales"], extras["levels"][size[2]]), size[0], size[1])
    return stored(extras[key].t() if transposed else extras[key])


def add_copies(copies: Dict[str, Matrix], weights: Dict[str, Tensor], extras: Dict[str, Tensor], transposed: bool) -> None:
    """Adds each matrix in the layout that libtorch decodes fastest on a CPU. Codes get none, which would undo the saving."""
    operands = with_scratch(extras)
    for name, weight in weights.items():
        w = matrix_of(operands, name, weight, transposed)
        if all([part.four_bit is None for part in w.parts]):
            whole = expanded(w).contiguous()
            copies[name] = plain(reordered(whole))
            if copies[name].weight is whole:
                # Without oneDNN, the copy keeps the scratch.
                operands = with_scratch(extras)
