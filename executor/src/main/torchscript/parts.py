"""What passes between the parts of a model that is divided among GPUs (ModelPart.java, docs/internals/decisions/models.md).

A part runs consecutive stages of stages.py. It sends the next part its output, and the previous part the gradient of its input,
each with the tensors of shared_tensors.py. They go through host memory, so that no GPU's stream waits for another's. Java passes
the list on, as the extras received.0, received.1, …
"""

from typing import Dict, List, Tuple

import torch
from torch import Tensor

from tape import Net, setting


def stage_count(net: Net) -> int:
    """Of the whole model."""
    return int(setting(net, "layers")) + 2


def own_stages(net: Net) -> Tuple[int, int]:
    """The part's first stage, and the one after its last."""
    stages = net.settings.get("part.stages")
    return (0, stage_count(net)) if stages is None else (int(stages[0]), int(stages[1]))


def is_first_part(net: Net) -> bool:
    return own_stages(net)[0] == 0


def is_last_part(net: Net) -> bool:
    return own_stages(net)[1] == stage_count(net)


def move_to_host(shared: Dict[int, Tensor]) -> None:
    for key in list(shared.keys()):
        shared[key] = shared[key].cpu()


def sent(x: Tensor, shared: Dict[int, Tensor]) -> List[Tensor]:
    """What received() takes: x, the keys of the shared tensors, and those tensors."""
    tensors = [x.detach().cpu(), torch.tensor([float(key) for key in shared])]
    return tensors + [tensor.cpu() for tensor in shared.values()]


def received(net: Net, shared: Dict[int, Tensor]) -> Tensor:
    """Returns the x of sent() on this part's GPU, and fills shared. Its tensors stay on the host until a stage reads them."""
    extras = net.operands.extras
    table = extras["received.1"]
    keys: List[float] = table.tolist()
    for i, key in enumerate(keys):
        shared[int(key)] = extras["received." + str(2 + i)]
    return extras["received.0"].to(device=extras["dtype"].device, non_blocking=True)
