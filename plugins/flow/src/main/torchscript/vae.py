"""diffusers' AutoencoderKL, with latents scaled as the pipelines scale them.

Given latents alone, it returns images in about [-1, 1]. Given images and noise, it returns a sample of their latents.
"""

from typing import List

import torch
from torch import Tensor

from image_blocks import activated, conv, count, downsampled, residual, self_attention, upsampled
from tape import Net, has, setting


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    scale, shift = setting(net, "scaling_factor"), setting(net, "shift_factor")
    if len(inputs) == 1:
        return decode(inputs[0] / scale + shift, net)
    mean, log_variance = encode(inputs[0], net).chunk(2, 1)
    return (mean + torch.exp(log_variance.clamp(-30.0, 20.0) / 2) * inputs[1] - shift) * scale


def encode(x: Tensor, net: Net) -> Tensor:
    x = conv(x, net, "encoder.conv_in")
    levels = int(setting(net, "levels"))
    for level in range(levels):
        block = "encoder.down_blocks." + str(level)
        x = residuals(x, net, block)
        if level + 1 < levels:
            x = downsampled(x, net, block, 0)
    x = conv(activated(middle(x, net, "encoder.mid_block"), net, "encoder.conv_norm_out"), net, "encoder.conv_out")
    return conv(x, net, "quant_conv") if has(net, "quant_conv.weight") else x


def decode(x: Tensor, net: Net) -> Tensor:
    x = conv(x, net, "post_quant_conv") if has(net, "post_quant_conv.weight") else x
    x = middle(conv(x, net, "decoder.conv_in"), net, "decoder.mid_block")
    levels = int(setting(net, "levels"))
    for level in range(levels):
        block = "decoder.up_blocks." + str(level)
        x = residuals(x, net, block)
        if level + 1 < levels:
            x = upsampled(x, net, block)
    return conv(activated(x, net, "decoder.conv_norm_out"), net, "decoder.conv_out")


def residuals(x: Tensor, net: Net, block: str) -> Tensor:
    for i in range(count(net, block + ".resnets.", ".conv1.weight")):
        x = residual(x, None, net, block + ".resnets." + str(i))
    return x


def middle(x: Tensor, net: Net, block: str) -> Tensor:
    x = self_attention(residual(x, None, net, block + ".resnets.0"), net, block + ".attentions.0", 1)
    return residual(x, None, net, block + ".resnets.1")
