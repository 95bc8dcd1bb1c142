"""Tells a model's Hub id from a folder of the same name, such as the output_dir that the trainer is about to create."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from huggingface_hub import try_to_load_from_cache

from waggle._params import may_be_hub_id

# A model, an adapter and a run.
_MARKERS = ("config.json", "adapter_config.json", "recipe.yaml")


def unambiguous(model: Any, args: Any) -> Any:
    """Returns a trainer's model. A Hub id that output_dir would hide gets its revision, as in owner/name@main."""
    if not isinstance(model, str) or not may_be_hub_id(model) or "@" in model or _holds_model(model):
        return model
    if not Path(os.path.abspath(args.output_dir)).is_relative_to(os.path.abspath(model)):
        return model
    keys = args.model_init_kwargs if isinstance(args.model_init_kwargs, dict) else {}
    return f"{model}@{keys.get('revision') or 'main'}"


def split(name: str) -> tuple[str, str | None]:
    """Returns a folder or a repository, and the revision after its @, if any."""
    repository, _, revision = (name, "", "") if os.path.isdir(name) else name.partition("@")
    return repository, revision or None


def is_folder(name: str) -> bool:
    """Returns whether a name is only a local path, and not also that of a model in the Hub's cache."""
    return os.path.exists(name) and _cached(name, None) is None


def local_folder(name: str) -> Path | None:
    """Returns the folder that a name stands for, which may be in the Hub's cache; None if it is not on this machine."""
    return Path(name) if os.path.isdir(name) else _cached(*split(name))


def for_transformers(name: str, revision: str | None = None) -> tuple[str, str]:
    """Returns what from_pretrained needs to load a name, and its revision. It would prefer any folder to a Hub id."""
    repository, own = split(name)
    revision = own or revision or "main"
    is_hidden = os.path.isdir(repository) and (own or not _holds_model(repository))
    return str((is_hidden and _cached(repository, revision)) or repository), revision


def _holds_model(folder: str) -> bool:
    return any(Path(folder, marker).exists() for marker in _MARKERS)


def _cached(repository: str, revision: str | None) -> Path | None:
    files = (try_to_load_from_cache(repository, marker, revision=revision) for marker in _MARKERS if may_be_hub_id(repository))
    return next((Path(file).parent for file in files if isinstance(file, str)), None)
