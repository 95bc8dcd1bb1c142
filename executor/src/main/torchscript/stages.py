"""The forward and backward pass of any architecture, with one autograd graph per stage: embed, each layer, finish.

A pass covers all stages, or those of one part (parts.py).
"""

from typing import Dict, List, Tuple

import torch
from torch import Tensor

from architecture import embed, finish, layer
from batch import Batch
from image_rows import with_image_rows
from interruptions import stage_backward
from norms import add_constants
from operands import Operands
from parts import is_first_part, is_last_part, move_to_host, own_stages, received, stage_count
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


def first_stage(net: Net, batch: Batch) -> Tuple[int, Tensor]:
    """Where a forward pass starts, and its input there: at finish() if generation has kept the activations."""
    if not is_first_part(net):
        return own_stages(net)[0], received(net, batch.shared.values)
    stage = stage_count(net) - 1 if reuses(net) else 0
    return stage, reused_stage(net, stage)[0]


def widened(net: Net, i: int) -> Net:
    """The net for layer i in training and scoring, where rounding may be felt too much in bfloat16."""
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
    """Returns the output of the last stage. It keeps only what reuse.py asks for."""
    first, x = first_stage(net, batch)
    rows = net.operands.extras.get("keeps")
    for stage in range(first, own_stages(net)[1]):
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
    """Returns the output of the last stage, and what stages_backward() needs.

    With autograd disabled, that is each stage's input (gradient checkpointing). Otherwise standard layers also keep their
    Results, and other stages their graphs. Then come the number of tensors of each stage without a graph, and what stages share.
    """
    keeps = torch.is_grad_enabled()
    indices = weight_indices(net.weights) if keeps and not has_standard_layers(net) else None
    saved: List[Tensor] = []
    counts: List[float] = []
    first, x = first_stage(net, batch)
    for stage in range(first, own_stages(net)[1]):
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
    if not is_last_part(net):
        # The GPU goes on with other micro-batches before this one comes back.
        move_to_host(batch.shared.values)
    push_shared(saved, batch)
    return x.detach(), saved


def stages_backward(net: Net, batch: Batch, saved: List[Tensor], dout: Tensor, trained: Trained) -> Tensor:
    """Adds the stages' gradients, given that of the last one's output, and returns that of the first one's input.

    Empties saved.
    """
    pop_shared(saved, batch)
    table = saved.pop()
    counts: List[float] = table.tolist()
    none: List[str] = []
    names = sorted(net.weights.keys()) if len(counts) == 0 else none
    first, end = own_stages(net)
    for stage in range(end - 1, first - 1, -1):
        dout = stage_backward(stage_graph(saved, counts, names, net, stage, batch), net, batch, dout, trained)
    return dout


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
