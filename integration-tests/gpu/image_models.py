"""Tiny diffusion pipelines and image reward models, made once and cached."""

from collections.abc import Callable
from importlib.metadata import version
from pathlib import Path

from gpu.cache import cached
from support.cli import ROOT

# Each pipeline of diffusion/folders.py, with a method that can train it.
PIPELINES = {"ddpm": "ddpo", "ddim": "ddpo", "sd1": "ddpo", "sd2": "ddpo", "sd3": "flow-grpo", "sd3.5": "flow-grpo"}


def pipeline(name: str) -> Path:
    def make(out: Path) -> None:
        from diffusion.folders import save_pipeline

        save_pipeline(name, out)

    return _cached(name, make)


def clip() -> Path:
    def make(out: Path) -> None:
        from diffusion.folders import save_clip

        save_clip(out)

    return _cached("clip", make)


def resnet() -> Path:
    def make(out: Path) -> None:
        import torch
        import transformers

        torch.manual_seed(0)
        config = transformers.ResNetConfig(embedding_size=8, hidden_sizes=[8, 16], depths=[1, 1])
        transformers.ResNetForImageClassification(config).save_pretrained(out)
        transformers.ConvNextImageProcessorPil(size={"shortest_edge": 16}).save_pretrained(out)

    return _cached("resnet", make)


def _cached(name: str, make: Callable[[Path], None]) -> Path:
    sources = [ROOT / "integration-tests/src/test/python/diffusion/folders.py", Path(__file__)]
    return cached(f"image-{name}", [version("transformers"), version("diffusers"), *sources], make)
