"""TRL's trainers on Spark: replace `from trl import ...` by `from waggle.trl import ...`."""

import sys as _sys

from waggle.trl import _imports
from waggle.trl._callbacks import EarlyStoppingCallback, TrainerCallback
from waggle.trl._completion_only import DataCollatorForCompletionOnlyLM
from waggle.trl._configs import DistillationConfig, DPOConfig, GRPOConfig, KTOConfig, RewardConfig, RLOOConfig, SFTConfig
from waggle.trl._state import TrainerControl, TrainerState
from waggle.trl._trainers import DistillationTrainer, DPOTrainer, GRPOTrainer, KTOTrainer, RewardTrainer, RLOOTrainer, SFTTrainer

__all__ = [
    "DPOConfig",
    "DPOTrainer",
    "DataCollatorForCompletionOnlyLM",
    "DistillationConfig",
    "DistillationTrainer",
    "EarlyStoppingCallback",
    "GRPOConfig",
    "GRPOTrainer",
    "KTOConfig",
    "KTOTrainer",
    "RLOOConfig",
    "RLOOTrainer",
    "RewardConfig",
    "RewardTrainer",
    "SFTConfig",
    "SFTTrainer",
    "TrainerCallback",
    "TrainerControl",
    "TrainerState",
]

__getattr__ = _imports.helper
_sys.meta_path.append(_imports.Submodules())
