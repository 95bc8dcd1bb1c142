"""One training script, which takes the library that it would import: `trl` or `waggle.trl`."""

from pathlib import Path

import torch
from datasets import Dataset
from peft import LoraConfig, get_peft_model
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, set_seed

from support.chat_models import CHATML

EPOCHS = 3
PROMPTS = 4
GENERATIONS = 4
WORDS = ["bee", "honey comb", "a field of clover", "wax", "the queen and her drones", "pollen", "hive", "a long dance", "sun"]


def turn(role, content):
    return [{"role": role, "content": content}]


def row(method, index):
    prompt, chosen = turn("user", f"Say {WORDS[index]}."), turn("assistant", WORDS[index])
    if method == "SFT":
        return {"messages": prompt + chosen}
    if method in ("GRPO", "RLOO"):
        return {"prompt": f"Say {WORDS[index]}:", "index": index}
    pair = {"prompt": prompt, "chosen": chosen, "rejected": turn("assistant", f"No, {WORDS[index - 1]}")}
    return pair | {"margin": index / 4} if method == "Reward" else pair


def table(method, indices):
    return Dataset.from_list([row(method, index) for index in indices])


def save_model(folder: Path) -> Path:
    """Saves a random model that often samples EOS, so that completions differ in length and only some are truncated."""
    model = AutoModelForCausalLM.from_pretrained(CHATML.save_policy(folder / "random", WORDS))
    with torch.no_grad():
        model.model.embed_tokens.weight[:, 0] = 8
        model.lm_head.weight[model.config.eos_token_id] = 0
        model.lm_head.weight[model.config.eos_token_id, 0] = 1.1
    model.save_pretrained(CHATML.save_policy(folder / "model", WORDS))
    return folder / "model"


def load(method, folder, lora):
    """Seeds the score head and the adapter, which each library would otherwise draw from its own generator."""
    set_seed(0)
    if method == "Reward":
        model, task = AutoModelForSequenceClassification.from_pretrained(folder, num_labels=1), "SEQ_CLS"
    else:
        model, task = AutoModelForCausalLM.from_pretrained(folder), "CAUSAL_LM"
    return get_peft_model(model, LoraConfig(r=4, lora_alpha=16, target_modules="all-linear", task_type=task)) if lora else model


def trainer(library, method, output, fields, **arguments):
    """Returns a trainer whose every batch holds all training rows, so that their order does not matter."""
    common = {"num_train_epochs": EPOCHS, "learning_rate": 2e-3, "logging_steps": 1, "use_cpu": True, "bf16": False}
    if method == "Reward":
        # A new head's scores move slowly.
        common["learning_rate"] = 2e-2
    args = getattr(library, f"{method}Config")(output_dir=str(output / library.__name__), **common | fields)
    return getattr(library, f"{method}Trainer")(args=args, **{"train_dataset": table(method, range(PROMPTS))} | arguments)


def offline(library, method, model, output, fields, **arguments):
    batches = {"per_device_train_batch_size": PROMPTS // 2, "gradient_accumulation_steps": 2, "per_device_eval_batch_size": 2}
    held_out = table(method, range(PROMPTS, len(WORDS)))
    return trainer(
        library, method, output, batches | {"eval_strategy": "epoch"} | fields, model=model, eval_dataset=held_out, **arguments
    )


def online(library, method, model, output, fields):
    # The first prompt's completions all get the same reward, and the second function applies only to some prompts.
    def odd_tokens(completion_ids, index, **_):
        return [float(sum(token % 2 for token in ids) * number) for ids, number in zip(completion_ids, index, strict=True)]

    def short(completions, index, trainer_state, **_):
        bonus = trainer_state.global_step / 8 + trainer_state.max_steps / 64
        return [bonus - len(text) / 4 if number % 2 else None for text, number in zip(completions, index, strict=True)]

    batches = {"per_device_train_batch_size": PROMPTS * GENERATIONS, "num_generations": GENERATIONS, "max_completion_length": 6}
    return trainer(library, method, output, batches | fields, model=model, reward_funcs=[odd_tokens, short])
