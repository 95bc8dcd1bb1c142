"""Tells a script where the earlier TRL that is installed would train on something else. Waggle follows current TRL."""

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
    for difference in _differences(plan, roles):
        print(f"note: as in current TRL, but unlike in the installed TRL {_libraries.version('trl')}, {difference}")


def _differences(plan: Plan, roles: Collection[str]) -> Iterator[str]:
    def is_before(release: str | None) -> bool:
        return release is not None and _libraries.is_older("trl", release)

    if plan.kind == "sft":
        if is_before("0.16") and "input_ids" not in roles and "messages" not in roles:
            yield "the EOS token is appended to a text that lacks it"
        if "completion" in roles and is_before("0.17") and plan.args.completion_only_loss is not False:
            yield "prompts are not trained on (set completion_only_loss=False to train on them)"
        elif "completion" in roles and "messages" in roles and is_before("0.24") and plan.args.completion_only_loss is not False:
            yield "the header of the assistant's turn belongs to the prompt, and is not trained on"
        # That is transformers 4.45, whose Trainer gave each micro-batch the same weight.
        if is_before("0.12") and plan.args.gradient_accumulation_steps > 1:
            yield "all tokens of an update have the same weight, whatever their micro-batch"
    if "prompt" in roles and is_before(_LEAVES_BOS.get(plan.kind)):
        yield "a prompt starts with a BOS token only if the tokenizer adds one"
    if is_before(_COPIES_ADAPTER.get(plan.kind)) and _copies_trained_adapter(plan):
        yield (
            "the reference is the model with its initial adapter (for the base model, set"
            ' recipe_settings={"phases[0].reference": "base"})'
        )


def _copies_trained_adapter(plan: Plan) -> bool:
    is_chosen = "phases[0].reference" in plan.settings | (plan.args.recipe_settings or {}) or plan.is_set("ref_adapter_name")
    model = plan.given["model"]
    return plan.has_reference and not is_chosen and _adapters.is_peft(model) and not _adapters.is_untrained(model)
