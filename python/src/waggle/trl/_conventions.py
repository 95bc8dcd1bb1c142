"""Tells a script where the earlier libraries that are installed would train on something else. Waggle follows current TRL."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from waggle.trl import _adapters, _libraries
from waggle.trl._plan import Plan

# The first release of TRL, by trainer, whose reference for a PeftModel is a copy of its adapter.
_COPIES_ADAPTER = {"grpo": "0.27", "rloo": "0.27", "dpo": "0.29", "kto": "1.2"}
# The first one that leaves the BOS token of a text prompt to the tokenizer.
_LEAVES_BOS = {"dpo": "0.29", "kto": "1.4"}


def note_differences(plan: Plan, roles: Collection[str]) -> None:
    """Prints the differences that apply to data with these roles. That is no warning, as the script may not be for that TRL."""
    for library, differences in (("TRL", _of_trl(plan, roles)), ("transformers", _of_transformers(plan, roles))):
        installed = _libraries.version(library.lower())
        for difference in differences:
            print(f"note: as in current {library}, but unlike in the installed {library} {installed}, {difference}")


def _of_trl(plan: Plan, roles: Collection[str]) -> Iterator[str]:
    def is_before(release: str | None) -> bool:
        return release is not None and _libraries.is_older("trl", release)

    if plan.kind == "sft":
        if is_before("0.16") and "input_ids" not in roles and "messages" not in roles:
            yield "the EOS token is appended to a text that lacks it"
        if _masks_prompts(plan, roles) and is_before("0.17"):
            yield "prompts are not trained on (set completion_only_loss=False to train on them)"
        elif _masks_prompts(plan, roles) and "messages" in roles and is_before("0.24"):
            yield "the header of the assistant's turn belongs to the prompt, and is not trained on"
    if plan.kind == "grpo" and is_before("0.15"):
        yield (
            "per_device_train_batch_size counts completions, not prompts (for batches of that many prompts, multiply it by"
            " num_generations)"
        )
    if "prompt" in roles and is_before(_LEAVES_BOS.get(plan.kind)):
        yield "a prompt starts with a BOS token only if the tokenizer adds one"
    if is_before(_COPIES_ADAPTER.get(plan.kind)) and _copies_trained_adapter(plan):
        yield (
            "the reference is the model with its initial adapter (for the base model, set"
            ' recipe_settings={"phases[0].reference": "base"})'
        )


def _of_transformers(plan: Plan, roles: Collection[str]) -> Iterator[str]:
    def is_before(release: str) -> bool:
        return _libraries.is_older("transformers", release)

    accumulates = plan.args.gradient_accumulation_steps > 1
    if plan.kind == "sft" and is_before("4.46"):
        if accumulates:
            yield "all tokens of an update have the same weight, whatever their micro-batch"
    elif plan.kind == "sft" and is_before("5.11") and not (_masks_prompts(plan, roles) or plan.args.assistant_only_loss):
        yield "the loss is a mean over predicted tokens, which leave out the first of each row, so it may be a little larger"
    if accumulates and is_before("5.5.4") and not is_before("5.2"):
        yield "the gradient is divided by gradient_accumulation_steps only once, so its norm is larger and it is clipped sooner"


def _masks_prompts(plan: Plan, roles: Collection[str]) -> bool:
    return "completion" in roles and plan.args.completion_only_loss is not False


def _copies_trained_adapter(plan: Plan) -> bool:
    is_chosen = "phases[0].reference" in plan.settings | (plan.args.recipe_settings or {}) or plan.is_set("ref_adapter_name")
    model = plan.given["model"]
    return plan.has_reference and not is_chosen and _adapters.is_peft(model) and not _adapters.is_untrained(model)
