"""Refuses the models and libraries that a trainer cannot use, before anything is written."""

from __future__ import annotations

import json
import os
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any

from waggle import _config_check
from waggle._download import download
from waggle._params import may_be_hub_id
from waggle.trl import _adapters, _libraries, _loading, _models, _names
from waggle.trl._plan import Plan

OLDEST_TRANSFORMERS = "4.45"


def check(plan: Plan) -> None:
    """Adds a refusal for each model that the engine cannot run. Only configurations are read."""
    if _libraries.is_older("transformers", OLDEST_TRANSFORMERS):
        plan.refuse(
            f"transformers {_libraries.version('transformers')}",
            f"the oldest supported release is {OLDEST_TRANSFORMERS} (run: pip install 'transformers>={OLDEST_TRANSFORMERS}')",
        )
        return
    scorers = [("reward_funcs", one) for one in plan.listed("reward_funcs")]
    models = [(name, plan.given[name]) for name in ("model", "teacher_model") if name in plan.given]
    for argument, model in models + scorers:
        if _loading.is_name(model):
            objection = _of_name(_loading.with_revision(plan, os.fspath(model)) if argument == "model" else os.fspath(model))
        elif hasattr(model, "config") and (argument == "model" or hasattr(model, "save_pretrained")):
            objection = _of_object(_adapters.base(_adapters.uncompiled(model)), is_policy=argument == "model")
        else:
            continue
        if objection:
            plan.refuse(argument, objection)


def _of_object(model: Any, *, is_policy: bool) -> str | None:
    if reason := _models.objection(model):
        return reason
    # A script's subclass computes what its base class does, since it has no forward pass of its own.
    name = next(base.__name__ for base in type(model).__mro__ if base.__module__.startswith("transformers"))
    config = json.loads(model.config.to_json_string()) | {"architectures": [name]}
    if is_policy:
        # `_loading` refuses it in the terms of a BitsAndBytesConfig.
        config.pop("quantization_config", None)
    return _config_check.objection(json.dumps(config), f"the config of {name}")


def _of_name(name: str) -> str | None:
    """Checks a folder or Hub id, or the base of its adapter. What cannot be read here is left to the run."""
    with suppress(OSError, ValueError):
        files = _configs(name)
        if _adapters.CONFIG in files:
            adapter = json.loads(files[_adapters.CONFIG])
            name = "@".join(filter(None, [adapter.get("base_model_name_or_path"), adapter.get("revision")]))
            files = _configs(name)
        if "config.json" in files:
            return _config_check.objection(files["config.json"], f"{name}/config.json")
    return None


def _configs(name: str) -> dict[str, str]:
    def read(folder: Path) -> dict[str, str]:
        return {file: (folder / file).read_text(encoding="utf-8") for file in wanted if (folder / file).is_file()}

    wanted = ["config.json", _adapters.CONFIG]
    if folder := _names.local_folder(name):
        return read(folder)
    if not may_be_hub_id(name):
        return {}
    # In the user's cache, these files alone would look like an interrupted download.
    with tempfile.TemporaryDirectory() as cache:
        return read(Path(download(name, wanted, cache)))
