"""Resolves the names and submodules of TRL that a script imports from waggle.trl, and that this package does not define."""

from __future__ import annotations

import dataclasses
import functools
import re
import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType
from typing import Any

from waggle.trl._arguments import Arguments

_PACKAGE = "waggle.trl"
# Where TRL defines trainers and configs. These can be imported without TRL.
_TRAINER_MODULES = re.compile(r"trainer(\.[a-z]+_(trainer|config)|\.utils)?")

# What scripts import beside a trainer, from this or earlier releases of TRL. None of it trains.
_HELPERS = """
    DatasetMixtureConfig DPOScriptArguments ModelConfig RichProgressCallback ScriptArguments SFTScriptArguments TrlParser
    add_response_schema apply_chat_template clone_chat_template create_reference_model extract_prompt get_dataset
    get_kbit_device_map get_peft_config get_quantization_config get_training_chat_template init_zero_verbose is_conversational
    is_conversational_from_value maybe_apply_chat_template maybe_convert_to_chatml maybe_extract_prompt
    maybe_unpair_preference_dataset pack_dataset setup_chat_format supports_tool_calling unpair_preference_dataset
"""


def helper(name: str) -> Any:
    """Returns a helper of the installed TRL, so that a script's import line need not be split."""
    if name not in _HELPERS.split():
        if re.fullmatch(r"[A-Z]\w*(Trainer|Config)", name):
            raise _no_trainer(name)
        raise AttributeError(f"module '{_PACKAGE}' has no attribute '{name}'")
    try:
        return _of_trl("trl", name)
    except (ImportError, AttributeError) as error:
        raise ImportError(f"Cannot import {name}: it comes from TRL (install a release of trl that has it)") from error


class Submodules:
    """An import hook for TRL's submodules, such as waggle.trl.trainer.grpo_trainer and waggle.trl.rewards.

    Each has this package's trainers and configs, and otherwise what the installed TRL has there.
    """

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        is_own = name.startswith(f"{_PACKAGE}.") and _exists(name.removeprefix(f"{_PACKAGE}."))
        return ModuleSpec(name, self, is_package=True) if is_own else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        """Leaves that to Python."""

    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__getattr__"] = functools.partial(_member, module.__name__.removeprefix(f"{_PACKAGE}."))


def _exists(submodule: str) -> bool:
    if _TRAINER_MODULES.fullmatch(submodule):
        return True
    spec = None if submodule.startswith("_") else find_spec("trl")
    paths = [Path(folder, *submodule.split(".")) for folder in (spec and spec.submodule_search_locations) or ()]
    return any(path.is_dir() or path.with_suffix(".py").is_file() for path in paths)


def _member(submodule: str, name: str) -> Any:
    package = sys.modules[_PACKAGE]
    if name in package.__all__:
        return getattr(package, name)
    # TRL's own would train in PyTorch, although the script seems to use Waggle.
    if name.endswith("Trainer"):
        raise _no_trainer(name)
    if name.startswith("__") or _exists(f"{submodule}.{name}") or not find_spec("trl"):
        raise AttributeError(f"module '{_PACKAGE}.{submodule}' has no attribute '{name}'")
    try:
        return _of_trl(f"trl.{submodule}", name)
    except ModuleNotFoundError as error:
        raise AttributeError(f"module '{_PACKAGE}.{submodule}' has no attribute '{name}': {error}") from error


def _no_trainer(name: str) -> ImportError:
    trainers = ", ".join(one for one in sys.modules[_PACKAGE].__all__ if one.endswith("Trainer"))
    return ImportError(f"Cannot import {name}: {_PACKAGE} has only {trainers} (for more methods, see docs/reference/methods.md)")


def _of_trl(module: str, name: str) -> Any:
    found = getattr(import_module(module), name)
    return _sharing_flags(found) if name == "TrlParser" else found


@functools.cache
def _sharing_flags(parser: type) -> type:
    """Returns a parser that leaves a flag to the script's own dataclass if a config has it too.

    The configs have the fields of many releases, so a script for one release may define those of another.
    """

    def get(self: Any) -> list[type]:
        return list(self._dataclass_types)

    def put(self: Any, types: Sequence[Any]) -> None:
        taken = {field.name for one in types if not issubclass(one, Arguments) for field in dataclasses.fields(one)}
        self._dataclass_types = [_without(one, taken) if issubclass(one, Arguments) else one for one in types]

    return type(parser.__name__, (parser,), {"dataclass_types": property(get, put), "__doc__": parser.__doc__})


def _without(config: type[Arguments], names: set[str]) -> type:
    """Returns a dataclass that shows a parser fewer fields, and whose constructor returns the config itself."""
    hidden = [(field.name, Any, dataclasses.field(init=False)) for field in dataclasses.fields(config) if field.name in names]
    members = {"__new__": lambda cls, **keys: config(**keys)}
    return dataclasses.make_dataclass(config.__name__, hidden, bases=(config,), namespace=members) if hidden else config
