"""Finds the files that a model or tokenizer object stands for, and saves one that was changed in memory."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from copy import copy as shallow_copy
from dataclasses import dataclass, replace
from importlib import import_module
from itertools import filterfalse
from pathlib import Path
from typing import Any

from huggingface_hub import try_to_load_from_cache

from waggle._download import download
from waggle._params import may_be_hub_id
from waggle._umask import open_weights
from waggle.errors import Error
from waggle.trl import _adapters, _base_fingerprint, _names, _processors, _trainable
from waggle.trl._changes import base_tensors, changed_settings, changed_weights, follows_file, is_same_tokenizer

_COPY = "from-memory-"
_WEIGHT_FILES = ["model*.safetensors", "adapter_model.safetensors"]
_SETTINGS_FILES = ["config.json", "generation_config.json", _adapters.CONFIG, "model.safetensors.index.json", "waggle_*"]
_SETTINGS_FILES += _processors.FILES
# An adapter brings its own head and tokenizer, and uses no dropout or vision tower of its base, which may differ in these.
_HEADS = ("score.", "classifier.")
_ADAPTER_KEYS = re.compile(r"[a-z]+_token_id|id2label|label2id|problem_type|pretraining_tp|vision_config|.*(dropout|pdrop).*")


@dataclass(frozen=True)
class Source:
    """A model as the engine can read it.

    Attributes:
        path: A Hub id or a folder; an adapter's folder for a PeftModel.
        name: The Hub id or folder that the model was loaded from.
        adapter: The configuration of a PeftModel.
        frozen: What the script froze, as a value of the model's key `frozen`; of a PeftModel, only within its adapter.
        original: The Hub id or folder that a trained adapter can name as its base, in place of a saved copy.
        original_hashes: Those of its tensors, if the copy is of an object, which may hold them in lower precision.
        pad_token: The script's, if the files have another or none. The run sets it, which spares a copy of the weights.
        before_resizing: The Hub id or folder that an adapter can name if it includes the resized embeddings.
    """

    path: str
    name: str
    adapter: Any | None = None
    frozen: tuple[str, ...] = ()
    original: str | None = None
    original_hashes: dict[str, str] | None = None
    pad_token: str | None = None
    before_resizing: str | None = None


def source(model: Any, processing_class: Any, scratch: str, *, sets_padding: bool = False) -> Source:
    """Returns the source of a model with a tokenizer.

    Args:
        model: A Hub id, a folder, a transformers model or a PeftModel.
        processing_class: A tokenizer or processor; None for the model's own.
        scratch: The local folder for changed objects. Runs and their adapters refer to what is saved there.
        sets_padding: Whether the caller applies the result's pad_token.

    Raises:
        Error: If files cannot express what the object computes.
    """
    tokenizer = _processors.tokenizer_of(processing_class)
    if tokenizer is not None and not hasattr(tokenizer, "special_tokens_map"):
        raise Error(
            f"Invalid processing_class: {type(processing_class).__name__} (must be a transformers tokenizer or processor)"
        )
    with as_fast(tokenizer) as fast:
        # The run can only choose among the tokens that are special already.
        pad = fast.pad_token if sets_padding and fast is not None and fast.pad_token in fast.get_added_vocab() else None
        return _of_any(model, _processors.with_tokenizer(processing_class, fast), Path(scratch), pad)


@contextmanager
def as_fast(tokenizer: Any) -> Iterator[Any]:
    """Yields a tokenizer in the form that saves a tokenizer.json, which the engine reads, if transformers can convert it."""
    if tokenizer is None or tokenizer.is_fast:
        yield tokenizer
        return
    # The result copies its vocabulary files from this folder when it is saved.
    with tempfile.TemporaryDirectory() as folder:
        tokenizer.save_pretrained(folder)
        converted = _own_tokenizer(folder)
        yield tokenizer if converted is None else converted


def _of_any(model: Any, tokenizer: Any, scratch: Path, pad: str | None) -> Source:
    """Here and below, the tokenizer may be a processor, and `pad` is its padding token if the run can set that."""
    if isinstance(model, str | os.PathLike):
        return _of_name(os.fspath(model), tokenizer, scratch, pad)
    model = _adapters.uncompiled(model)
    if _adapters.has_adapter(model):
        return _of_adapted(model, tokenizer, scratch, pad)
    if any(".lora_" in name for name in getattr(model, "state_dict", dict)()):
        raise Error(
            "Invalid model: it has LoRA layers but is no PeftModel (pass the result of get_peft_model, or the adapter's folder)"
        )
    found = _of_object(model, tokenizer, scratch, pad)
    return replace(found, frozen=_trainable.frozen(dict(model.named_parameters())))


def rebase(folder: str | Path, base: str) -> None:
    """Makes the adapter in a folder name another base: a folder, or a Hub id with an optional @revision."""
    name, revision = _names.split(base)
    _adapters.configure(Path(folder), base_model_name_or_path=name, revision=revision)


def changed_base(folder: Path) -> str | None:
    """Returns the base that the adapter in a folder names, if that is a copy which `source` saved."""
    base = json.loads((folder / _adapters.CONFIG).read_bytes())["base_model_name_or_path"] or ""
    return base if Path(base).name.startswith(_COPY) else None


def with_eos(ends: int | list[int] | None, tokenizer: Any) -> list[int] | None:
    """Returns a generation config's eos_token_id with the tokenizer's added; None if nothing is missing."""
    listed = [ends] if isinstance(ends, int) else ends or []
    return None if tokenizer.eos_token_id in (None, *listed) else [tokenizer.eos_token_id, *listed]


def _save_tokenizer(tokenizer: Any, copy: Path) -> None:
    _processors.save(tokenizer, copy)
    file = copy / "generation_config.json"
    generation = json.loads(file.read_bytes()) if file.exists() else {}
    if generation and (ends := with_eos(generation.get("eos_token_id"), _processors.tokenizer_of(tokenizer))):
        file.write_text(json.dumps(generation | {"eos_token_id": ends}, indent=2) + "\n")


def _of_name(name: str, tokenizer: Any, scratch: Path, pad: str | None) -> Source:
    if tokenizer is None:
        return Source(name, name)
    given, own = _processors.tokenizer_of(tokenizer), _own_tokenizer(name)
    is_own = own is not None and is_same_tokenizer(given, own, but_for_padding=pad is not None)
    if is_own and not _processors.is_changed(tokenizer, name):
        _note_other_rules(given, name)
        return Source(name, name, pad_token=None if pad == own.pad_token else pad)
    folder = Path(name) if os.path.isdir(name) else _download(name)

    def write(copy: Path) -> None:
        _copy_model(folder, copy)
        _save_tokenizer(tokenizer, copy)

    return Source(_saved(scratch, write), name, original=None if (folder / _adapters.CONFIG).exists() else name)


def _of_object(model: Any, tokenizer: Any, scratch: Path, pad: str | None) -> Source:
    if reason := objection(model):
        raise Error(f"Invalid model: {reason}")
    name = model.name_or_path
    folder, original = origin(name)
    weights = changed_weights(model, folder) if folder else ["its weights"]
    settings = changed_settings(model, folder) if folder else []
    # TRL replaces the model's pad_token_id by the tokenizer's, as the run does.
    if not weights and (not settings or (pad and settings == ["pad_token_id"])):
        named = _of_name(original, tokenizer, scratch, pad)
        return replace(named, name=name, pad_token=pad if settings else named.pad_token)
    tokenizer = _own_tokenizer(original) if tokenizer is None else tokenizer
    if tokenizer is None:
        raise Error("Missing value: processing_class (the model was not loaded from a folder or Hub id with a tokenizer)")

    def write(copy: Path) -> None:
        # With a quantizer, transformers ignores state_dict and would save PEFT's layers too.
        plain = shallow_copy(model)
        plain.hf_quantizer = None
        # transformers 5 reverses the conversions of loading, and has no reverse of reading bitsandbytes' tensors.
        if conversions := getattr(model, "_weight_conversions", None):
            plain._weight_conversions = list(filterfalse(_reads_bitsandbytes, conversions))
        plain.save_pretrained(copy, state_dict={key: tensor.data for key, tensor in base_tensors(model).items()})
        if folder and hasattr(model.config, "vision_config") and not _processors.is_processor(tokenizer):
            _processors.copy_files(_with_processor(original, folder), copy)
        _save_tokenizer(tokenizer, copy)

    path = _saved(scratch, write)
    of_base = {key for key in weights if not key.startswith(_HEADS)} | set(filterfalse(_ADAPTER_KEYS.fullmatch, settings))
    if folder and not of_base:
        return Source(path, name, original=original, original_hashes=_base_fingerprint.of_files(model, folder))
    resizing = {"vocab_size", *(f"{layer}.weight" for layer in _adapters.vocabulary_layers(model))}
    return Source(path, name, before_resizing=original if "vocab_size" in of_base and of_base <= resizing else None)


def _reads_bitsandbytes(conversion: Any) -> bool:
    return any(type(step).__module__.endswith(".bitsandbytes") for step in getattr(conversion, "operations", ()))


def _of_adapted(model: Any, tokenizer: Any, scratch: Path, pad: str | None) -> Source:
    config, inner = _adapters.trainable_config(model), _adapters.base(model)
    # PEFT converts an adapter with one A and B for each expert only for Qwen3-MoE.
    stacks = [name for name in getattr(config, "target_parameters", None) or () if name.endswith(("gate_up_proj", "down_proj"))]
    if stacks and inner.config.model_type != "qwen3_moe":
        raise Error(
            f"Invalid model: PEFT could not load the trained adapter of {stacks[0]} (leave the experts out of"
            " target_parameters, or pass model.merge_and_unload())"
        )
    base = _of_object(inner, tokenizer, scratch, pad)
    unfrozen = [name for name, tensor in base_tensors(inner).items() if tensor.requires_grad]
    if unfrozen:
        raise Error(
            f"Invalid model: {unfrozen[0]} is trainable beside the adapter (freeze it, or name its module in modules_to_save)"
        )

    def write(copy: Path) -> None:
        with tempfile.TemporaryDirectory(dir=scratch) as saved:
            _copy_model(_adapters.save(model, Path(saved)), copy)
        rebase(copy, base.path)

    frozen = _trainable.frozen(_adapters.parameters(model))
    return replace(base, path=_saved(scratch, write), adapter=config, frozen=frozen)


def objection(model: Any) -> str | None:
    """Returns why an object cannot be used, such as code of its own. Executors run the architecture that config.json names."""
    if not hasattr(model, "base_model_prefix"):
        return f"{type(model).__name__} (must be a Hub id, a folder, a transformers model or a PeftModel)"
    libraries = ("torch.", "transformers.", "transformers_modules.", "peft.", "bitsandbytes.", "liger_kernel.", "kernels.")
    for name, module in model.named_modules():
        if type(module).forward.__module__.startswith("unsloth"):
            return (
                "Unsloth has replaced its forward pass (in place of FastLanguageModel, pass the model's name with"
                " quantization_config and peft_config; see docs/guides/trl.md#porting-from-unsloth)"
            )
        if not type(module).forward.__module__.startswith(libraries):
            return (
                f"{name or 'it'} is a {type(module).__name__} with a forward pass of its own, which Waggle "
                "cannot run (pass an unmodified transformers model, or its Hub id or folder)"
            )
    if any(parameter.is_meta for parameter in model.parameters()):
        return f"its weights are offloaded or not loaded (pass model={model.name_or_path!r} instead)"
    return None


def origin(name: str) -> tuple[Path | None, str]:
    """Returns the local files of a model, if any, and a name that keeps standing for them."""
    if name and Path(name, "config.json").exists():
        return Path(name), os.path.abspath(name)
    cached = try_to_load_from_cache(name, "config.json") if may_be_hub_id(name) else None
    return (Path(cached).parent, f"{name}@{Path(cached).parent.name}") if isinstance(cached, str) else (None, name)


def _own_tokenizer(name: str) -> Any:
    """Returns None if the model has none that transformers can load."""
    repository, revision = _names.for_transformers(name)
    try:
        return import_module("transformers").AutoTokenizer.from_pretrained(repository, revision=revision, trust_remote_code=False)
    except (ImportError, OSError, ValueError):
        return None


def _note_other_rules(tokenizer: Any, name: str) -> None:
    folder = _names.local_folder(name)
    if folder and (file := folder / "tokenizer.json").exists() and not follows_file(tokenizer, file):
        print(
            f"note: Waggle follows the tokenizer.json of {name}; the script's tokenizer splits some text differently "
            "(transformers can replace that file's rules by its own; unless you changed the tokenizer, there is nothing to do)"
        )


def _download(name: str) -> Path:
    try:
        return Path(download(name, _WEIGHT_FILES + _SETTINGS_FILES))
    except OSError as error:
        raise Error(
            f"Cannot read {name}: with processing_class, the model must be a local folder or a Hub id ({error})"
        ) from None


def _with_processor(name: str, folder: Path) -> Path:
    """Loading a model from the Hub does not download its processor's files. Offline, it still trains on text."""
    with suppress(OSError):
        return folder if os.path.isdir(name) else Path(download(name, _processors.FILES))
    return folder


def _copy_model(folder: Path, copy: Path) -> None:
    """Copies all but the tokenizer. Weights in the Hub's cache never change, so those are linked where possible."""
    for file in (file for pattern in _WEIGHT_FILES + _SETTINGS_FILES for file in folder.glob(pattern)):
        if file.suffix == ".safetensors" and file.is_symlink():
            with suppress(OSError):
                os.link(file.resolve(), copy / file.name)
                continue
        shutil.copyfile(file, copy / file.name)


def _saved(scratch: Path, write: Callable[[Path], None]) -> str:
    """Names the folder by its contents, so that a rerun neither adds a copy nor replaces what an earlier run needs."""
    scratch.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=scratch) as temporary:
        draft = Path(temporary, "model")
        draft.mkdir()
        write(draft)
        open_weights(draft)
        folder = scratch.absolute() / (_COPY + _digest(draft))
        if not folder.exists():
            draft.rename(folder)
    return str(folder)


def _digest(folder: Path) -> str:
    digest = hashlib.sha256()
    for file in sorted(filter(Path.is_file, folder.rglob("*"))):
        digest.update(file.name.encode())
        with file.open("rb") as stream:
            while block := stream.read(1 << 20):
                digest.update(block)
    return digest.hexdigest()[:16]
