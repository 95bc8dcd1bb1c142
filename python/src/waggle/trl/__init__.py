"""TRL's trainers on Spark: replace `from trl import ...` by `from waggle.trl import ...`."""

import importlib as _importlib
import typing as _typing

from waggle.trl._callbacks import EarlyStoppingCallback, TrainerCallback
from waggle.trl._completion_only import DataCollatorForCompletionOnlyLM
from waggle.trl._configs import DPOConfig, GRPOConfig, RewardConfig, RLOOConfig, SFTConfig
from waggle.trl._state import TrainerControl, TrainerState
from waggle.trl._trainers import DPOTrainer, GRPOTrainer, RewardTrainer, RLOOTrainer, SFTTrainer

__all__ = [
    "DPOConfig",
    "DPOTrainer",
    "DataCollatorForCompletionOnlyLM",
    "EarlyStoppingCallback",
    "GRPOConfig",
    "GRPOTrainer",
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

# What scripts import beside a trainer, from this or earlier releases of TRL. None of it trains.
_HELPERS = """
    DatasetMixtureConfig ModelConfig RichProgressCallback ScriptArguments TrlParser add_response_schema apply_chat_template
    clone_chat_template create_reference_model extract_prompt get_dataset get_kbit_device_map get_peft_config
    get_quantization_config get_training_chat_template init_zero_verbose is_conversational is_conversational_from_value
    maybe_apply_chat_template maybe_convert_to_chatml maybe_extract_prompt maybe_unpair_preference_dataset pack_dataset
    setup_chat_format supports_tool_calling unpair_preference_dataset
"""


def __getattr__(name: str) -> _typing.Any:
    """Returns a helper of the installed TRL, so that a script's import line need not be split."""
    if name not in _HELPERS.split():
        raise AttributeError(f"module 'waggle.trl' has no attribute '{name}'")
    try:
        return getattr(_importlib.import_module("trl"), name)
    except (ImportError, AttributeError) as error:
        raise ImportError(f"Cannot import {name}: it comes from TRL (install a release of trl that has it)") from error
