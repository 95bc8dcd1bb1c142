"""Translates how trainers sample their completions."""

from __future__ import annotations

from typing import Any

from waggle.trl._fields import honored, refused
from waggle.trl._plan import Plan

# The sampler's key for each entry of generation_kwargs, under transformers' names and vLLM's.
_KEYS = {"top_p": "top-p", "top_k": "top-k", "min_p": "min-p", "min_new_tokens": "min-tokens", "min_tokens": "min-tokens"}

FIELDS = (
    honored("num_generations", "`allocator.group-size`"),
    honored("max_completion_length temperature top_p top_k min_p", "`sampler.settings`", "grpo rloo distillation"),
    honored("generation_kwargs", "`top_p`, `top_k`, `min_p` and `min_new_tokens`"),
    refused("repetition_penalty", "penalize repetition in a reward function", "grpo rloo"),
    refused("repetition_penalty", "remove it; the teacher then corrects the repetitions that the model makes", "distillation"),
)


def settings(args: Any) -> dict[str, Any]:
    """Returns the sampler's settings as recipe keys."""
    keys = {"top-p": args.top_p, "top-k": args.top_k, "min-p": args.min_p}
    keys |= {_KEYS[name]: value for name, value in (args.generation_kwargs or {}).items() if name in _KEYS}
    # None turns a filter off, as does vLLM's -1.
    filters = {key: value for key, value in keys.items() if value not in (None, -1)}
    return {"temperature": args.temperature, "max-tokens": args.max_completion_length, **filters}


def translate(plan: Plan) -> None:
    """Sets the group size and the sampler."""
    if not plan.samples:
        return
    args = plan.args
    length = args.max_completion_length
    if length is None:
        plan.refuse("max_completion_length", "give a number of tokens")
    # TRL's loss reads the temperature and the length from the config, so generation_kwargs may only repeat them.
    implied = {"temperature": args.temperature, "max_new_tokens": length, "max_tokens": length}
    implied |= {"do_sample": True, "use_cache": True, "num_beams": 1, "repetition_penalty": 1}
    others = [name for name, value in (args.generation_kwargs or {}).items() if name not in _KEYS and value != implied.get(name)]
    if others:
        plan.refuse(
            "generation_kwargs",
            f"remove {', '.join(others)}; sampling follows temperature, top_p, top_k, min_p and max_completion_length",
        )
    if plan.is_online:
        plan.keywords["num_generations"] = args.num_generations
    plan.settings["phases[0].sampler.settings"] = settings(args)
