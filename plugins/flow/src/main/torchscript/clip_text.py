"""transformers' CLIPTextModel, with or without its projection.

Inputs: token ids [B, L] and the position of each EOS [B]. Returns the hidden states [B, L * width]. With a projection they are
those of the last layer but one, which Stable Diffusion 3 reads, and the projected embedding follows them.
"""

from typing import List

import torch
from torch import Tensor

from clip_layers import clip_layer
from image_blocks import layer_norm
from tape import Net, dense, has, lookup, setting


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    ids = inputs[0].long()
    x = lookup(ids, net, "text_model.embeddings.token_embedding")
    x = x + lookup(torch.arange(ids.size(1), device=ids.device), net, "text_model.embeddings.position_embedding")
    penultimate = x
    for i in range(int(setting(net, "layers"))):
        penultimate = x
        x = clip_layer(x, net, "text_model.encoder.layers." + str(i), True)
    x = layer_norm(x, net, "text_model.final_layer_norm", setting(net, "eps"))
    if not has(net, "text_projection.weight"):
        return x.flatten(1)
    pooled = x[torch.arange(ids.size(0), device=ids.device), inputs[1].long()]
    return torch.cat([penultimate.flatten(1), dense(pooled, net, "text_projection")], 1)
