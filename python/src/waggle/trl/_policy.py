"""The model of a trainer: its files before and after training, and the objects that a script holds of it."""

from __future__ import annotations

import fnmatch
import importlib.util
import os
import shutil
import tempfile
import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager, nullcontext
from dataclasses import replace
from pathlib import Path
from typing import Any

from waggle import _transfer
from waggle._jvm import is_remote
from waggle._params import PathLike
from waggle._tables import any_session
from waggle._warnings import RunWarning, hint, warn
from waggle.errors import Error
from waggle.model import Model
from waggle.trl import _adapters, _base_fingerprint, _loading, _models, _objects, _processors, _trainable
from waggle.trl._changes import is_resized, restore_4bit_layout
from waggle.trl._current_model import CurrentModel, LazyModel
from waggle.trl._folder import Folder
from waggle.trl._plan import Plan

_FULL = ("model*.safetensors*", "config.json")
_ADAPTER = ("adapter_model.safetensors", "adapter_config.json")
# Matches the folders that an earlier model's weights are moved to.
REPLACED = "replaced-????????"


class Policy:
    """Keeps a script's model and tokenizer objects equal to what the executors trained.

    Attributes:
        plan: The trainer's current plan, which names the model that it was given.
        source: What the latest run started from.
        trained: The result of that run.
    """

    def __init__(self, plan: Plan, tokenizer: Any) -> None:
        self.plan = plan
        self.tokenizer = tokenizer
        self.source: _models.Source | None = None
        self.trained: Model | None = None
        self._object: Any = None
        # The trained model's tokenizer and Waggle's settings, which an object does not save.
        self._files: dict[str, bytes] = {}
        self._changed_base: str | None = None
        self._current: CurrentModel | None = None

    @property
    def name(self) -> str:
        """The Hub id or folder that the given model came from."""
        return name_of(self.plan.given["model"])

    @property
    def is_adapter(self) -> bool:
        """Whether an adapter is trained, rather than all weights."""
        return _loading.trains_adapter(self.plan)

    def current(self, scratch: str) -> _models.Source:
        """Returns the files of the model as it is now. Their `adapter` is set if training is to continue one."""
        if self._object is None and self.trained and self.source:
            return replace(self.source, path=self.trained.path, adapter=self.plan.given.get("peft_config"))
        model = self.plan.given["model"] if self._object is None else self._object
        if _loading.is_name(model) and _loading.needs_transformers(self.plan):
            model = _objects.base(self.plan)
        named = _loading.with_revision(self.plan, self.name) if _loading.is_name(model) else model
        source = _models.source(named, self.tokenizer, scratch, sets_padding=True)
        if source.adapter is None and self.is_adapter:
            # A new adapter is trained, whatever its base has frozen.
            return replace(source, frozen=())
        _trainable.require_any(model)
        return source

    @property
    def _held(self) -> Any:
        given = self.plan.given["model"]
        return given if self._object is None and not _loading.is_name(given) else self._object

    @contextmanager
    def following(self, weights: Callable[[], str | None]) -> Iterator[None]:
        """Makes the model object load a run's weights when it is used, and keeps it from being sent to the executors.

        Args:
            weights: Returns the folder of the latest step's weights; None if the object is up to date.
        """

        def receive(folder: str) -> None:
            self._update(_objects.base(self.plan) if self._held is None else self._held, folder)

        with closing(CurrentModel(lambda: self._held, weights, receive)) as self._current:
            try:
                self.expire()
                yield
            finally:
                self._current = None

    def expire(self) -> None:
        """Notes that a step has changed the weights."""
        if self._current:
            self._current.expire()

    def require_unchanged(self) -> None:
        """Raises Error if the script has changed the model object during training."""
        if self._current:
            self._current.require_unchanged()

    def lazily(self) -> Any:
        """Returns what `load` would, but defers loading a name or adding an adapter until the result is used."""
        return self._held if self._is_complete else LazyModel(self.load)

    @property
    def _is_complete(self) -> bool:
        """Whether there is a model object, with its adapter if one is trained."""
        return self._object is not None or (self._held is not None and "peft_config" not in self.plan.given)

    def adopt(self, trained: Model) -> None:
        """Takes a run's result, and updates the objects that the script holds, as training in TRL does."""
        held = self._held
        # If updating fails, saving must still write the trained weights.
        self.trained, self._object = trained, None
        self._update(held)

    def load(self) -> Any:
        """Returns the model as a transformers or PEFT object; without those libraries, one that can only be saved."""
        if not all(map(importlib.util.find_spec, ("torch", "transformers", *["peft"] * self.is_adapter))):
            return _WithoutTorch(self)
        if self._current and self._is_complete:
            return self._held
        if self._current:
            self._current.refresh()
        if self._object is None and self.trained:
            self._update(_objects.base(self.plan))
        elif self._object is None:
            self._object = _objects.with_new_adapter(_objects.base(self.plan), self.plan)
        return self._object

    def load_tokenizer(self) -> Any:
        """Returns the tokenizer that was given, or else loads the model's."""
        if self.tokenizer is None:
            self.tokenizer = _objects.tokenizer(self.plan)
            self._update(None)
        return self.tokenizer

    def _update(self, model: Any, weights: str | None = None) -> None:
        """Gives the objects the contents of a model's folder, by default the trained one."""
        weights = weights or (self.trained.path if self.trained else None)
        is_changed = self.plan.changes_tokenizer
        if weights is None or (model is None and (self.tokenizer is None or not is_changed)):
            return
        with tempfile.TemporaryDirectory() as name:
            export = Path(name)
            self._export(weights, export)
            if is_changed:
                self.tokenizer = _objects.tokenizer(self.plan) if self.tokenizer is None else self.tokenizer
                _objects.update_tokenizer(self.tokenizer, export)
            if model is not None:
                restore_4bit_layout(model)
                # PEFT leaves a new adapter in training mode, in which its dropout would make the outputs random.
                self._object = _objects.updated(model, export).eval()
                if self.tokenizer is not None:
                    _objects.stop_at_eos(self._object, self.tokenizer)
                self._changed_base = _models.changed_base(export) if self.is_adapter else None
                small = (file for file in export.iterdir() if file.is_file() and not _matches(file.name, _FULL + _ADAPTER))
                self._files = {file.name: file.read_bytes() for file in small}

    def save(self, target: Folder, checkpoint: Folder | None = None) -> None:
        """Writes the model, or that of a checkpoint, into a folder that may hold other files and an earlier model."""
        if self.is_adapter and self.starts_from(target) and "config.json" in target.names():
            raise Error(f"Cannot save the adapter to {target}: that folder holds its base model (choose another)")
        with target.adding() as local:
            weights, written = local, set()
            if checkpoint:
                written = self._export((checkpoint / "policy").uri, local, target)
            elif self._current and (latest := self._current.folder()):
                written = self._export(latest, local, target)
            elif self._object is None and self.trained:
                written = self._export(self.trained.path, local, target)
            else:
                weights = self._save_object(local)
            with self._without_loading():
                if self._saves_embeddings:
                    _adapters.add_embeddings(self._held, weights)
            if self.is_adapter and (base := _models.changed_base(weights)):
                warn(
                    RunWarning(
                        "adapter-needs-changed-base",
                        f"The adapter works only with the changed base model in {base}, which is not saved or uploaded with it"
                        " (keep that folder, or save trainer.model.merge_and_unload())",
                    )
                )
            written |= set(os.listdir(local))
        # transformers would prefer an earlier single file to new shards, and combine an adapter with any full weights.
        of_a_model = (*_FULL, *_ADAPTER, _base_fingerprint.FILE)
        if stale := [name for name in target.names() if _matches(name, of_a_model) and name not in written]:
            aside = target / f"replaced-{uuid.uuid4().hex[:8]}"
            target.ignore([f"**/{REPLACED}"])
            for name in stale:
                target.copy(name, aside)
                target.delete(name)
            hint(RunWarning("earlier-weights-moved", f"moved {', '.join(stale)} of an earlier model to {aside}"))

    @property
    def _saves_embeddings(self) -> bool:
        """Whether an adapter is saved with the object's embeddings, as PEFT does once they are resized."""
        return self.is_adapter and self._held is not None and is_resized(self._held, _models.origin(self.name)[0])

    def starts_from(self, folder: Folder) -> bool:
        """Returns whether the given model was read from a folder, or is an adapter whose base is there."""
        if not self.name:
            return False
        base = (
            (Folder.at(self.name).read(_adapters.CONFIG) or {}).get("base_model_name_or_path")
            if os.path.isdir(self.name)
            else None
        )
        return any(Folder.at(name) == folder for name in (self.name, base) if name)

    def _save_object(self, local: Path) -> Path:
        """Returns the folder of the weights. The script may have edited the object since training."""
        if self.source and not self.trained:
            raise Error("Cannot save the model: training ended before its first checkpoint (call train again)")
        if isinstance(model := self.load(), _WithoutTorch):
            raise Error("Cannot save the model: it has not been trained (call train first)")
        for name, content in self._files.items():
            if name != _base_fingerprint.FILE:
                (local / name).write_bytes(content)
        restore_4bit_layout(model)
        model.save_pretrained(str(local))
        # Those files include the model's own tokenizer, which the installed transformers may be unable to load.
        if self.tokenizer is not None or not self._files:
            _processors.save(self.load_tokenizer(), local)
        if not _adapters.has_adapter(model):
            return local
        adapter = _adapters.saved_in(model, local)
        if fingerprint := self._files.get(_base_fingerprint.FILE):
            (adapter / _base_fingerprint.FILE).write_bytes(fingerprint)
        # PEFT names the folder that the base was loaded from, whatever has been merged into it since.
        if self._changed_base:
            _models.rebase(adapter, self._changed_base)
        return adapter

    def _without_loading(self) -> AbstractContextManager[None]:
        """Lets the block read what training leaves unchanged in the model object, such as its dtype and frozen embeddings."""
        return self._current.paused() if self._current else nullcontext()

    def _export(self, path: str, local: Path, target: Folder | None = None) -> set[str]:
        """Writes a model into a local folder. Returns the names of the files that went straight to its target instead."""
        with self._without_loading():
            dtype = _loading.dtype(self.plan).replace("auto", "base")
            before_resizing = self.source.before_resizing if self.source and self._saves_embeddings else None
        if self.is_adapter:
            # PEFT holds adapters in float32, and TRL casts those of a quantized model.
            dtype = "bfloat16" if _loading.quantization(self.plan) and self.plan.args.bf16 else "float32"
        export = local / "export"
        # TRL saves the chat template and the generation settings that it was given.
        writer = Model(path).write()
        writer.option("asTrained", "true")
        passed = _saved(lambda uri: writer.save(uri, dtype=dtype, adapter_only=self.is_adapter), export, target)
        for file in export.iterdir():
            if file.name not in ("metadata", "warnings.jsonl") and not file.name.startswith("."):
                file.rename(local / file.name)
        shutil.rmtree(export)
        if _adapters.has_adapter(self._held) and _adapters.splits_base(self._held):
            _adapters.save_config(self._held, local)
            # That names the base before the split, which the engine has not seen.
            (local / _base_fingerprint.FILE).unlink(missing_ok=True)
        elif self.is_adapter and self.source and self.source.original:
            _models.rebase(local, self.source.original)
            if self.source.original_hashes:
                _base_fingerprint.replace(local, self.source.original_hashes)
        elif before_resizing and (resized := _models.changed_base(local)):
            _models.rebase(local, before_resizing)
            _base_fingerprint.name_resized_base(local, resized)
        if self.is_adapter and (rate := _trainable.configured_dropout(self.plan)):
            # As in TRL, disable_dropout leaves the saved configuration as it was given.
            _adapters.configure(local, lora_dropout=rate)
        return passed


def _saved(save: Callable[[str], None], local: Path, target: Folder | None) -> set[str]:
    """Fills a new local folder. Full weights for a target on a Spark Connect server stay there; it returns their names."""
    if not is_remote(spark := any_session()):
        save(f"file:{local}")
        return set()
    with _transfer.scratch(spark) as uri:
        save(uri)
        saved, passed = Folder(uri), set()
        for name in fnmatch.filter(saved.names(), "model*.safetensors"):
            if target and not target.is_local:
                saved.copy(name, target)
                saved.delete(name)
                passed.add(name)
        _transfer.download(spark, uri, local)
    return passed


class _WithoutTorch:
    """Stands for trainer.model where transformers cannot load one."""

    def __init__(self, policy: Policy) -> None:
        self._policy = policy

    def save_pretrained(self, save_directory: PathLike) -> None:
        """Does what the trainer's save_model does."""
        self._policy.save(folder := Folder.at(save_directory))
        folder.note_if_remote()

    def __getattr__(self, name: str) -> Any:
        raise AttributeError(
            f"Cannot use trainer.model.{name}: it needs torch, transformers and, for LoRA, peft (or use trainer.spark_model)"
        )


def name_of(model: Any) -> str:
    """Returns the Hub id or folder of a model or model object; empty if it has none."""
    return str(os.fspath(model) if _loading.is_name(model) else getattr(model, "name_or_path", ""))


def _matches(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatch.fnmatch(name, pattern) for pattern in patterns)
