"""Finds out before the first step what would fail after the last: updating the script's objects, and saving them."""

from __future__ import annotations

import shutil
import tempfile
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from waggle._warnings import RunWarning, warn
from waggle.errors import Error
from waggle.trl import _adapters, _libraries, _loading, _objects
from waggle.trl._plan import Plan

# The first release with get_model_status.
_OLDEST_PEFT = "0.11"
_DTYPES = ("float32", "bfloat16", "float16")


def check(plan: Plan) -> None:
    """Refuses a model object that could not receive the trained weights."""
    if (model := _object(plan)) is None:
        return
    kind = type(model).__name__
    is_classifier = any(base.__name__.endswith("ForSequenceClassification") for base in type(model).__mro__)
    if _loading.dtype(plan) not in _DTYPES:
        plan.refuse("model", f"its dtype is {_loading.dtype(plan)}; load it in one of {', '.join(_DTYPES)}")
    if plan.kind == "reward" and not (is_classifier and model.config.num_labels == 1):
        plan.refuse("model", f"this {kind} has no single score; load it with AutoModelForSequenceClassification and num_labels=1")
    if plan.kind != "reward" and model.get_output_embeddings() is None:
        plan.refuse("model", f"a {kind} predicts no tokens; load it with AutoModelForCausalLM")
    if _loading.trains_adapter(plan) and (not find_spec("peft") or _libraries.is_older("peft", _OLDEST_PEFT)):
        plan.refuse("model", f"an object needs PEFT {_OLDEST_PEFT} or later for its adapter (run: pip install -U peft)")


def rehearse(plan: Plan, tokenizer: Any) -> None:
    """Tries the small steps that follow training, and checks that there is room for the large one.

    Saving only gets a warning, because the script may save to another folder, or repair the object first.

    Raises:
        Error: If `train` itself would fail after its last step.
    """
    model = _object(plan)
    if model is not None and tokenizer is None and plan.changes_tokenizer:
        _objects.tokenizer(plan)
    if model is not None and not _loading.trains_adapter(plan):
        _require_room(sum(tensor.numel() * tensor.element_size() for tensor in model.parameters()))
        _try_saving("the model's generation_config", getattr(model, "generation_config", None))
    if model is not None:
        _try_saving("the tokenizer", tokenizer)
    name, output = getattr(model, "name_or_path", plan.given["model"]), Path(plan.args.output_dir)
    if _loading.trains_adapter(plan) and name and (output / "config.json").exists() and Path(name).resolve() == output.resolve():
        warn(
            RunWarning(
                "saving-will-fail",
                f"save_model() will not put the adapter into {output}, which holds its base model (set another output_dir)",
            )
        )


def _object(plan: Plan) -> Any:
    """Returns the transformers model within the given object; None for a name, or for what `_support` refuses."""
    model = _adapters.base(_adapters.uncompiled(plan.given.get("model")))
    return model if hasattr(model, "base_model_prefix") else None


def _require_room(size: int) -> None:
    """The trained weights reach the object through a file of this many bytes."""
    folder = tempfile.gettempdir()
    if (free := shutil.disk_usage(folder).free) < size:
        raise Error(
            f"Cannot update the model object after training: that takes {size / 2**20:,.0f} MiB in {folder}, which has"
            f" {free / 2**20:,.0f} MiB free (set TMPDIR to a larger disk, or pass the model by name)"
        )


def _try_saving(name: str, part: Any) -> None:
    if not hasattr(part, "save_pretrained"):
        return
    with tempfile.TemporaryDirectory() as folder:
        try:
            part.save_pretrained(folder)
        except (TypeError, ValueError) as error:
            reason = " ".join(str(error).split())
            warn(RunWarning("saving-will-fail", f"save_model() will fail unless {name} is corrected: {reason}"))
