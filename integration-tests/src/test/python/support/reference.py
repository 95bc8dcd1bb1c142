"""What transformers, TRL and PEFT compute: on the CPU, in float32."""

from pathlib import Path
from typing import Any

import torch
from peft import AutoPeftModelForSequenceClassification
from transformers import AutoModelForSequenceClassification, AutoTokenizer

from support.cli import Row

STEPS = 3
LEARNING_RATE = 1e-3


def trainer_settings(folder: Path, batch_size: int) -> dict[str, Any]:
    """Returns the arguments of any TRL config for a few logged steps at a constant learning rate."""
    return {
        "output_dir": str(folder),
        "max_steps": STEPS,
        "per_device_train_batch_size": batch_size,
        "learning_rate": LEARNING_RATE,
        "lr_scheduler_type": "constant",
        "use_cpu": True,
        "bf16": False,
        "activation_checkpointing": False,
        "logging_steps": 1,
        "save_strategy": "no",
        "report_to": "none",
        "disable_tqdm": True,
    }


@torch.no_grad()
def classifier_logits(folder: Path, conversations: list[list[Row]]) -> torch.Tensor:
    """Returns the logits, [conversations, labels], of a sequence classifier or of a reward model's adapter."""
    tokenizer = AutoTokenizer.from_pretrained(folder)
    if (folder / "adapter_config.json").exists():
        # An adapter has no config of its own to name the padding token.
        model = AutoPeftModelForSequenceClassification.from_pretrained(folder, num_labels=1, pad_token_id=tokenizer.pad_token_id)
    else:
        model = AutoModelForSequenceClassification.from_pretrained(folder)
    return torch.cat([model(**tokenizer.apply_chat_template(chat, return_tensors="pt")).logits for chat in conversations])
