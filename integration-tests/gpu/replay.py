"""Makes the engine's calls on the meta device, with the arguments that `waggle gpu-plan` printed, and counts their bytes."""

import importlib
import math
import sys
from collections.abc import Callable
from types import ModuleType
from typing import Any

import engine
import torch
from sim.allocations import Allocations, install, on_host
from torch import Tensor

install()
import api  # noqa: E402

Json = dict[str, Any]
# Epsilon, temperature and LoRA scale: no size depends on them.
REALS = torch.ones(3, dtype=torch.float64)


def meta(size: Any, dtype: torch.dtype = torch.float32) -> Tensor:
    return torch.empty(size, dtype=dtype, device="meta")


def table(values: list[int], columns: int) -> Tensor:
    return torch.tensor(values, dtype=torch.int64).view(-1, columns)


def packed(batch: Json) -> list[Tensor]:
    return [torch.tensor(batch["plan"]), torch.tensor(batch["sizes"]), torch.tensor(batch["selected"]).view(2, -1)]


def load_extras(plan: Json, weights: Any, dtype: torch.dtype) -> dict[str, Tensor]:
    """Returns what operands.py describes, and empties the weights that it holds in parts, as FrozenLoader does."""
    empty = meta(0, dtype)
    extras = {"dtype": empty, "levels": meta([256, 2])} | ({} if plan["offload"] == "none" else {"offload": empty})
    if "extras" not in plan:
        return extras
    groups, joins = plan["extras"]["groups"], table(plan["extras"]["joins"], 3)
    names = [str(group["key"]).removesuffix(".weight") for group in groups]
    offloaded = plan["offload"] == "base"
    for name, group in zip(names, groups, strict=True):
        if any(offloaded or part["nf4"] for part in group["parts"]):
            weights[group["key"]] = empty
            for i, part in enumerate(group["parts"]):
                extras |= stored_part(f"{name}.{i}", part, dtype, on_host if offloaded else meta)
    with Allocations():  # For its cache of meta kernels.
        factors = api.factors(meta(plan["adapter"]["size"]), table(plan["extras"]["cuts"], 9), joins, REALS[2], empty)
    keys = [f"{names[index]}.{factor}" for index in dict.fromkeys(joins[:, 0].tolist()) for factor in "ab"]
    return extras | dict(zip(keys, factors, strict=True)) | {"lora": empty}


def stored_part(key: str, part: Json, dtype: torch.dtype, allocate: Callable[[Any, torch.dtype], Tensor]) -> dict[str, Tensor]:
    if not part["nf4"]:
        return {key: allocate(part["shape"], dtype)}
    blocks = math.ceil(math.prod(part["shape"]) / 64)
    size = torch.tensor(part["shape"][::-1] if part["transposed"] else part["shape"])
    return {key: allocate([blocks, 32], torch.uint8), f"{key}.scales": allocate([blocks, 1], torch.float32), f"{key}.size": size}


class Tuned:
    """The calls of DecoderPolicy and TunedDecoding."""

    fixed_cache = True

    def __init__(self, plan: Json, dtype: torch.dtype) -> None:
        model, adapter, cuts = plan["model"], plan.get("adapter"), table(plan["model"]["cuts"], 3)
        self.script = api
        self.weights = api.views(meta(plan["parameters"], dtype), cuts)
        self.constants = [meta(len(model["frequencies"])), torch.tensor(model["numbers"], dtype=torch.float64)]
        self.extras = load_extras(plan, self.weights, dtype)
        self.decoder = api.decoding_model(self.weights, self.extras, *self.constants, {}, 1.0)
        if adapter:
            self.backward = api.adapter_backward_pass
            tables = [table(adapter["cuts"], 9), table(adapter["rows"], 2), table(adapter["wholes"], 6)]
            self.trained = [meta(adapter["size"]), meta(adapter["size"]), *tables]
        else:
            self.backward, self.trained = api.backward_pass, [api.views(meta(plan["parameters"]), cuts)]

    def tokens(self, batch: Json) -> list[Tensor]:
        return packed(batch)

    def prefill(self, ids: Tensor, lengths: Tensor) -> list[Tensor]:
        return api.prefill(ids, lengths, self.decoder)

    def append(self, cache: list[Tensor], tokens: Tensor, spans: Tensor) -> None:
        api.append(cache, tokens, spans, self.decoder)

    def step(self, cache: list[Tensor], used: int, *sampling: Any) -> None:
        api.step(*cache, self.decoder, True, used, engine.NO_RUNS, False, *sampling, torch.empty(0))


class General:
    """The calls of NetworkPolicy and NetworkDecoding."""

    fixed_cache = False

    def __init__(self, plan: Json, dtype: torch.dtype) -> None:
        model = plan["model"]
        self.script = network_api(model["script"])
        self.weights = {name: meta(size, dtype) for name, size in model["weights"].items()}
        settings = {key: torch.tensor(values, dtype=torch.float64) for key, values in model["settings"].items()}
        self.constants = [settings, meta(len(model["frequencies"]))]
        self.extras = load_extras(plan, self.weights, dtype)
        self.net = self.script.decoding_model(self.weights, self.extras, settings, {}), self.constants[1]
        sizes = plan["adapter"]["trained"] if "adapter" in plan else model["weights"]
        self.backward = self.script.backward_pass
        self.trained = [{name: meta(size) for name, size in sizes.items()} for _ in ("values", "gradients")]

    def tokens(self, batch: Json) -> list[Tensor]:
        return [*packed(batch), torch.zeros(batch["sizes"][0], dtype=torch.int64)]

    def prefill(self, ids: Tensor, lengths: Tensor) -> list[Tensor]:
        return self.script.prefill(ids, lengths, *self.net)

    def append(self, cache: list[Tensor], tokens: Tensor, spans: Tensor) -> None:
        self.script.append(cache, tokens, spans, *self.net)

    def step(self, cache: list[Tensor], used: int, *sampling: Any) -> None:
        for i in range(len(cache)):
            cache[i] = api.grow(cache[i], used)
        self.script.step(cache, *self.net, used, engine.NO_RUNS, *sampling)


def network_api(script: Json) -> ModuleType:
    """Imports network_api.py anew for an architecture."""
    for name, source in [*script["imports"].items(), ("architecture", script["source"])]:
        sys.modules[name] = ModuleType(name)
        exec(compile(source, name, "exec"), vars(sys.modules[name]))
    for name in ("stages", "network_decoding", "network_api"):
        sys.modules.pop(name, None)
    return importlib.import_module("network_api")


def training_peak(model: Tuned | General, batch: Json, values: int, checkpointing: bool) -> int:
    tokens, scores = model.tokens(batch), torch.ones(3 + values, sum(batch["lengths"]))
    with Allocations() as counted:
        with torch.set_grad_enabled(not checkpointing):
            saved = model.script.forward_pass(*tokens, model.weights, model.extras, *model.constants, REALS, scores)
        # A copy of the list, because Java holds its tensors until the backward pass returns.
        model.backward(list(saved), *tokens, scores, model.weights, model.extras, *model.trained, *model.constants, REALS)
    return counted.peak


def scoring_peak(model: Tuned | General, batch: Json, values: int, has_lm_head: bool) -> int:
    """With an LM head, this includes the gradient norm of one sequence that has all scored tokens."""
    arguments, scored = (*model.tokens(batch), model.weights, model.extras, *model.constants, REALS), sum(batch["lengths"])
    with torch.no_grad(), Allocations() as counted:
        if has_lm_head:
            model.script.head_gradient_norms(*arguments, torch.tensor([scored]), torch.empty(1))
        else:
            model.script.score(*arguments, torch.empty(3 + values, scored))
    return counted.peak


def decoding_peak(model: Tuned | General, sizes: Json) -> int:
    """Refills and moves all slots of a full cache, appends, and samples with every filter. Includes the cache."""
    (rows, length), (slots, tokens) = sizes["ids"], sizes["cache"]
    prompts = torch.zeros(rows, length, dtype=torch.int64), torch.full([rows], length)
    appended, span = sizes["append"]
    # Spans are computed one at a time, so one at the end of a slot stands for all.
    spans = torch.tensor([[0, tokens - span, 0, span]])
    seats = torch.zeros(2, slots, dtype=torch.int64)
    sampling = meta(1, torch.int64), torch.tensor([2, 0.1, 0.1]), 1.0, False, True
    with torch.no_grad(), Allocations() as counted:
        cache = api.empty_cache(model.prefill(*prompts), slots, tokens, model.fixed_cache)
        api.seat(cache, model.prefill(*prompts), seats, length)
        api.move(cache, seats, tokens)
        model.append(cache, torch.zeros(2, appended, dtype=torch.int64), spans)
        model.step(cache, tokens, *sampling, engine.feed(1, slots, 0), torch.empty(4, slots))
    return counted.peak


def resident_bytes(model: Tuned | General, plan: Json, dtype: torch.dtype) -> int:
    """The weights on the device, any adapter, and the float32 gradient."""
    if "adapter" not in plan:
        return plan["parameters"] * (dtype.itemsize + 4)
    held = [model.weights[group["key"]] for group in plan["extras"]["groups"]] + list(model.extras.values())
    return sum(tensor.nbytes for tensor in held if tensor.is_meta) + 8 * plan["adapter"]["size"]


def count(plan: Json, precision: str, checkpointing: bool) -> Json:
    """Returns the counted and the planned GiB of a workload."""
    dtype = getattr(torch, precision)
    model = (General if "script" in plan["model"] else Tuned)(plan, dtype)
    # The lengths of the scored sequences and the sizes identify a batch well enough to skip its repetitions.
    batches = {str((batch["sizes"], batch["lengths"])): batch for batch in plan["batches"]}.values()
    training = max(training_peak(model, batch, plan["values"], checkpointing) for batch in batches)
    scoring = max(scoring_peak(model, batch, plan["values"], "decoding" in plan) for batch in batches)
    weights = resident_bytes(model, plan, dtype)
    sizes = {"peak": max(training, scoring), "planned": plan["training_bytes"], "scoring_peak": scoring}
    sizes |= {"weights_and_gradients": weights, "total": weights + sizes["peak"], "planned_total": plan["total_bytes"]}
    if "decoding" in plan and plan["offload"] != "base":
        sizes |= {"decoding_peak": decoding_peak(model, plan["decoding"]), "decoding_planned": plan["decoding_bytes"]}
    counts = {"micro_batches": len(plan["batches"]), "offload": plan["offload"]}
    return {f"{name}_gib": round(size / 2**30, 4) for name, size in sizes.items()} | counts
