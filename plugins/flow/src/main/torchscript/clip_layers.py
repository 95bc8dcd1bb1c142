"""The transformer layer of CLIP's text and vision encoders (arXiv:2103.00020)."""

import torch
import torch.nn.functional as F
from torch import Tensor

from image_blocks import attended, layer_norm
from tape import Net, dense, setting


def clip_layer(x: Tensor, net: Net, module: str, causal: bool) -> Tensor:
    eps = setting(net, "eps")
    h = layer_norm(x, net, module + ".layer_norm1", eps)
    q, k, v = [dense(h, net, module + ".self_attn." + name) for name in ["q_proj", "k_proj", "v_proj"]]
    x = x + dense(attended(q, k, v, int(setting(net, "heads")), causal), net, module + ".self_attn.out_proj")
    h = dense(layer_norm(x, net, module + ".layer_norm2", eps), net, module + ".mlp.fc1")
    return x + dense(h * torch.sigmoid(1.702 * h) if setting(net, "quick_gelu") > 0 else F.gelu(h), net, module + ".mlp.fc2")
