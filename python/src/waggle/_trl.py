"""What TRL and PEFT users pass that isn't a common setting."""

from __future__ import annotations

import difflib
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from waggle._params import ArgumentError
from waggle._warnings import RunWarning, warn

_POINTERS = {
    "args|config": "use the trainers of waggle.trl, or pass the config's fields as keywords",
    "train_dataset": "pass the data to fit(table)",
    "eval_dataset": "pass it to fit(table, eval_dataset=...)",
    "generation_batch_size|batch_size|problems": (
        "set the size of a whole step: problems (prompts) for RL, batch_size for SFT and DPO; gradients are accumulated as needed"
    ),
    "steps_per_generation": "set mini_batches",
    "loss_type": "choose the method's class, such as Dapo, DrGrpo, Cispo or Ipo, or set objective",
    "importance_sampling_level": "use Gspo for sequence-level ratios",
    "scale_rewards": 'set advantage={"divide_by_std": "none"} to turn scaling off',
    "delta": 'set objective={"type": "two-sided-clip", "ratio_cap": ...}',
    "(un)?desirable_weight": 'set objective={"desirable_weight": ..., "undesirable_weight": ...}',
    "entropy_coef": 'set objective={"type": "entropy-bonus", "coefficient": ...}',
    "top_entropy_quantile": 'set advantage="top-entropy-tokens"',
    "mask_truncated_completions": 'set advantage="mask-truncated"',
    "ref_model.*|sync_ref_model": 'the reference is the initial model, or reference={"type": "periodic", "every_steps": ...}',
    "max_prompt_length|max_seq_length": "set max_length, and truncation_mode to truncate longer rows",
    "max_new_tokens|generation_kwargs|repetition_penalty": "use max_completion_length, temperature, top_p, top_k, min_p",
    "chat_template_kwargs": "add a column of that name to the data",
    "warmup_ratio": "set warmup_steps to that fraction",
    "lr_scheduler_kwargs": 'set optimizer={"schedule": {...}}, with final_fraction or timescale',
    "resume_from_checkpoint": "call waggle.resume(run)",
    "run": "set output_dir",
    "(num_)?gpus?": 'choose them for the session, as in waggle.session(gpu="all")',
    "run_name": "set output_dir, whose last part also names the run in W&B and MLflow",
    "(reward_)?processing_class(es)?|tokenizer": "the model's own tokenizer is used",
    "use_vllm|vllm_.*": "generation is built in and runs on the executors; for vLLM servers, see docs/deploy/vllm.md",
    "deepspeed|fsdp.*|ddp_.*|use_cpu|dataloader_.*|dataset_num_proc": "Spark's settings decide devices and parallelism",
    "fp16|model_init_kwargs": "models compute in bfloat16, or in float32 with bf16=False",
    "load_in_[48]bit|bnb_4bit_.*|use_bnb_nested_quant": 'set quantization="nf4" or "fp4", and lora=True',
    "optim|optimizers": "the optimizer is AdamW; see learning_rate, weight_decay and adam_beta1",
    "logging_.*|log_.*|callbacks": "every step is logged in model.metrics; the trainers of waggle.trl take callbacks",
    "remove_unused_columns": "reward functions always get all columns",
    "packing.*|padding_free": "sequences are batched by length; waggle.trl.SFTTrainer also packs them",
    "(completion|assistant)_only_loss": "the loss covers only completions and assistant turns",
    "formatting_func": "add its result to the data as a column, and name that in dataset_text_field",
    "data_collator": "prepare the columns beforehand; inputCol names the prompt column",
    "push_to_hub|hub_.*": "use the trainers of waggle.trl, or upload the folder that model.save writes",
}

# TRL's switches for what an estimator never does.
_ALWAYS_OFF = ("fp16", "packing", "push_to_hub", "remove_unused_columns", "use_liger_kernel", "use_vllm")


def effective(keys: Mapping[str, Any]) -> dict[str, Any]:
    """Leaves out TRL's keywords whose values change nothing."""
    if "logging_steps" in keys:
        warn(RunWarning("setting-without-effect", "logging_steps has no effect: every step is logged"))
    return {key: value for key, value in keys.items() if key != "logging_steps" and not (key in _ALWAYS_OFF and value is False)}


def pointer(keyword: str) -> str | None:
    """Returns what an estimator has in place of a TRL setting."""
    return next((hint for names, hint in _POINTERS.items() if re.fullmatch(names, keyword)), None)


def unknown_keywords(
    owner: str, keywords: list[str], known: Iterable[str], otherwise: str, hint: Callable[[str], str | None] | None = None
) -> ArgumentError:
    """Returns one error for all keywords, each with its hint, or else the nearest known keyword, or else `otherwise`."""

    def described(keyword: str) -> str:
        near = (f"did you mean {name}?" for name in difflib.get_close_matches(keyword, known, 1, 0.75))
        return f"{keyword} ({(hint and hint(keyword)) or next(near, otherwise)})"

    if len(keywords) == 1:
        return ArgumentError(f"Unknown keyword of {owner}: {described(keywords[0])}")
    return ArgumentError("\n  ".join([f"Unknown keywords of {owner}:", *map(described, keywords)]))


def quantization_keys(config: Any) -> dict[str, Any]:
    """Returns the keys of a transformers quantization config or of a dict; empty for any other value."""
    keys = config.to_dict() if hasattr(config, "to_dict") else config
    return dict(keys) if isinstance(keys, Mapping) else {}


def skipped_modules(config: Any) -> set[str]:
    """Returns the modules that a quantization config leaves out, other than heads, which Waggle never quantizes."""
    return set(quantization_keys(config).get("llm_int8_skip_modules") or ()) - {
        "lm_head",
        "score",
        "classifier",
        "pre_classifier",
    }


def _format(config: Any) -> str:
    """Returns "nf4" or "fp4", or else the name of what a quantization config asks for."""
    keys = quantization_keys(config)
    method = keys.get("quant_method") or getattr(config, "quant_method", "bitsandbytes")
    # transformers holds the name in an enum.
    method = str(getattr(method, "value", method))
    if method != "bitsandbytes":
        return method
    if keys.get("load_in_8bit"):
        return "bitsandbytes int8"
    if keys.get("load_in_4bit"):
        return str(keys.get("bnb_4bit_quant_type", "fp4"))
    return f"a {type(config).__name__} without load_in_4bit"


def quantization(value: Any) -> str:
    """Converts a transformers.BitsAndBytesConfig, or a dict with its names, to "nf4" or "fp4". A name stays.

    An Mxfp4Config keeps a folder in MXFP4, unless it says to dequantize.
    """
    if isinstance(value, str):
        return value
    name = _format(value)
    if name == "mxfp4":
        return "none" if quantization_keys(value).get("dequantize") or getattr(value, "dequantize", False) else name
    if name not in ("nf4", "fp4"):
        raise ArgumentError(
            f"Unsupported quantization: {name} (use the unquantized model, with BitsAndBytesConfig(load_in_4bit=True) if"
            " memory is short, or its bitsandbytes 4-bit version)"
        )
    if skipped_modules(value):
        raise ArgumentError(
            "Unsupported quantization option: llm_int8_skip_modules (quantize the model with transformers, and train the"
            " folder that save_pretrained writes)"
        )
    if quantization_keys(value).get("bnb_4bit_use_double_quant"):
        warn(RunWarning("setting-without-effect", "bnb_4bit_use_double_quant has no effect: Waggle keeps the scales in float32"))
    return name
