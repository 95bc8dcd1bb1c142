# ruff: noqa: N803 (Spark ML's names)
"""Evaluates models on a table, and shows what changed between them."""

from __future__ import annotations

import html
import os
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pyspark.sql import DataFrame

from waggle import _rewards
from waggle._files import table_or_files
from waggle._params import ArgumentError, PathLike
from waggle._search import reward_spec
from waggle._transport import Handle, call
from waggle.model import Model

Source = Model | PathLike


@dataclass(frozen=True, repr=False, eq=False)
class Evaluation:
    """How models did on the same rows. It prints as a report, also in a notebook.

    Attributes:
        report: That text.
        rows: Each row of the table, with a struct for each model: prediction, reason and text as `transform` gives them,
            correct if there is a label, the map scores, and unscored, which says why a row was left out.
        metrics: A dict for each model and number, with the keys model, kind (overall, field, class or slice), name, metric,
            value and rows. For models after the first, won, lost and verdict compare them with it.
        confusion: If the labels are classes, dicts of model, label, prediction and rows.
        faults: A dict for each model, with its counts of replies that are cut_off, not_parsed or missing.
        unscored: Dicts of a reason and the number of rows that were left out for it.
    """

    report: str
    rows: DataFrame
    metrics: list[dict[str, Any]]
    confusion: list[dict[str, Any]]
    faults: list[dict[str, Any]]
    unscored: list[dict[str, Any]]

    def __repr__(self) -> str:
        return self.report

    def _repr_html_(self) -> str:
        return f"<pre>{html.escape(self.report)}</pre>"


def evaluate(
    models: Source | Sequence[Source] | Mapping[str, Source],
    table: object,
    by: str | Sequence[str] | None = None,
    reward: _rewards.Rewards | None = None,
    labelCol: str | None = None,
    inputCol: str | None = None,
    *,
    instruction: str | None = None,
    max_tokens: int | None = None,
) -> Evaluation:
    """Evaluates models by field, class and slice, and compares the later ones with the first on the same rows.

    Each model generates once, now, as in `transform`: greedily unless its Params say otherwise. A row without a prompt or a
    label is left out and counted, as is one that a model's run has trained on. Raises Error if there is neither a label nor a
    reward, no row can be scored, or a reward fails.

    Args:
        models: A Model, a run, a model folder or a Hub id; a list of these; or a dict of them by name.
        table: As for `transform`. If its files or a column mark validation or test rows, only those are scored.
        by: Columns, each of whose 20 most frequent values is a slice. Null is one too.
        reward: As for a trainer. By default the rewards of the models' runs, whose stored code then runs. That applies to a
            run that is given by its path, and to a Model that `fit` or `resume` returned, but not to a loaded Model.
        labelCol: The labels; by default those that the models have learned. Any other model predicts their type too.
        inputCol: The prompts; by default each model's own column, else that of another model, else inferred.
        instruction: A system message for the models that Waggle has not trained, or for all if it has trained each.
        max_tokens: Maximum completion length; by default each model's own.
    """
    named = _named(models)
    slices = [by] if isinstance(by, str) else by or []
    if not isinstance(slices, Sequence) or not all(isinstance(name, str) for name in slices):
        raise ArgumentError(f"Invalid by: {by!r:.80} (must be the name of a column, or a list of names)")
    rows = table_or_files(table, inputCol or "", exact=True, splits="EVALUATED")
    spark, handle = rows.sparkSession, Handle()
    opened = [(name, *_opened(source)) for name, source in named]
    entries = [{"name": name, "model": _limited(model, max_tokens), "run": run} for name, model, run in opened]
    settings = {"label": labelCol or "", "input": inputCol or "", "by": list(slices), "instruction": instruction or ""}
    with tempfile.TemporaryDirectory() as scratch:
        settings["reward"] = reward_spec(spark, reward, Path(scratch))
        result = call(spark, "models.evaluate", handle, entries, rows, settings)
    numbers = {key: result["numbers"][key] for key in ("metrics", "confusion", "faults", "unscored")}
    return Evaluation(result["report"], call(spark, "models.evaluatedRows", handle), **numbers)


def _named(models: Any) -> list[tuple[str, Source]]:
    """Returns the models with their names, which are empty where the JVM chooses them."""
    if isinstance(models, Mapping):
        named = [(str(name), model) for name, model in models.items()]
    else:
        named = [("", model) for model in (models if isinstance(models, list | tuple) else [models])]
    for _, model in named:
        if not isinstance(model, Model | str | os.PathLike):
            raise ArgumentError(f"Invalid model: a {type(model).__name__} (must be a Model, a run, a folder or a Hub id)")
    return named


def _opened(source: Source) -> tuple[Model, str]:
    """Returns a model, and the run whose code the user has chosen to trust."""
    if isinstance(source, Model):
        return source, source._own_run
    model = Model(source)
    return model, model.path


def _limited(model: Model, max_tokens: int | None) -> dict[str, Any]:
    """Returns what stands for the model in a call. A copy would make the executors load the weights again."""
    reference = model._reference()
    if max_tokens is not None:
        reference["params"] = model.copy().setParams(maxTokens=max_tokens)._reference()["params"]
    return reference
