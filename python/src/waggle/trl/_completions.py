"""Implements log_completions."""

from __future__ import annotations

from typing import Any

from waggle.trl._callbacks import TrainerCallback
from waggle.trl._flow import Flow, Steered
from waggle.trl._state import TrainerControl, TrainerState
from waggle.trl._wandb import WandbCallback


class CompletionsCallback(TrainerCallback):
    """Prints the completions of each logged step and of the last, and sends them to W&B as the table "completions"."""

    def __init__(self, trainer: Steered, wandb: WandbCallback | None) -> None:
        self._trainer = trainer
        self._wandb = wandb
        self._flow: Flow | None = None
        self._shown = 0

    def on_train_begin(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        # The trainer no longer has it when it logs its totals.
        self._flow = self._trainer._running
        self._shown = self._flow.step if self._flow else 0

    def on_log(self, args: Any, state: TrainerState, control: TrainerControl, **kwargs: Any) -> None:
        flow = self._flow
        if flow is None or flow.step == self._shown or not {"loss", "train_loss"} & kwargs["logs"].keys():
            return
        self._shown = flow.step
        rows = [_row(state.global_step, sample) for sample in flow.steps.samples(flow.step)]
        for row in rows[: args.num_completions_to_print]:
            print(
                "  ".join(
                    f"{name} {value:.4g}" if isinstance(value, float) else f"{name} {value!r}" for name, value in row.items()
                )
            )
        if args.log_unique_prompts or getattr(args, "wandb_log_unique_prompts", False):
            rows = list({row["prompt"]: row for row in reversed(rows)}.values())
        if self._wandb and rows:
            self._wandb.log_table("completions", rows)


def _row(step: int, sample: dict[str, Any]) -> dict[str, Any]:
    numbers = sample["rewards"] and sample["rewards"] | {"advantage": sample["advantage"]}
    texts = {"step": step, "prompt": sample["prompt"], "completion": sample["completion"]}
    return texts | {name: float(value) for name, value in numbers.items()}
