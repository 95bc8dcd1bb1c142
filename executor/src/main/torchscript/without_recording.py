"""Takes the place of recording.py where no extension is loaded: there Java never asks for a recording."""

from torch import Tensor


def prepare_recording(beside: Tensor) -> None:
    pass


def begin_recording(cache: Tensor) -> int:
    return -1


def end_recording(number: int) -> None:
    pass


def replay(number: int) -> None:
    pass


def forget(number: int) -> None:
    pass
