"""Finds what TRL would do because of the model's own settings, and Waggle does not. No config field asks for it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from waggle._params import located
from waggle._tables import any_session
from waggle._transport import call
from waggle._warnings import RunWarning, warn
from waggle.trl._plan import Plan

# The rates of classification heads do not apply to a language model.
_DROPOUT = re.compile("(?!classifier_|summary_).*(dropout|pdrop)")


def warn_of_differences(plan: Plan, model: str, *, is_adapter: bool) -> None:
    """Warns of each difference for a Hub id, a folder or a run."""
    spark = any_session()
    config = json.loads(call(spark, "recipes.config", located(spark, model)))
    for difference in differences(plan, config, is_adapter=is_adapter):
        warn(difference)
    if not is_adapter and pads_with_eos(config):
        # A script can do nothing about it, so it is no warning.
        print("note: unlike in TRL, the EOS token's input embedding is trained, although the model's config pads with that token")


def pads_with_eos(config: Mapping[str, Any]) -> bool:
    """transformers gives the embedding of pad_token_id no gradient, except in GPT-2 and GPT-NeoX."""
    config = config.get("text_config") or config
    pad, eos = config.get("pad_token_id"), config.get("eos_token_id")
    is_eos = pad is not None and pad in (eos if isinstance(eos, list) else [eos])
    return is_eos and config.get("model_type") not in ("gpt2", "gpt_neox")


def differences(plan: Plan, config: Mapping[str, Any], *, is_adapter: bool) -> Iterator[RunWarning]:
    """Yields one warning for each difference, given the model's config.json."""
    config = config.get("text_config") or config
    rates = [name for name, rate in config.items() if _DROPOUT.match(name) and rate]
    if rates and not getattr(plan.args, "disable_dropout", False):
        yield RunWarning(
            "setting-without-effect",
            f"The model's dropout ({', '.join(rates)}) has no effect: Waggle applies only LoRA's dropout",
        )
    if config.get("router_aux_loss_coef") and getattr(plan.args, "router_aux_loss_coef", 0) is None:
        yield RunWarning(
            # An adapter leaves the routers frozen, so only full training needs that loss to keep them balanced.
            "setting-without-effect" if is_adapter else "router-loss-not-applied",
            "The model's router_aux_loss_coef has no effect: Waggle has no load-balancing loss (set router_aux_loss_coef=0)",
        )
