"""The forward and backward pass of any architecture, with one autograd graph per stage: embed, each layer, finish."""

from typing import Dict, List, Tuple

import torch
from torch import Tensor

from architecture import embed, finish, layer
from batch import Batch
from image_rows import with_image_rows
from interruptions import stage_backward
from norms import add_constants
from operands import Operands
from results import Results
from reuse import keep_stage, reused_stage, reuses
from shared_tensors import pop_shared, push_shared
from tape import (
    Graph,
    Net,
    Trained,
    Use,
    has_standard_layers,
    layer_setting,
    network,
    pop_graph,
    push_graph,
    setting,
    weight_indices,
    with_dtypes,
    with_operands,
    with_results,
    with_tape,
)


def language_net(weights: Dict[str, Tensor], settings: Dict[str, Tensor], operands: Operands) -> Net:
    """The net that the functions here take."""
    net = with_operands(network(weights, settings), operands)
    add_constants(net)
    return net


def stage_count(net: Net) -> int:
    return int(setting(net, "layers")) + 2


def first_stage(net: Net) -> Tuple[int, Tensor]:
    """Where a forward pass starts, and its input there: at finish() if generation has kept the activations."""
    stage = stage_count(net) - 1 if reuses(net) else 0
    return stage, reused_stage(net, stage)[0]


def widened(net: Net, i: int) -> Net:
    """The net for layer i in training and scoring, where rounding may be felt too much in bfloat16 (decision 0031)."""
    if layer_setting(net, "float32.all", i) > 0:
        return with_dtypes(net, torch.float32, torch.float32)
    return with_dtypes(net, net.dtype, torch.float32) if layer_setting(net, "float32.heads", i) > 0 else net


def run_stage(x: Tensor, net: Net, stage: int, batch: Batch) -> Tensor:
    if stage == 0:
        return with_image_rows(embed(net, batch), net, stage)
    if stage <= net.settings["layers"][0]:
        own = net if batch.packed is None else widened(net, stage - 1)
        return with_image_rows(layer(x, own, stage - 1, batch), net, stage)
    return finish(x, net, batch)


def infer(net: Net, batch: Batch) -> Tensor:
    """Returns the output of finish(). It keeps only what reuse.py asks for."""
    first, x = first_stage(net)
    rows = net.operands.extras.get("keeps")
    for stage in range(first, stage_count(net)):
        kept = [x]
        x = run_stage(x, net if rows is None else with_results(net, Results(kept, False)), stage, batch)
        if rows is not None:
            keep_stage(rows, stage, kept)
    return x


def record_stage(x: Tensor, net: Net, stage: int, batch: Batch) -> Graph:
    tape: List[Use] = []
    leaf = x.detach().requires_grad_(True)
    return Graph(leaf, run_stage(leaf, with_tape(net, tape), stage, batch), tape)


def stages_forward(net: Net, batch: Batch) -> Tuple[Tensor, List[Tensor]]:
    """Returns the output of finish(), and what stages_backward() needs.

    With autograd disabled, that is each stage's input (gradient checkpointing). Otherwise standard layers also keep their
    Results, and other stages their graphs. Then come the number of tensors of each stage without a graph, and what stages share.
    """
    keeps = torch.is_grad_enabled()
    indices = weight_indices(net.weights) if keeps and not has_standard_layers(net) else None
    saved: List[Tensor] = []
    counts: List[float] = []
    first, x = first_stage(net)
    for stage in range(first, stage_count(net)):
        if indices is not None:
            graph = record_stage(x, net, stage, batch)
            push_graph(saved, graph, indices)
            x = graph.out
        else:
            kept = [x.cpu() if "offload" in net.operands.extras and not keeps else x]
            x = run_stage(x, with_results(net, Results(kept, False)) if keeps else net, stage, batch)
            saved.extend(kept)
            counts.append(float(len(kept)))
    saved.append(torch.tensor(counts))
    push_shared(saved, batch)
    return x.detach(), saved


def stages_backward(net: Net, batch: Batch, saved: List[Tensor], dout: Tensor, trained: Trained) -> None:
    """Adds the gradients of all stages, given that of the output of finish(). Empties saved."""
    pop_shared(saved, batch)
    table = saved.pop()
    counts: List[float] = table.tolist()
    none: List[str] = []
    names = sorted(net.weights.keys()) if len(counts) == 0 else none
    for stage in range(stage_count(net) - 1, -1, -1):
        dout = stage_backward(stage_graph(saved, counts, names, net, stage, batch), net, batch, dout, trained)


def stage_graph(saved: List[Tensor], counts: List[float], names: List[str], net: Net, stage: int, batch: Batch) -> Graph:
    """Pops the last stage's graph, or runs the stage again on what was kept of it."""
    if len(counts) > 0:
        kept = [saved.pop() for _ in range(int(counts.pop()))]
        kept.reverse()
    elif reuses(net):
        kept = reused_stage(net, stage)
    else:
        return pop_graph(saved, names)
    x = kept.pop(0).to(device=batch.ids.device, non_blocking=True)
    return record_stage(x, with_results(net, Results(kept, True)), stage, batch)
