"""Prints how far delta_scan() on a GPU is from the rule applied token by token in float64, as JSON. See scripted.py."""

import json

import torch

from delta import DeltaInputs, delta_scan


def by_token(x, state):
    outputs = []
    for q, k, v, g, beta in zip(*(part.split(1, 2) for part in x), strict=True):
        state = g.exp() * state
        state = state + k.mT @ (beta * (v - k @ state))
        outputs.append(q @ state)
    return torch.cat(outputs, 2), state


def with_gradients(scan, tensors):
    *inputs, state, dout, dfinal = (tensor.requires_grad_() for tensor in tensors)
    results = scan(DeltaInputs(*inputs), state)
    return [*results, *torch.autograd.grad(results, [*inputs, state], [dout, dfinal])]


def errors(length):
    torch.manual_seed(length)
    q, k, v, g, beta, dout = (torch.randn(2, length, 3, width).transpose(1, 2) for width in (8, 8, 12, 1, 1, 12))
    # One head hardly forgets, and one forgets within a few tokens.
    g = -g.abs() * torch.tensor([0.001, 0.1, 5]).view(3, 1, 1)
    given = [q, k / k.norm(dim=3, keepdim=True), v, g, beta.sigmoid(), torch.randn(2, 3, 8, 12), dout, torch.randn(2, 3, 8, 12)]
    actual = with_gradients(delta_scan, [tensor.cuda() for tensor in given])
    expected = with_gradients(by_token, [tensor.double() for tensor in given])
    return [float((a.cpu() - b).abs().max() / b.abs().max()) for a, b in zip(actual, expected, strict=True)]


print(json.dumps({length: errors(length) for length in (1, 63, 64, 65, 128, 211)}))
