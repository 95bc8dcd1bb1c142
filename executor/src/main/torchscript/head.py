"""The language model head: log-probabilities and entropies of tokens, and their gradient by hand.

Logits are the largest tensor of all, so they exist for a chunk of tokens at a time, and the backward pass computes them
again, except for one that the CPU kernels keep. L is the loss, z the logits, p = softmax(z / temperature), and ent its
entropy -sum(p log p).
"""

from typing import List, NamedTuple, Optional, Tuple

import torch
from torch import Tensor

from cpu_kernels import has_row_kernels, kernel_score, kernel_score_backward
from layers import scaled, soft_cap, temporary_values
from matrix import Matrix, input_gradient, multiply_parts, output_count, product
from products import add_matmul


class Head(NamedTuple):
    """The logits of hidden states h are soft_cap(scale h matrixᵀ, cap)."""

    matrix: Matrix  # [V, H]; see head_matrix()
    scale: float
    cap: float  # 0 for none
    kept: Optional[Tensor]  # on the CPU kernels: where head_forward() leaves its first chunk for head_backward()


def head_logits(h: Tensor, head: Head) -> Tensor:
    """Float32 logits [R, V] of hidden states [R, H], for sampling."""
    return soft_cap(scaled(product(h, head.matrix, None).float(), head.scale), head.cap)


def head_forward(h: Tensor, head: Head, targets: Tensor, temperature: float, chunk: int) -> Tensor:
    """Scores [3, N] for hidden states h [N, H]: log-probabilities of targets [N], entropies, and 1 where a target is top-1."""
    scores = torch.empty([3, h.size(0)], dtype=torch.float32, device=h.device)
    if head.matrix.kernels:
        buffer = chunk_buffer(h, head, chunk)
        rows = buffer.size(0)
        hs, own_targets, own_scores = h.split(rows), targets.split(rows), scores.split(rows, 1)
        # The first chunk comes last, so it stays in the buffer.
        for i in range(len(hs) - 1, -1, -1):
            products = multiply_parts(buffer[: hs[i].size(0)], hs[i], head.matrix.parts, None)
            kernel_score(own_scores[i], products, own_targets[i], head.scale, head.cap, temperature)
        return scores
    rows = rows_at_once(head.matrix.weight.size(0), h)
    for own_h, own_targets, own_scores in zip(h.split(chunk), targets.split(chunk), scores.split(chunk, 1)):
        products, shifts = shifted_products(own_h, head.matrix.weight, own_targets)
        if kernels_score_shifted(products, head):
            kernel_score(own_scores, products, own_targets, head.scale, 0.0, temperature)
            continue
        for product, shift, target, out in zip(
            products.split(rows), shifts.split(rows), own_targets.split(rows), own_scores.split(rows, 1)
        ):
            score_rows(to_logits(product, shift, head), target, temperature, out)
    return scores


def head_backward(
    h: Tensor, head: Head, dw: Tensor, targets: Tensor, scores: Tensor, dscores: Tensor, temperature: float, chunk: int
) -> Tensor:
    """Adds dL/dweight to dw, unless that is empty, and returns dL/dh, for the scores of head_forward() and
    dscores = dL/dscores [3, N], which come from the CPU.
    """
    if head.matrix.kernels:
        return kernel_head_backward(h, head, dw, targets, scores[:3], dscores[:3], temperature, chunk)
    dh = torch.empty_like(h)
    rows = rows_at_once(head.matrix.weight.size(0), h)
    # Checked on the CPU, to avoid waiting for a GPU.
    with_entropy = bool(torch.any(dscores[1]))
    dscores = dscores.to(device=h.device, non_blocking=True)
    for own_h, own_dh, own_targets, own_scores, own_dscores in zip(
        h.split(chunk), dh.split(chunk), targets.split(chunk), scores.split(chunk, 1), dscores.split(chunk, 1)
    ):
        products, shifts = shifted_products(own_h, head.matrix.weight, own_targets)
        if kernels_score_shifted(products, head):
            kernel_score_backward(products, own_dscores[:3], own_scores[:3], products, own_targets, head.scale, 0.0, temperature)
        else:
            for product, shift, target, score, dscore in zip(
                products.split(rows),
                shifts.split(rows),
                own_targets.split(rows),
                own_scores.split(rows, 1),
                own_dscores.split(rows, 1),
            ):
                z = to_logits(product, shift, head)
                slope = cap_slope(z, head.cap) if head.cap > 0 else None
                dz, factor = logits_backward(z, target, score, dscore, with_entropy, temperature)
                torch.mul(dz if slope is None else dz.mul_(slope), scaled(factor, head.scale), out=product)
        torch.mm(products, head.matrix.weight, out=own_dh)
        add_outer(dw, products, own_h)
    return dh


def chunk_buffer(h: Tensor, head: Head, chunk: int) -> Tensor:
    """Room for the products [rows, V] of each chunk in turn. The CPU kernels are no faster with more than 384 rows."""
    size, kept = [max(1, min([h.size(0), chunk, 384])), output_count(head.matrix.parts)], head.kept
    return h.new_empty(size) if kept is None else kept.resize_(size)


def kernel_head_backward(
    h: Tensor, head: Head, dw: Tensor, targets: Tensor, scores: Tensor, dscores: Tensor, temperature: float, chunk: int
) -> Tensor:
    """head_backward() with the CPU kernels."""
    buffer = chunk_buffer(h, head, chunk)
    rows, dh, is_computed = buffer.size(0), torch.empty_like(h), head.kept is not None
    for own_h, own_dh, own_targets, own_scores, own_dscores in zip(
        h.split(rows), dh.split(rows), targets.split(rows), scores.split(rows, 1), dscores.split(rows, 1)
    ):
        products = buffer[: own_h.size(0)]
        if not is_computed:
            multiply_parts(products, own_h, head.matrix.parts, None)
        is_computed = False
        kernel_score_backward(products, own_dscores, own_scores, products, own_targets, head.scale, head.cap, temperature)
        own_dh.copy_(input_gradient(products, head.matrix))
        add_outer(dw, products, own_h)
    # The caller may hold the tensor until the layers are done too.
    buffer.set_()
    return dh


def shifted_products(h: Tensor, w: Tensor, targets: Tensor) -> Tuple[Tensor, Tensor]:
    """h wᵀ + shift [N, V], and the shift [N, 1], which cancels the product of each row's target.

    Likely tokens are then near 0, where bfloat16 is precise (docs/internals/decisions/numerics.md).
    """
    shift = (-(h.float() * torch.embedding(w, targets).float()).sum(-1, keepdim=True)).type_as(h)
    return torch.addmm(shift, h, w.t()), shift


def kernels_score_shifted(products: Tensor, head: Head) -> bool:
    """Whether the CPU kernels can score shifted_products(). A soft cap would need the shift, which they do not take."""
    return has_row_kernels(products) and head.cap == 0


def to_logits(products: Tensor, shift: Tensor, head: Head) -> Tensor:
    """The logits, which may be or overwrite shifted_products(). Softmax ignores the shift, so only a soft cap removes it."""
    if head.scale == 1.0 and head.cap == 0:
        return products
    z = products.float()
    return soft_cap(scaled(z.sub_(shift) if head.cap > 0 else z, head.scale), head.cap)


def cap_slope(capped: Tensor, cap: float) -> Tensor:
    """The derivative of soft_cap() from its result: 1 - tanh²."""
    return (capped / cap).square_().neg_().add_(1)


def tempered_from(z: Tensor, origin: Tensor, temperature: float) -> Tensor:
    """(z - origin) / temperature in float32, for logits z [N, V], which it may overwrite, and a float32 origin [N, 1]."""
    y = z.sub_(origin) if z.dtype == torch.float32 else z - origin
    return y if temperature == 1.0 else y.div_(temperature)


def score_rows(z: Tensor, targets: Tensor, temperature: float, out: Tensor) -> None:
    """Writes log p(target) = y - log W and ent = log W - sum(e^y y) / W, with y = (z - max) / temperature and W = sum(e^y).

    The third row is 1 where the target has the largest logit. May overwrite z.
    """
    y = tempered_from(z, z.amax(-1, keepdim=True).float(), temperature)
    target = y.gather(1, targets.unsqueeze(1)).squeeze(1)
    e = torch.exp(y)
    total = e.sum(-1)
    log_total = torch.log(total)
    torch.sub(target, log_total, out=out[0])
    torch.sub(log_total, e.mul_(y).sum(-1) / total, out=out[1])
    out[2].copy_(target == 0)


def logits_backward(
    z: Tensor, targets: Tensor, scores: Tensor, dscores: Tensor, with_entropy: bool, temperature: float
) -> Tuple[Tensor, Tensor]:
    """dL/dz for logits z [N, V], which it may overwrite, as the factors [N, V] and [N, 1] of a product.

    d(log p(target))/dz = (onehot(target) - p) / temperature and d(ent)/dz = -p (log p + ent) / temperature.
    """
    target = targets.unsqueeze(1)
    logp = tempered_from(z, z.gather(1, target).float().sub_(scores[0].unsqueeze(1), alpha=temperature), temperature)
    dlogp = dscores[0].unsqueeze(1)
    if with_entropy:
        dz = torch.exp(logp).mul_(logp.add_(scores[1].unsqueeze(1)).mul_(dscores[1].unsqueeze(1)).add_(dlogp))
        return dz.scatter_add_(1, target, -dlogp), torch.full_like(dlogp, -1 / temperature)
    # Under deterministic algorithms, scatter_add_ would sort and wait for the GPU. Adding a constant does neither.
    return logp.exp_().scatter_(1, target, -1.0, reduce="add"), dlogp / -temperature


def gradient_norms(h: Tensor, head: Head, targets: Tensor, logp: Tensor, lengths: Tensor, temperature: float) -> Tensor:
    """|d(sum of log p(target))/dweight| of each sequence [S], for its own tokens of h, targets and logp."""
    sizes: List[int] = lengths.tolist()
    norms: List[Tensor] = []
    w = head.matrix.parts[0].values if head.matrix.kernels else head.matrix.weight
    for own_h, own_targets, own_logp in zip(h.split(sizes), targets.split(sizes), logp.split(sizes)):
        tempered = own_h.float() / (temperature / head.scale)
        norms.append(gradient_norm(tempered, w, head.cap / temperature, own_targets, own_logp))
    return torch.stack(norms)


def gradient_norm(h: Tensor, w: Tensor, cap: float, targets: Tensor, logp: Tensor) -> Tensor:
    """The norm for one sequence with p = softmax(soft_cap(h wᵀ, cap)): h [N, H] and cap include scale and temperature.

    The gradient is the sum of e_t h_tᵀ with e = (onehot(target) - p) cap_slope(), so its square is the sum of
    (e_s e_t) (h_s h_t) over all pairs of tokens: [N, N], never the size of w.
    """
    if h.is_cuda:
        return blockwise_gradient_norm(h, w, cap, targets, logp)
    y = soft_cap(h @ torch.embedding(w, targets).float().t(), cap)
    total = (y.diagonal() - logp).unsqueeze(1)
    p = torch.exp(y - total)
    same = (targets.unsqueeze(0) == targets.unsqueeze(1)).float()
    if cap > 0:
        slope = cap_slope(y, cap)
        both = slope * slope.diagonal()
        p, same = p * both, same * both
    inner = same - p - p.t()
    for part in w.split(rows_at_once(h.size(0), h)):
        z = soft_cap(h @ part.float().t(), cap)
        q = torch.exp(z - total)
        if cap > 0:
            q.mul_(cap_slope(z, cap))
        inner.addmm_(q, q.t())
    return (inner * (h @ h.t())).sum().clamp(min=0).sqrt()


def blockwise_gradient_norm(h: Tensor, w: Tensor, cap: float, targets: Tensor, logp: Tensor) -> Tensor:
    """gradient_norm() from the gradient of a few rows of w at a time, in memory that is linear in N."""
    total = (soft_cap((h * torch.embedding(w, targets).float()).sum(1), cap) - logp).unsqueeze(1)
    rows = max(1, temporary_values() // max(h.size(0), h.size(1)))
    square = h.new_zeros([1])
    for part, ids in zip(w.split(rows), torch.arange(w.size(0), device=w.device).split(rows)):
        z = soft_cap(h @ part.float().t(), cap)
        e = (z - total).exp_().neg_().add_(ids == targets.unsqueeze(1))
        if cap > 0:
            e.mul_(cap_slope(z, cap))
        square.add_((e.t() @ h).square_().sum())
    return square[0].sqrt()


def add_outer(total: Tensor, z: Tensor, h: Tensor) -> None:
    """total [V, H] += zᵀ h, for z [N, V] and h [N, H]; nothing where the total is empty."""
    if total.numel() == 0:
        return
    if total.dtype == h.dtype:
        add_matmul(total, z.t(), h)
        return
    if total.is_cuda:
        total.add_(z.t() @ h)
        return
    # In parts whose products, and what is converted of them, stay in the processor's caches.
    rows = rows_at_once(h.size(1), h)
    for part, own_z in zip(total.split(4096), z.split(4096, 1)):
        # oneDNN takes twice as long for a matrix that isn't there row by row.
        # libtorch transposes in tiles only if the source is contiguous.
        product = own_z.contiguous().t().contiguous() @ h
        for to, own in zip(part.split(rows), product.split(rows)):
            to.add_(own)


def rows_at_once(columns: int, beside: Tensor) -> int:
    """Rows of that many columns that are worked on at once: all on a GPU, where each part costs launches; else as many
    as have their float32 temporaries in the processor's caches.
    """
    return 1 << 40 if beside.is_cuda else max(1, 524288 // columns)
