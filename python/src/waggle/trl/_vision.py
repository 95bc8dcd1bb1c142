"""What the trainers do differently for a vision-language model, or a dataset with images."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from waggle._tables import is_distributed
from waggle._warnings import RunWarning, warn
from waggle.trl import _adapters, _columns, _loading, _names
from waggle.trl._plan import Plan
from waggle.trl._trainable import is_in_tower


def has_images(dataset: Any) -> bool:
    """Returns whether a dataset has images, judging by its first row."""
    return _columns.has_images(_first_row(dataset))


def _first_row(dataset: Any) -> dict[str, Any]:
    """Returns only the columns' names if Spark would have to compute the row, and nothing for a path."""
    if hasattr(dataset, "itertuples") and not is_distributed(dataset):
        rows = dataset.head(1).to_dict("records")
    elif hasattr(dataset, "with_transform") and not isinstance(dataset, Mapping):
        rows = dataset.data.slice(0, 1).to_pylist()
    else:
        names = getattr(dataset, "columns", ()) if is_distributed(dataset) else getattr(dataset, "column_names", None)
        rows = dataset[:1] if isinstance(dataset, list) else [dict.fromkeys(() if names is None else names)]
    return next((row for row in rows if isinstance(row, dict)), {})


def config_of(name: str, revision: str | None = None) -> Any:
    """Returns the configuration of a model with a vision tower, or of such a base of an adapter; None for any other."""
    adapter = Path(name, _adapters.CONFIG)
    if adapter.exists() and not Path(name, "config.json").exists():
        saved = json.loads(adapter.read_bytes())
        name, revision = saved.get("base_model_name_or_path") or name, saved.get("revision")
    try:
        config = import_module("transformers").AutoConfig.from_pretrained(name, revision=revision, trust_remote_code=False)
    except (OSError, ValueError):
        return None
    return config if getattr(config, "vision_config", None) is not None else None


def model_class() -> Any:
    """Returns the class that loads a model with its vision tower."""
    transformers = import_module("transformers")
    return getattr(transformers, "AutoModelForImageTextToText", None) or transformers.AutoModelForVision2Seq


def warn_of_differences(plan: Plan) -> None:
    """Warns where TRL would train more than the decoder, or on more than the text. Without images, it would not."""
    row = _first_row(plan.given.get("train_dataset"))
    if not _columns.has_images(row):
        return
    if plan.kind == "sft" and not (plan.collation or plan.args.assistant_only_loss or _columns.masks_prompt(plan.args, row)):
        remedy = "to train on the answers alone, use the columns prompt and completion, or set assistant_only_loss=True"
        warn(image_tokens_not_trained(remedy))
    if name := _trained_in_tower(plan):
        remedy = (
            "name only the decoder's modules in target_modules"
            if _loading.trains_adapter(plan)
            else "pass a model object whose tower and connector have requires_grad=False"
        )
        warn(
            RunWarning(
                "vision-tower-frozen",
                f"Unlike in TRL, the vision tower and its connector stay frozen, such as {name} (to confirm that, {remedy})",
            )
        )


def image_tokens_not_trained(remedy: str) -> RunWarning:
    """Returns the warning that TRL would train the model to predict an image's tokens."""
    return RunWarning(
        "image-tokens-not-trained",
        f"Unlike in TRL, the loss leaves out the tokens that stand for images, so it has another value ({remedy})",
    )


def _trained_in_tower(plan: Plan) -> str | None:
    """Returns the first module or parameter of the tower that TRL would train."""
    model = _adapters.uncompiled(plan.given["model"])
    if _loading.is_name(model) and (model := _without_weights(os.fspath(model))) is None:
        return None
    if (config := plan.given.get("peft_config")) is None:
        return next((name for name, tensor in model.named_parameters() if tensor.requires_grad and is_in_tower(name)), None)
    keys = config if isinstance(config, dict) else vars(config)
    tower = ((name, module) for name, module in model.named_modules() if is_in_tower(name))
    return next((name for name, module in tower if _is_adapted(name, module, keys)), None)


def _without_weights(name: str) -> Any:
    """Returns None for a model of text, and where TRL could not run either."""
    if not (find_spec("torch") and find_spec("transformers")) or (config := config_of(*_names.for_transformers(name))) is None:
        return None
    with import_module("torch").device("meta"):
        return model_class().from_config(config)


def _is_adapted(name: str, module: Any, keys: Mapping[str, Any]) -> bool:
    """Applies PEFT's rules for target_modules, whose default for these families is the query and the value."""
    targets = keys.get("target_modules") or ("q_proj", "v_proj")
    is_target = (
        isinstance(module, import_module("torch").nn.Linear) if targets == "all-linear" else _adapters.selects(targets, name)
    )
    return is_target or any(name.endswith(saved) for saved in keys.get("modules_to_save") or ())
