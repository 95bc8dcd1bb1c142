"""Writes the model card of a saved model."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from huggingface_hub import ModelCardData

from waggle._params import may_be_hub_id
from waggle.trl import _names

_CARD = """---
{metadata}
---

# {name}

{kind} trained{base}{data} with Waggle, by the method `{method}`.

## Usage

```python
from transformers import pipeline

pipe = pipeline({task!r}, model={name!r})
```
"""


def write(
    folder: str,
    *,
    name: str,
    base_model: str,
    method: str,
    is_adapter: bool,
    dataset_name: str | None = None,
    tags: str | Sequence[str] | None = None,
    license: str | None = None,
    language: str | list[str] | None = None,
    finetuned_from: str | None = None,
    dataset: str | Sequence[str] | None = None,
    dataset_tags: str | Sequence[str] | None = None,
    dataset_args: object = None,
    tasks: object = None,
) -> None:
    """Writes README.md into a folder. The Hub accepts only its own ids in metadata, so local paths are left out.

    Args:
        name: The model's Hub id or folder name.
        method: Waggle's name of the method, such as "sft" or "reward-model".
        finetuned_from, dataset, dataset_tags: transformers' keywords for the base model and the datasets.
        dataset_args, tasks: Unused. transformers needs them for a table of results, which this card lacks.
    """
    base, given = _hub_id(finetuned_from) or _hub_id(base_model), dataset_name or dataset_tags or dataset or []
    datasets = list(filter(None, map(_hub_id, [given] if isinstance(given, str) else given)))
    links = ", ".join(f"[{one}](https://huggingface.co/datasets/{one})" for one in datasets)
    task = "text-classification" if method == "reward-model" else "text-generation"
    metadata = ModelCardData(
        base_model=base,
        datasets=datasets or None,
        language=language,
        library_name="peft" if is_adapter else "transformers",
        license=license,
        pipeline_tag=task,
        tags=["waggle", method, *([tags] if isinstance(tags, str) else tags or [])],
    )
    card = _CARD.format(
        metadata=metadata.to_yaml(),
        name=name,
        kind="A LoRA adapter" if is_adapter else "A model",
        base=f" from [{base}](https://huggingface.co/{base})" if base else "",
        data=f" on {links}" if links else "",
        method=method,
        task=task,
    )
    Path(folder, "README.md").write_text(card, encoding="utf-8")


def _hub_id(name: str | None) -> str | None:
    return name.partition("@")[0] if name and may_be_hub_id(name) and not _names.is_folder(name) else None
