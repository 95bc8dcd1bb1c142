"""The divergence between a policy's next-token distribution and a teacher's, and its gradient by hand.

With p = softmax(z / temperature) for the policy's logits z, q the same for the teacher's, and m = (1 - beta) p + beta q:

    beta = 0        D = KL(q | p)                                dD/dz = (p - q) / temperature
    beta = 1        D = KL(p | q)                                dD/dz = p (u - sum(p u)) / temperature, u = log(p / q)
    between them    D = beta KL(q | m) + (1 - beta) KL(p | m)    the same with u = (1 - beta) log(p / m)

The last is the generalized Jensen-Shannon divergence (arXiv:2306.13649, equation 1). As in head.py, logits exist for a
chunk of tokens at a time, and the backward pass computes them again.

One head may have more rows than the other, as padding. Both distributions are then taken over the rows that they share.
"""

from typing import Dict, List, NamedTuple, Optional

import torch
from torch import Tensor

from head import Head, add_outer, cap_slope, rows_at_once, shifted_products, to_logits
from layers import scaled
from matrix import input_gradient, multiply_parts, output_count
from operands import head_matrix, without_copies


class Teacher(NamedTuple):
    h: Tensor  # [N, H']: its final hidden states for the scored tokens, in the dtype that it computes in
    head: Head
    beta: float


class Products(NamedTuple):
    """A chunk of hidden states times a head's matrix; see shifted_products(). The CPU kernels need no shift."""

    values: Tensor  # [N, V]
    shifts: Tensor  # [N, 1]
    head: Head


def teacher_tensors(h: Tensor, head: Head) -> List[Tensor]:
    """What a teacher hands to the policy's pass, which may run in another script: see teacher_in()."""
    weight = head.matrix.parts[0].values if head.matrix.kernels else head.matrix.weight
    return [h, weight, torch.tensor([head.scale, head.cap])]


def teacher_in(extras: Dict[str, Tensor]) -> Optional[Teacher]:
    """The teacher among a call's extras, if there is one."""
    teacher: Optional[Teacher] = None
    if "teacher_states" in extras:
        h, numbers = extras["teacher_states"], extras["teacher_numbers"]
        matrix = head_matrix(without_copies({"dtype": h.new_empty([0])}), extras["teacher_head"])
        teacher = Teacher(h, Head(matrix, float(numbers[0]), float(numbers[1]), None), float(extras["teacher_beta"][0]))
    return teacher


def divergence_forward(h: Tensor, head: Head, teacher: Teacher, targets: Tensor, temperature: float, chunk: int) -> Tensor:
    """Scores [5, N] for hidden states h [N, H]: those of head_forward(), then D, and log q of the targets [N]."""
    targets = shared_targets(targets, head, teacher)
    scores = torch.empty([5, h.size(0)], dtype=torch.float32, device=h.device)
    size = chunk_rows(h, chunk)
    for start in range(0, h.size(0), size):
        end = start + size
        own, other = head_products(h[start:end], head, targets[start:end]), teacher_products(teacher, targets, start, end)
        shared = min(own.values.size(1), other.values.size(1))
        rows = rows_at_once(own.values.size(1), h)
        for first in range(0, own.values.size(0), rows):
            logp = log_softmax(logits(own, first, rows, shared), temperature)
            logq = log_softmax(logits(other, first, rows, shared), temperature)
            at, count = start + first, logp.size(0)
            compare_rows(logp, logq, targets.narrow(0, at, count).unsqueeze(1), teacher.beta, scores.narrow(1, at, count))
    return scores


def divergence_backward(
    h: Tensor, head: Head, dw: Tensor, teacher: Teacher, targets: Tensor, dscores: Tensor, temperature: float, chunk: int
) -> Tensor:
    """As head_backward(), for the scores of divergence_forward() and dscores = dL/dscores [5, N], from the CPU."""
    targets = shared_targets(targets, head, teacher)
    dh = torch.empty_like(h)
    # Checked on the CPU, to avoid waiting for a GPU.
    only_divergence = not bool(torch.any(dscores[:2]))
    dscores = dscores.to(device=h.device, non_blocking=True).unsqueeze(2)
    size = chunk_rows(h, chunk)
    for start in range(0, h.size(0), size):
        end = start + size
        own, other = head_products(h[start:end], head, targets[start:end]), teacher_products(teacher, targets, start, end)
        shared = min(own.values.size(1), other.values.size(1))
        rows = rows_at_once(own.values.size(1), h)
        for first in range(0, own.values.size(0), rows):
            z = logits(own, first, rows, shared)
            at, count = start + first, z.size(0)
            logp, slopes = log_softmax(z, temperature), dscores.narrow(1, at, count)
            logq = log_softmax(logits(other, first, rows, shared), temperature)
            dz = divergence_slopes(logp, logq, teacher.beta).mul_(slopes[3])
            if not only_divergence:
                add_score_slopes(dz, logp, targets.narrow(0, at, count).unsqueeze(1), slopes[0], slopes[1])
            if head.cap > 0:
                dz.mul_(cap_slope(z, head.cap))
            own.values[first : first + count, :shared].copy_(scaled(dz, head.scale / temperature))
        if shared < own.values.size(1):
            own.values[:, shared:].zero_()
        dh[start:end].copy_(input_gradient(own.values, head.matrix))
        add_outer(dw, own.values, h[start:end])
    return dh


def head_rows(head: Head) -> int:
    return output_count(head.matrix.parts) if head.matrix.kernels else head.matrix.weight.size(0)


def shared_targets(targets: Tensor, head: Head, teacher: Teacher) -> Tensor:
    """A recorded completion may have a row of padding that the teacher lacks. It is scored as the last shared one."""
    rows = head_rows(teacher.head)
    return targets.clamp(max=rows - 1) if rows < head_rows(head) else targets


def chunk_rows(h: Tensor, chunk: int) -> int:
    """Tokens whose logits exist at once: so few that both models' fit the memory that is planned for head.py.

    On a GPU, their float32 temporaries must fit in it too. A CPU has those only for a few rows at a time.
    """
    return max(1, min(h.size(0), chunk) // 4 if h.is_cuda else min(chunk, 384) // 2)


def head_products(h: Tensor, head: Head, targets: Tensor) -> Products:
    if not head.matrix.kernels:
        values, shifts = shifted_products(h, head.matrix.weight, targets)
        return Products(values, shifts, head)
    out = h.new_empty([h.size(0), head_rows(head)])
    return Products(multiply_parts(out, h, head.matrix.parts, None), h.new_zeros([h.size(0), 1]), head)


def teacher_products(teacher: Teacher, targets: Tensor, start: int, end: int) -> Products:
    return head_products(teacher.h[start:end], teacher.head, targets[start:end])


def logits(products: Products, first: int, rows: int, tokens: int) -> Tensor:
    """The logits of the first tokens in at most that many rows, which may be or overwrite their products."""
    values = products.values[first : first + rows, :tokens]
    return to_logits(values, products.shifts[first : first + rows], products.head)


def log_softmax(z: Tensor, temperature: float) -> Tensor:
    """Float32 log-probabilities [N, V] of logits, which stay as they are."""
    return torch.log_softmax(scaled(z.float(), 1 / temperature), -1)


def log_mixture(logp: Tensor, logq: Tensor, beta: float) -> Tensor:
    """log m, for beta in (0, 1)."""
    shares: List[float] = torch.tensor([1 - beta, beta]).log().tolist()
    return torch.logaddexp(logp + shares[0], logq + shares[1])


def kl(logp: Tensor, logq: Tensor) -> Tensor:
    """KL(p | q) of each row [N]."""
    return (logp - logq).mul_(torch.exp(logp)).sum(-1)


def compare_rows(logp: Tensor, logq: Tensor, targets: Tensor, beta: float, out: Tensor) -> None:
    """Writes the scores of divergence_forward() to out [5, N], for targets [N, 1]."""
    out[0].copy_(logp.gather(1, targets).squeeze(1))
    out[1].copy_(-torch.exp(logp).mul_(logp).sum(-1))
    out[2].copy_(out[0] == logp.amax(-1))
    if beta == 0:
        out[3].copy_(kl(logq, logp))
    elif beta == 1:
        out[3].copy_(kl(logp, logq))
    else:
        logm = log_mixture(logp, logq, beta)
        out[3].copy_(kl(logq, logm) * beta + kl(logp, logm) * (1 - beta))
    out[4].copy_(logq.gather(1, targets).squeeze(1))


def divergence_slopes(logp: Tensor, logq: Tensor, beta: float) -> Tensor:
    """temperature dD/dz [N, V]. May overwrite logq."""
    if beta == 0:
        return torch.exp(logp).sub_(logq.exp_())
    u = logq.neg_().add_(logp) if beta == 1 else log_mixture(logp, logq, beta).sub_(logp).mul_(beta - 1)
    p = torch.exp(logp)
    return u.sub_((p * u).sum(-1, keepdim=True)).mul_(p)


def add_score_slopes(dz: Tensor, logp: Tensor, targets: Tensor, dlogp: Tensor, dentropy: Tensor) -> None:
    """Adds to dz = temperature dL/dz what reaches it through log p(target) and the entropy; see logits_backward()."""
    p = torch.exp(logp)
    entropy = -(p * logp).sum(-1, keepdim=True)
    dz.sub_((logp + entropy).mul_(dentropy).add_(dlogp).mul_(p))
    dz.scatter_(1, targets, dz.gather(1, targets) + dlogp)
