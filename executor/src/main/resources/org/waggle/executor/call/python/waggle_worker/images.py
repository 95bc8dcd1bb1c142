"""Gives the images of a prompt to the user's code, as Pillow images."""

from __future__ import annotations

import base64
import importlib
import importlib.util
import io
from typing import Any

from waggle_worker.errors import UsageError

# The JVM's ImageFile.REFERENCE, which alone marks a placeholder.
PLACEHOLDER = "waggle-image:"
ORIENTATION = 0x0112


class NeedsPillow:
    """Stands for an image without Pillow, which only code that looks at the image needs."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        raise UsageError("it reads an image of the prompt, which needs Pillow (pip install pillow, also on the executors)")


class PromptImages:
    """The images of one request. Each use gets an object of its own, since Pillow's methods may change one in place."""

    def __init__(self, request: dict[str, Any]) -> None:
        self._references = [reference for reference, _ in request.get("images", [])]
        self._files = {reference: base64.b64decode(file) for reference, file in request.get("images", [])}
        self._upright: dict[str, Any] = {}

    def __bool__(self) -> bool:
        return bool(self._references)

    def all(self) -> list[Any]:
        """Returns the images in the order of the prompt."""
        return [self._opened(reference) for reference in self._references]

    def inserted(self, value: Any) -> Any:
        """Returns a column's value with an image for each reference, at any depth."""
        if not self:
            return value
        if isinstance(value, list):
            return [self.inserted(item) for item in value]
        if isinstance(value, dict):
            return {key: self.inserted(item) for key, item in value.items() if item != PLACEHOLDER}
        return self._opened(value) if isinstance(value, str) and value in self._files else value

    def in_prompt(self, prompt: Any) -> Any:
        """Returns messages as TRL's prepare_multimodal_messages does: with content parts, which hold the images."""
        if not isinstance(prompt, list):
            return prompt
        images = iter(self.all())

        def parts(content: Any) -> Any:
            if isinstance(content, str):
                return [{"type": "text", "text": content}]
            if not isinstance(content, list):
                return content
            return [part | {"image": next(images)} if part == {"type": "image"} else part for part in content]

        return [message | {"content": parts(message["content"])} if "content" in message else message for message in prompt]

    def _opened(self, reference: str) -> Any:
        """As in datasets, EXIF's orientation is applied. An image that is upright already is decoded only if it is used."""
        if not importlib.util.find_spec("PIL"):
            return NeedsPillow()

        def lazily() -> Any:
            return importlib.import_module("PIL.Image").open(io.BytesIO(self._files[reference]))

        if reference not in self._upright:
            image = lazily()
            is_upright = image.getexif().get(ORIENTATION, 1) == 1
            self._upright[reference] = None if is_upright else importlib.import_module("PIL.ImageOps").exif_transpose(image)
        turned = self._upright[reference]
        return lazily() if turned is None else turned.copy()
