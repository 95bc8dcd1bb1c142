"""Reads the chat template that `chat_template_path` names: a Jinja file, or another model's tokenizer."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

from waggle._download import download
from waggle._warnings import RunWarning, warn
from waggle.trl import _names
from waggle.trl._plan import Plan

_FIELD = "chat_template_path"
_TEMPLATE, _CONFIG, _RULES = "chat_template.jinja", "tokenizer_config.json", "tokenizer.json"
_EDITS = "waggle_export.json"


def translate(plan: Plan) -> None:
    """Sets the model's chat template. As in TRL, another tokenizer also brings its EOS token."""
    source = os.fspath(plan.args.chat_template_path)
    try:
        if source.endswith((".jinja", ".j2")):
            plan.settings["models.policy.chat-template"] = Path(source).read_text(encoding="utf-8-sig")
        else:
            _clone(plan, _folder(source))
    except UnicodeDecodeError as error:
        line = error.object.count(b"\n", 0, error.start) + 1
        plan.refuse(_FIELD, f"save the template of {source} as UTF-8 (line {line} is not)")
    except (OSError, ValueError) as error:
        plan.refuse(_FIELD, f"name a Jinja file, or a tokenizer's folder or Hub id ({str(error).splitlines()[0]})")


def keep_exported(plan: Plan) -> None:
    """Uses and saves the template of Waggle's export with its preamble, as TRL would. The engine would remove that."""
    model = plan.given.get("model")
    name = os.fspath(model) if isinstance(model, str | os.PathLike) else getattr(model, "name_or_path", "")
    folder = _names.local_folder(name) if name else None
    if folder and (folder / _EDITS).exists() and json.loads((folder / _EDITS).read_bytes())["before_template"]:
        given = plan.given.get("processing_class")
        template = _template(folder) if given is None else getattr(given, "chat_template", None)
        if isinstance(template, str):
            plan.settings["models.policy.chat-template"] = template


def _template(folder: Path) -> Any:
    if (folder / _TEMPLATE).exists():
        return (folder / _TEMPLATE).read_text(encoding="utf-8-sig")
    template = json.loads((folder / _CONFIG).read_bytes()).get("chat_template")
    if isinstance(template, list):
        return next((named["template"] for named in template if named["name"] == "default"), None)
    return template


def _clone(plan: Plan, folder: Path) -> None:
    config, template = json.loads((folder / _CONFIG).read_bytes()), _template(folder)
    if not template:
        raise ValueError("this one has no chat template")
    eos = config.get("eos_token") or ""
    eos = eos["content"] if isinstance(eos, dict) else eos
    known = _vocabulary(plan)
    used = [token for token in _rules(folder)["added_tokens"] if token["content"] in template or token["content"] == eos]
    missing = {token["content"]: token["special"] for token in used if token["content"] not in known}
    if any(missing.values()):
        plan.refuse(
            _FIELD,
            f"the model lacks the tokens {', '.join(missing)}; pass the model and tokenizer that trl.clone_chat_template returns",
        )
    elif missing:
        warn(
            RunWarning(
                "template-tokens-not-added",
                f"Unlike in TRL, {', '.join(missing)} of the chat template are not added to the vocabulary",
            )
        )
    plan.settings |= {"models.policy.chat-template": template, "models.policy.eos-token": eos}


def _vocabulary(plan: Plan) -> set[str]:
    given, model = plan.given.get("processing_class"), plan.given["model"]
    if given is not None:
        return set(getattr(given, "tokenizer", given).get_vocab())
    rules = _rules(_folder(os.fspath(getattr(model, "name_or_path", model))))
    # A Unigram vocabulary lists each token with its score.
    tokens = {token if isinstance(token, str) else token[0] for token in rules["model"]["vocab"]}
    return tokens | {token["content"] for token in rules["added_tokens"]}


def _rules(folder: Path) -> Any:
    return json.loads((folder / _RULES).read_bytes())


def _folder(name: str) -> Path:
    return Path(name if os.path.isdir(name) else download(name, [_TEMPLATE, _CONFIG, _RULES]))
