"""Warns of rows that start with two BOS tokens. Earlier releases of TRL gave rendered text only one."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from waggle._params import located
from waggle._tables import any_session
from waggle._transport import Handle, call
from waggle._warnings import RunWarning, warn
from waggle.errors import Error
from waggle.trl import _columns
from waggle.trl._plan import Plan


def warn_of(plan: Plan, model: str, roles: Mapping[str, str], rows: Sequence[Mapping[str, Any]]) -> None:
    """Looks at a dataset's first rows with the run's tokenizer, since the script need not pass one."""
    # Nothing is added to an episode's prompt or to text with images.
    if "tools" in plan.given or "environment_factory" in plan.given or "prompt_images" in roles:
        return
    column = next((roles[role] for role in ("input_ids", "messages", "prompt", "text", "chosen") if role in roles), "")
    starts = [row[column] for row in rows if _may_repeat(row.get(column))]
    if not starts:
        return
    # The run reports a tokenizer or a row that cannot be used.
    with suppress(Error):
        ordinary, *tokenized = _tokens(model, ["a", *(start for start in starts if isinstance(start, str))])
        sequences = [*tokenized, *(start for start in starts if not isinstance(start, str))]
        # An ordinary text has the BOS token, its own and the EOS token.
        if len(ordinary) > 2 and any(ids[:2] == [ordinary[0]] * 2 for ids in sequences):
            warn(
                RunWarning(
                    "second-bos",
                    "Rows start with two BOS tokens, as in current TRL: their text has one, and the tokenizer adds another (pass"
                    " messages instead of rendered text, or remove that token from the text)",
                )
            )


def _may_repeat(value: Any) -> bool:
    """Spares most datasets the tokenizer. Special tokens are written like <s> or [CLS]."""
    if isinstance(value, str):
        return value.startswith(("<", "[")) and not _columns.conversation(value)
    return isinstance(value, list) and len(value) > 1 and isinstance(value[0], int) and value[0] == value[1]


def _tokens(model: str, texts: list[str]) -> list[list[int]]:
    spark, tokenizer = any_session(), Handle()
    call(spark, "tables.openTokenizer", tokenizer, located(spark, model), "", "", {"text": "text"}, {})
    rows = [{"text": text} for text in texts]
    return [ids for ids, _ in json.loads(call(spark, "tables.tokenize", tokenizer, "the dataset", 0, rows))]
