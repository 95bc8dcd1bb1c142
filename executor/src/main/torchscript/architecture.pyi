"""What an architecture's file defines. The linker substitutes that file for this module.

Arguments and results are float32, with a row for each of T packed tokens. A decoder mixes rows only through the engine's
primitives, such as attend(), so the same code trains and decodes. It uses no random numbers.
"""

from torch import Tensor

from batch import Batch
from tape import Net

def embed(net: Net, batch: Batch) -> Tensor:
    """Returns the input of the first layer, [T, H]."""

def layer(x: Tensor, net: Net, i: int, batch: Batch) -> Tensor:
    """Applies layer i: [T, H] -> [T, H]."""

def finish(x: Tensor, net: Net, batch: Batch) -> Tensor:
    """Returns a decoder's final hidden states [T, H], or an encoder's logits [sequences, labels]."""
