"""A config's fields as they may leave the script, in a saved model or for a tracker."""

from __future__ import annotations

import json
import re
from typing import Any

_MASK = "***"
_SECRET_KEY = re.compile(
    r"(?i)(?<!eos_)(?<!bos_)(?<!pad_)(?<!unk_)token$|(key|password|secret|credentials|authorization)$|headers"
)
_URL = re.compile(r"(\w+://)(?:[^/\s]*@)?([^?\s]*)\S*")


def of(args: Any) -> dict[str, Any]:
    """Returns the fields by name as plain values, without secrets.

    Of recipe_settings, only numbers and booleans are kept: a text there can be a query, a row, or YAML with a secret.
    """
    fields = json.loads(args.to_json_string())
    hidden = {"hub_token": fields["hub_token"], "recipe_settings": _masked(fields["recipe_settings"], keeps_texts=False)}
    return dict(_masked(fields, keeps_texts=True) | hidden)


def _masked(value: Any, *, keeps_texts: bool) -> Any:
    if isinstance(value, dict):
        return {
            key: _MASK if item and _SECRET_KEY.search(key) else _masked(item, keeps_texts=keeps_texts)
            for key, item in value.items()
        }
    if isinstance(value, list):
        return [_masked(item, keeps_texts=keeps_texts) for item in value]
    if isinstance(value, str):
        return _URL.sub(r"\1\2", value) if keeps_texts else _MASK
    return value
