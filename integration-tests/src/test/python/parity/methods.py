"""The training methods that are compared. To add one, add it to METHODS: it then runs on every model family.

Waggle differs from TRL on purpose in the ways that `differences` applies to TRL's trainers. All else is TRL's own.
"""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from transformers import Trainer
from trl import DPOConfig, DPOTrainer, RewardConfig, RewardTrainer, SFTConfig, SFTTrainer

from parity import differences
from parity.rows import COMPLETIONS, CONVERSATIONS, PREFERENCES
from support.cli import Row


class Example(NamedTuple):
    """A sequence as the loss sees it. A reward model's mask marks the token whose score is read."""

    kind: str
    input_ids: list[int]
    loss_mask: list[int]

    def trimmed(self) -> "Example":
        """Drops the tokens after the last marked one, which cannot affect a causal model's loss."""
        end = max(index for index, marked in enumerate(self.loss_mask) if marked) + 1
        return Example(self.kind, self.input_ids[:end], self.loss_mask[:end])


@dataclass(frozen=True, eq=False)
class Method:
    """A phase type of Waggle's, and the TRL trainer that it must agree with."""

    name: str
    phase: str
    rows: list[Row]
    trainer: type[Trainer]
    config: type
    examples: Callable[[Trainer, Row], list[Example]]  # of one row of the trainer's tokenized dataset
    metrics: dict[str, str]  # TRL's names by Waggle's
    settings: dict[str, Any] = field(default_factory=dict)
    task_type: str = "CAUSAL_LM"
    difference: Callable[..., Row] | None = None


def _sft_examples(trainer: Trainer, row: Row) -> list[Example]:
    return [Example("completion", row["input_ids"], [int(label != differences.IGNORED) for label in row["labels"]])]


def _dpo_examples(trainer: Trainer, row: Row) -> list[Example]:
    batch = trainer.data_collator([row])
    sides = zip(("chosen", "rejected"), batch["input_ids"].tolist(), batch["completion_mask"].tolist(), strict=True)
    return [Example(*side) for side in sides]


def _reward_examples(trainer: Trainer, row: Row) -> list[Example]:
    examples = []
    for kind in ("chosen", "rejected"):
        ids = row[f"{kind}_ids"]
        scored = max(index for index, token in enumerate(ids) if token != trainer.model.config.pad_token_id)
        examples.append(Example(kind, ids, [int(index == scored) for index in range(len(ids))]))
    return examples


def _same_names(*names: str) -> dict[str, str]:
    return {name: name for name in ("loss", "grad_norm", *names)}


SFT = Method(
    name="sft",
    phase="sft",
    rows=CONVERSATIONS,
    trainer=SFTTrainer,
    config=SFTConfig,
    examples=_sft_examples,
    metrics=_same_names(),
    settings={"assistant_only_loss": True},
    difference=differences.sft_without_newlines,
)
SFT_COMPLETION = replace(SFT, name="sft-completion", rows=COMPLETIONS, settings={})
DPO = Method(
    name="dpo",
    phase="dpo",
    rows=PREFERENCES,
    trainer=DPOTrainer,
    config=DPOConfig,
    examples=_dpo_examples,
    # The first loss is ln 2 whatever the tokens are.
    metrics=_same_names("logps/chosen", "logps/rejected", "rewards/margins"),
)
REWARD_MODEL = Method(
    name="reward-model",
    phase="reward-model",
    rows=PREFERENCES,
    trainer=RewardTrainer,
    config=RewardConfig,
    examples=_reward_examples,
    metrics=_same_names() | {"rewards/margins": "margin"},
    task_type="SEQ_CLS",
)
METHODS = (SFT, SFT_COMPLETION, DPO, REWARD_MODEL)
