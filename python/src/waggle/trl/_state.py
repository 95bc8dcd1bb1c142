"""What callbacks read and set, with the fields of the transformers classes of the same names."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple


@dataclass
class TrainerState:
    """The progress of a training. Steps are optimizer updates, and total_flos is not measured."""

    epoch: float = 0
    global_step: int = 0
    max_steps: int = 0
    logging_steps: int = 500
    eval_steps: int = 500
    save_steps: int = 500
    train_batch_size: int | None = None
    num_train_epochs: int = 0
    num_input_tokens_seen: int = 0
    total_flos: float = 0
    log_history: list[dict[str, Any]] = field(default_factory=list)
    best_metric: float | None = None
    best_global_step: int | None = None
    best_model_checkpoint: str | None = None
    is_local_process_zero: bool = True
    is_world_process_zero: bool = True
    is_hyper_param_search: bool = False
    trial_name: str | None = None
    trial_params: dict[str, Any] | None = None
    stateful_callbacks: dict[str, Any] = field(default_factory=dict)

    def save_to_json(self, json_path: str | os.PathLike[str]) -> None:
        """Writes a local file in the format of trainer_state.json."""
        fields = {name: getattr(self, name) for name in self.__dataclass_fields__}
        Path(json_path).write_text(json.dumps(fields, indent=2, default=as_json) + "\n")

    @classmethod
    def load_from_json(cls, json_path: str | os.PathLike[str]) -> TrainerState:
        """Reads what `save_to_json` wrote."""
        return cls(**json.loads(Path(json_path).read_bytes()))


@dataclass
class TrainerControl:
    """What the trainer does after the current event. should_epoch_stop works only in the last epoch."""

    should_training_stop: bool = False
    should_epoch_stop: bool = False
    should_save: bool = False
    should_evaluate: bool = False
    should_log: bool = False


class TrainOutput(NamedTuple):
    """The result of `train`. The loss is the mean over the steps of this call."""

    global_step: int
    training_loss: float
    metrics: dict[str, float]


def as_json(value: Any) -> Any:
    """Converts what a callback logged and JSON lacks, such as a NumPy number."""
    return value.tolist() if hasattr(value, "tolist") else str(value)
