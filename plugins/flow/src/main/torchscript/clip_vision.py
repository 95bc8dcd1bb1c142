"""CLIP's vision encoder with its projection: images [B, C, H, W] in [0, 1] -> embeddings."""

from typing import List

import torch
from torch import Tensor

from clip_layers import clip_layer
from image_blocks import as_tokens, conv, layer_norm
from pixels import processed
from tape import Net, dense, param, setting


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    x = as_tokens(conv(processed(inputs[0], net), net, "vision_model.embeddings.patch_embedding", int(setting(net, "patch")), 0))
    first = param(net, "vision_model.embeddings.class_embedding").expand(x.size(0), 1, -1)
    x = torch.cat([first, x], 1) + param(net, "vision_model.embeddings.position_embedding.weight")
    x = layer_norm(x, net, "vision_model.pre_layrnorm", setting(net, "eps"))
    for i in range(int(setting(net, "layers"))):
        x = clip_layer(x, net, "vision_model.encoder.layers." + str(i), False)
    return dense(layer_norm(x[:, 0], net, "vision_model.post_layernorm", setting(net, "eps")), net, "visual_projection")
