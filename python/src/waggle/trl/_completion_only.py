"""The completion-only collator that TRL had up to 0.19."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import accumulate, compress
from typing import Any

from waggle._params import ArgumentError
from waggle._warnings import RunWarning, warn
from waggle.errors import Error
from waggle.trl._padding import padded, tensors
from waggle.trl._sequences import IGNORED, listed


class DataCollatorForCompletionOnlyLM:
    """Pads tokenized rows, and labels only their responses. The padding token is never labeled, even if it is EOS.

    A row that lacks a template gets no labels, with the warning `response-template-not-found`.

    Args:
        response_template: The text or token ids that precede a response. Pass ids if the text is tokenized differently
            within a row than alone. Without an instruction_template, what follows its last occurrence is trained.
        instruction_template: The text or token ids that start a user's turn. Each response is trained up to the next one.
        tokenizer: A transformers tokenizer with a padding token.
        mlm: Must be False, so mlm_probability has no effect.
        ignore_index: The label of the other tokens. Training needs -100.
        padding_free: Whether a batch is one row of all tokens, with position_ids instead of an attention_mask.
        return_tensors: "pt" or "np". Without PyTorch, both give NumPy arrays.

    Raises:
        waggle.Error: If the tokenizer is missing, a template is empty, or mlm is set.
    """

    def __init__(
        self,
        response_template: str | Sequence[int],
        instruction_template: str | Sequence[int] | None = None,
        tokenizer: Any = None,
        *,
        mlm: bool = False,
        ignore_index: int = IGNORED,
        padding_free: bool = False,
        mlm_probability: float | None = None,
        pad_to_multiple_of: int | None = None,
        return_tensors: str = "pt",
    ) -> None:
        if tokenizer is None:
            raise ArgumentError("Missing value: tokenizer (DataCollatorForCompletionOnlyLM needs it to pad)")
        if mlm:
            raise ArgumentError("Invalid mlm: True (must be False for a causal model)")
        self.tokenizer, self.mlm, self.mlm_probability = tokenizer, mlm, mlm_probability
        self.response_template, self.instruction_template = response_template, instruction_template
        self.response_token_ids = self._ids("response_template", response_template)
        self.instruction_token_ids = None
        if instruction_template is not None:
            self.instruction_token_ids = self._ids("instruction_template", instruction_template)
        self.ignore_index, self.padding_free = ignore_index, padding_free
        self.pad_to_multiple_of, self.return_tensors = pad_to_multiple_of, return_tensors
        self._warnings: dict[str, RunWarning] = {}

    def _ids(self, name: str, template: str | Sequence[int]) -> list[int]:
        ids = listed(self.tokenizer.encode(template, add_special_tokens=False) if isinstance(template, str) else template)
        if not ids:
            raise ArgumentError(f"Invalid {name}: {template!r} (must have at least one token)")
        return ids

    def __call__(self, features: Sequence[Any]) -> dict[str, Any]:
        """Returns the batch of rows that have input_ids, or that are lists of ids."""
        return self.torch_call(features)

    def torch_call(self, examples: Sequence[Any]) -> dict[str, Any]:
        """Returns input_ids, attention_mask and labels, each [rows, tokens]. Scripts override this method."""
        padding = self.tokenizer.pad_token_id
        if padding is None:
            raise Error("Invalid tokenizer of DataCollatorForCompletionOnlyLM: it has no padding token (set its pad_token)")
        rows = [example if isinstance(example, Mapping) else {"input_ids": example} for example in examples]
        layout = self.tokenizer.padding_side, self.pad_to_multiple_of
        ids = padded([row["input_ids"] for row in rows], padding, *layout)
        masks = padded([row.get("attention_mask", [1] * len(row["input_ids"])) for row in rows], 0, *layout)
        labels = [self._labels([IGNORED if token == padding else token for token in row]) for row in ids]
        if self.padding_free:
            return tensors(self._flattened(ids, masks, labels), self.return_tensors)
        return tensors({"input_ids": ids, "attention_mask": masks, "labels": labels}, self.return_tensors)

    def _labels(self, tokens: list[int]) -> list[int]:
        for start, end in self._prompts(tokens):
            tokens[start:end] = [self.ignore_index] * (end - start)
        return tokens

    def _prompts(self, tokens: list[int]) -> list[tuple[int, int]]:
        """Returns the ranges of positions that get no label."""
        found = self._starts("response_template", self.response_token_ids, tokens)
        responses = [start + len(self.response_token_ids) for start in found]
        if self.instruction_token_ids is None:
            return [(0, max(responses, default=len(tokens)))]
        instructions = self._starts("instruction_template", self.instruction_token_ids, tokens)
        if not responses or not instructions:
            return [(0, len(tokens))]
        # The row's start opens the first prompt. The k-th instruction belongs to the k-th response, as it did in TRL.
        starts = [0, *(instructions if instructions[0] > responses[0] else instructions[1:])]
        unanswered = [(starts[-1], len(tokens))] if len(starts) > len(responses) else []
        return [*zip(starts, responses, strict=False), *unanswered]

    def _starts(self, name: str, template: list[int], tokens: list[int]) -> list[int]:
        starts = [at for at, token in enumerate(tokens) if token == template[0] and tokens[at : at + len(template)] == template]
        if not starts:
            # Only the first such row is quoted, so that a repeated warning is shown once.
            if name not in self._warnings:
                self._warnings[name] = self._not_found(name, template, tokens)
            warn(self._warnings[name])
        return starts

    def _not_found(self, name: str, template: list[int], tokens: list[int]) -> RunWarning:
        text = self.tokenizer.decode([token for token in tokens if token != IGNORED])
        return RunWarning(
            "response-template-not-found",
            f"Rows that lack the tokens {template} of {name} {getattr(self, name)!r} are not trained on, such as {text[:200]!r}"
            " (raise max_length if it was cut off; if a row tokenizes it differently, pass those ids)",
        )

    def _flattened(self, ids: list[list[int]], masks: list[list[int]], labels: list[list[int]]) -> dict[str, Any]:
        def joined(rows: list[list[int]]) -> list[int]:
            return [value for row, mask in zip(rows, masks, strict=True) for value in compress(row, mask)]

        lengths = [sum(mask) for mask in masks if any(mask)]
        positions = [position for length in lengths for position in range(length)]
        # The end of one row must not predict the start of the next.
        targets = [label if position else self.ignore_index for label, position in zip(joined(labels), positions, strict=True)]
        batch = {"input_ids": [joined(ids)], "labels": [targets], "position_ids": [positions]}
        bounds = {f"cu_seq_lens_{side}": [[0, *accumulate(lengths)]] for side in "qk"}
        return batch | bounds | {f"max_length_{side}": [max(lengths)] for side in "qk"}
