"""What the file of a ModuleDefinition defines. The linker substitutes that file for this module."""

from torch import Tensor

from tape import Net

def forward(inputs: list[Tensor], net: Net) -> Tensor:
    """Maps float32 inputs to one float32 output. Rows of the batch do not interact, and no random numbers are used."""
