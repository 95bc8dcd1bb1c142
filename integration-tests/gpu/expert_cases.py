"""Prints how far the batched products of experts are from plain PyTorch on generated inputs, as JSON. See scripted.py."""

import itertools
import json
import random

import torch

import expert_batches
from dropout import dropout_keys, is_dropped, matrix_dropout
from expert_products import expert_dense, expert_rows, experts_backward
from operands import without_copies
from tape import Net, Trained

MODULE, RANK, SCALE, RATE = "layers.0.experts", 3, 2.0, 0.25
FORMS = ["vector", "one replaced", "offloaded", "4 bits", "some in 4 bits"]
ADAPTERS = ["none", "lora", "dropout"]
PLAIN = [expert_rows, expert_dense, experts_backward]
COMPILED = [torch.jit.script(function) for function in PLAIN]


class Layer:
    """One linear layer of each expert, as the engine holds it, and as leaves of autograd on the CPU."""

    def __init__(self, experts, shape, transposed, form, dtype):
        self.modules = [f"{MODULE}.{expert}.down_proj" for expert in range(experts)]
        self.shape, self.transposed, self.dtype = shape, transposed, dtype
        self.extras = {"dtype": torch.empty(0, dtype=dtype).cuda(), "levels": torch.randn(1, 256, 2).cuda()}
        self.weights, self.leaves = {}, {}
        vector = torch.randn(experts, shape[0] * (shape[1] + 1)).to(dtype).cuda()
        for expert, module in enumerate(self.modules):
            own = -vector[expert] if form == "one replaced" and expert == experts // 2 else vector[expert]
            bias, matrix = own[: shape[0]], own[shape[0] :].view(shape[::-1] if transposed else shape)
            if form == "offloaded":
                self.extras[f"{module}.0"] = matrix.cpu()
            elif form == "4 bits" or (form == "some in 4 bits" and expert % 2):
                matrix = self.quantize(module)
            held = self.extras["dtype"] if f"{module}.0" in self.extras else matrix
            self.weights |= {f"{module}.weight": held, f"{module}.bias": bias}
            self.leaves |= {f"{module}.weight": leaf(matrix), f"{module}.bias": leaf(bias)}

    def quantize(self, module):
        size = self.shape[0] * self.shape[1]
        codes, scales = torch.randint(256, [-(-size // 64), 32]), torch.rand(-(-size // 64), 1)
        parts = {"": codes.byte().cuda(), ".scales": scales.cuda(), ".size": torch.tensor([*self.shape, 0])}
        self.extras |= {f"{module}.0{suffix}": part for suffix, part in parts.items()}
        matrix = (self.extras["levels"].cpu()[0][codes].flatten(1) * scales).flatten()[:size].view(self.shape).to(self.dtype)
        return matrix.t() if self.transposed else matrix

    def adapt(self):
        for module in self.modules:
            a, b = torch.randn(RANK, self.shape[1]).to(self.dtype), torch.randn(self.shape[0], RANK).to(self.dtype) / 4
            self.extras |= {f"{module}.a": a.cuda(), f"{module}.b": (SCALE * b).cuda()}
            self.leaves |= {f"{module}.lora_A.weight": leaf(a), f"{module}.lora_B.weight": leaf(b)}

    def expected(self, x, chosen):
        x, out = x.repeat_interleave(chosen.numel() // len(x), 0), 0
        for expert, module in enumerate(self.modules):
            w, bias, a, b = (self.leaves.get(f"{module}.{name}") for name in ("weight", "bias", "lora_A.weight", "lora_B.weight"))
            y, kept = x @ (w if self.transposed else w.t()) + bias, x
            if "dropout" in self.extras:
                keys = self.extras["dropout_keys"].repeat_interleave(chosen.size(1))
                kept = x * ~is_dropped(matrix_dropout(keys, self.extras["dropout"], module, x.size(1))) / (1 - RATE)
            out = out + (chosen.view(-1, 1) == expert) * (y if a is None else y + SCALE * kept @ a.t() @ b.t())
        return out


def leaf(x):
    return x.cpu().float().clone().requires_grad_()


def error(actual, expected):
    return float((actual.cpu().float() - expected).abs().max() / expected.abs().max())


def case(seed, form, adapter, transposed, dtype):
    generator = random.Random(seed)
    torch.manual_seed(seed)
    experts, tokens, shape = (generator.choice(among) for among in ([1, 5, 16], [1, 7, 60], [(16, 24), (10, 9)]))
    # Only plain Python sees a lower limit on a batch's size.
    most = generator.choice([1, 1200])
    arrange, forward, backward = generator.choice([PLAIN, COMPILED])
    expert_batches.batch_values = lambda: most
    chosen = (torch.randn(tokens, experts) + torch.randn(experts)).topk(generator.randint(1, min(4, experts))).indices
    layer = Layer(experts, shape, transposed, form, dtype)
    if adapter != "none":
        layer.adapt()
    if adapter == "dropout":
        layer.extras |= {"dropout": torch.tensor([RATE, seed]), "dropout_keys": dropout_keys(torch.arange(tokens), seed)}
    x = leaf(torch.randn(generator.choice([tokens, chosen.numel()]), shape[1]).to(dtype))
    expected, dout = layer.expected(x, chosen), torch.randn(chosen.numel(), shape[0])
    expected.backward(dout)

    net, errors = Net(layer.weights, {}, dtype, [], without_copies(layer.extras), dtype, None), {}
    for name in ("step", "forward"):
        rows = arrange(chosen.cuda(), experts, net, MODULE, name == "step")
        errors[name] = error(forward(x.detach().cuda(), rows, net, MODULE, "down_proj", transposed), expected)
    # Compiled code records on a copy of the tape.
    expert_dense(x.detach().cuda(), rows, net, MODULE, "down_proj", transposed)
    # The gradients start at 1, because they are added to.
    gradients = {name: torch.ones(own.shape).cuda() for name, own in layer.leaves.items()}
    errors["input"] = error(backward(net.tape[-1], dout.cuda(), net, Trained(gradients, {}, SCALE)), x.grad)
    for suffix in {name.split("down_proj")[1] for name in gradients}:
        names = [module + suffix for module in layer.modules]
        errors[suffix] = error(torch.stack([gradients[n] for n in names]) - 1, torch.stack([layer.leaves[n].grad for n in names]))
    return {"bfloat16": dtype == torch.bfloat16, "errors": errors, "rows per choice": len(rows.choices) / chosen.numel()}


kinds = itertools.product(FORMS, ADAPTERS, [False, True], [torch.float32, torch.bfloat16] * 2)
print(json.dumps([case(seed, *kind) for seed, kind in enumerate(kinds)]))
