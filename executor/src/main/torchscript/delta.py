"""The gated delta rule (Gated DeltaNet, arXiv:2412.06464) on B rows of L tokens, in float32.

Each of N heads has a state S [Dk, Dv], which every token updates and then reads:

    S <- exp(g) S;  u = beta (v - k S);  S <- S + kᵀ u;  output = q S

A token with g = 0 and beta = 0 leaves the state unchanged.
"""

from typing import List, NamedTuple, Tuple

import torch
import torch.nn.functional as F
from torch import Tensor


class DeltaInputs(NamedTuple):
    q: Tensor  # [B, N, L, Dk]
    k: Tensor  # [B, N, L, Dk], of norm at most 1
    v: Tensor  # [B, N, L, Dv]
    g: Tensor  # [B, N, L, 1]: logarithm of the decay, at most 0
    beta: Tensor  # [B, N, L, 1], in [0, 1]


def chunk_length() -> int:
    """Tokens per chunk. GatedDeltaNet.java has the same number for the memory estimate."""
    return 64


def delta_step(x: DeltaInputs, state: Tensor) -> Tensor:
    """One token per row: updates the state [B, N, Dk, Dv] in place, and returns the outputs [B, N, 1, Dv]."""
    state.mul_(decay(x.g))
    state.addcmul_(x.k.transpose(2, 3), x.beta * (x.v - x.k @ state))
    return x.q @ state


def delta_scan(x: DeltaInputs, state: Tensor) -> Tuple[Tensor, Tensor]:
    """Returns the outputs [B, N, L, Dv] and the final state. Differentiable, also in the initial state."""
    whole, rest = x.q.size(2) // chunk_length(), x.q.size(2) % chunk_length()
    # A GPU saves launches by taking all whole chunks at once. A CPU takes one, so that rows of any length round alike.
    sizes = [whole * chunk_length()] if state.is_cuda and whole > 0 else [chunk_length()] * whole
    if rest > 0:
        sizes.append(rest)
    q, k, v, g, beta = [torch.split(part, sizes, 2) for part in [x.q, x.k, x.v, x.g, x.beta]]
    outputs: List[Tensor] = []
    for i in range(len(q)):
        if sizes[i] > chunk_length():
            out, state = delta_chunks(DeltaInputs(q[i], k[i], v[i], g[i], beta[i]), state)
        else:
            out, state = delta_chunk(DeltaInputs(q[i].contiguous(), k[i].contiguous(), v[i], g[i], beta[i]), state)
        outputs.append(out)
    return torch.cat(outputs, 2), state


def whole_chunks(x: DeltaInputs) -> DeltaInputs:
    """Pads the rows to whole chunks, so that the rounding in one row does not depend on the length of the others."""
    padding = [0, 0, 0, -x.q.size(2) % chunk_length()]
    q, k, v, g, beta = [F.pad(part, padding) for part in [x.q, x.k, x.v, x.g, x.beta]]
    return DeltaInputs(q, k, v, g, beta)


def delta_chunk(x: DeltaInputs, state: Tensor) -> Tuple[Tensor, Tensor]:
    """delta_scan() of one chunk, by matrix multiplications.

    With the decay a_i from the chunk's start to token i, and d_ij from token j to i, the updates solve the triangular system
    u_i + beta_i sum_{j < i} d_ij (k_i . k_j) u_j = beta_i (v_i - a_i k_i S). Since d_ij = a_i / a_j, its inverse is d times
    that of the system without decay.
    """
    keys = x.k.transpose(2, 3)
    from_start, between, inverse = chunk_system(x, keys)
    updates = (between * inverse) @ (x.beta * (x.v - from_start * (x.k @ state)))
    out = from_start * (x.q @ state) + (between * (x.q @ keys)) @ updates
    return out, from_start[:, :, -1:] * state + (keys * between[:, :, -1:]) @ updates


def delta_chunks(x: DeltaInputs, state: Tensor) -> Tuple[Tensor, Tensor]:
    """delta_scan() of several whole chunks. With u = values + weights S, only u and S are computed chunk by chunk."""
    q, k, v, g, beta = [by_chunk(part) for part in [x.q, x.k, x.v, x.g, x.beta]]
    keys = k.transpose(2, 3)
    from_start, between, inverse = chunk_system(DeltaInputs(q, k, v, g, beta), keys)
    inverse = inverse * beta.transpose(2, 3)
    terms = [(between * inverse) @ v, (-from_start * inverse) @ k, from_start[:, :, -1:], keys * between[:, :, -1:]]
    values, weights, kept, written = [term.unbind(0) for term in terms]
    states = [state.flatten(0, 1)]
    updates: List[Tensor] = []
    for i in range(len(values)):
        updates.append(torch.baddbmm(values[i], weights[i], states[i]))
        states.append((kept[i] * states[i]).baddbmm_(written[i], updates[i]))
    out = (from_start * q) @ torch.stack(states[:-1]) + (between * (q @ keys)) @ torch.stack(updates)
    return out.transpose(0, 1).reshape(x.v.size()), states[-1].view_as(state)


def by_chunk(x: Tensor) -> Tensor:
    """[B, N, L, D] -> [chunks, B N, tokens of a chunk, D]."""
    return torch.unflatten(x, 2, [-1, chunk_length()]).movedim(2, 0).contiguous().flatten(1, 2)


def chunk_system(x: DeltaInputs, keys: Tensor) -> Tuple[Tensor, Tensor, Tensor]:
    """The decays a and d of delta_chunk(), and the inverse of its system without decay. keys: x.k, transposed."""
    length = x.k.size(2)
    from_start = decay(x.g.cumsum(2))
    # Each span is summed separately: a difference of two cumulative sums would lose digits.
    between = decay(x.g.expand(-1, -1, -1, length).tril(-1).cumsum(2)).tril()
    identity = torch.eye(length, device=keys.device)
    inverse = torch.ops.aten.linalg_solve_triangular(x.beta * (x.k @ keys), identity, upper=False, unitriangular=True)
    return from_start, between, inverse


def decay(logarithm: Tensor) -> Tensor:
    """exp(), flushed to 0 far below float32's resolution: CPUs multiply subnormal numbers very slowly."""
    return logarithm.masked_fill(logarithm < -40.0, -float("inf")).exp()
