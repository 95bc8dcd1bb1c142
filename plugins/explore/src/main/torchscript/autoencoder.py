"""The autoencoder of TAXONS and STAX, with linear layers."""

from typing import List

import torch
from torch import Tensor

from tape import Net, dense


def forward(inputs: List[Tensor], net: Net) -> Tensor:
    """Maps images [rows, pixels] to their codes followed by their reconstructions, [rows, latent + pixels]."""
    code = dense(torch.selu(dense(inputs[0], net, "encoder.0")), net, "encoder.1")
    return torch.cat([code, dense(torch.selu(dense(code, net, "decoder.0")), net, "decoder.1")], 1)
