"""Decodes the outputs of a model that generates something other than text."""

from __future__ import annotations

import base64
import importlib.util
import inspect
import io
from collections.abc import Callable
from typing import Any

from waggle_worker.columns import accepted
from waggle_worker.errors import UsageError


def require_outputs(function: Callable[..., Any]) -> None:
    """Raises UsageError for a reward that takes only text."""
    if not inspect.signature(function, follow_wrapped=False).parameters.keys() & {"images", "outputs"}:
        raise UsageError("the model does not generate text (name a parameter 'images' or 'outputs')")


def output_keywords(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, list[Any]]:
    """Returns those that a reward takes of `outputs`, as bytes, and `images`, as Pillow images. A text model has neither."""
    uris = request["text"].get("outputs") if request.get("has_outputs") else None
    if not uris:
        return {}
    require_outputs(function)
    signature = inspect.signature(function, follow_wrapped=False)
    keywords: dict[str, list[Any]] = {"outputs": [base64.b64decode(uri.partition(",")[2]) for uri in uris]}
    if uris[0].startswith("data:image/") and importlib.util.find_spec("PIL"):
        image = importlib.import_module("PIL.Image")
        keywords["images"] = [image.open(io.BytesIO(output)) for output in keywords["outputs"]]
    elif uris[0].startswith("data:image/") and "images" in signature.parameters:
        raise UsageError("its parameter 'images' needs Pillow (pip install pillow), or take the PNG bytes as 'outputs'")
    return accepted(signature, keywords)
