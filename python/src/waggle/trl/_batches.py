"""Converts TRL's per-device batch sizes to the size of a whole step."""

from __future__ import annotations

import math
from typing import Any

from waggle._warnings import RunWarning, warn
from waggle.trl._fields import honored
from waggle.trl._plan import Plan

_SPLIT = "phases[0].split-groups"
_FACTORS = ("per_device_train_batch_size", "gradient_accumulation_steps", "num_devices")

FIELDS = (
    honored(" ".join(_FACTORS), "their product is the examples or completions of one update, on any cluster"),
    honored("generation_batch_size steps_per_generation", "`problems`, `mini-batches`, `split-groups`; must give whole updates"),
    honored("num_iterations", "`epochs`"),
)


def translate(plan: Plan) -> None:
    """Sets the batch size, and in RL the updates that each batch of completions is used for."""
    args = plan.args
    counts = (*_FACTORS, "num_generations", "num_iterations") if plan.is_online else _FACTORS
    invalid = [name for name in counts if not isinstance(getattr(args, name), int) or getattr(args, name) < 1]
    for name in invalid:
        plan.refuse(name, "must be a positive integer")
    if invalid:
        return
    if plan.is_online and not args.generation_batch_size:
        _infer_devices(args)
    micro_batch = args.per_device_train_batch_size * args.num_devices
    if plan.is_online:
        _rollouts(plan, micro_batch)
    else:
        plan.keywords["problems" if plan.samples else "batch_size"] = micro_batch * args.gradient_accumulation_steps


def _infer_devices(args: Any) -> None:
    """A script whose groups do not divide one device's batch was written for several, and its launcher said how many."""
    sampled = args.per_device_train_batch_size * (args.steps_per_generation or args.gradient_accumulation_steps)
    fewest = args.num_generations // math.gcd(sampled, args.num_generations)
    if args.num_devices == 1 and fewest > 1:
        # Marked, so that each training with this config records the warning.
        args.num_devices = args._inferred_devices = fewest
    if args.num_devices == getattr(args, "_inferred_devices", None):
        warn(
            RunWarning(
                "devices-inferred",
                f"num_generations={args.num_generations} does not divide one device's {sampled} completions, so the batch is that"
                f" of {args.num_devices} devices, the fewest that TRL accepts (set num_devices to the script's number of GPUs)",
            )
        )


def _rollouts(plan: Plan, micro_batch: int) -> None:
    args = plan.args
    update = micro_batch * args.gradient_accumulation_steps
    sampled = args.generation_batch_size or micro_batch * (args.steps_per_generation or args.gradient_accumulation_steps)
    name = "generation_batch_size" if args.generation_batch_size else "steps_per_generation"
    if args.generation_batch_size and args.steps_per_generation:
        plan.refuse(name, "set either this or steps_per_generation")
    elif args.num_generations < 2 or sampled % args.num_generations:
        plan.refuse("num_generations", f"must be at least 2 and divide the {sampled} completions of a batch")
    elif sampled < 1 or (sampled % update and (update % sampled or args.num_iterations > 1)):
        plan.refuse(name, f"must give a multiple of the {update} completions of an update, not {sampled}")
    else:
        # Batches that are sampled for the same update come from the same weights, so they are one batch here.
        sampled = max(sampled, update)
        plan.keywords.update(
            problems=sampled // args.num_generations, mini_batches=sampled // update, num_iterations=args.num_iterations
        )
        plan.updates_per_step = sampled // update * args.num_iterations
        if update % args.num_generations:
            plan.settings[_SPLIT] = True


def split_mini_batches(plan: Plan) -> None:
    """Has the updates of a batch draw single completions, which also gives their token means the same divisor."""
    if plan.keywords.get("mini_batches", 1) > 1:
        plan.settings[_SPLIT] = True


def splits_groups(plan: Plan) -> bool:
    """Returns whether the completions of a group are divided among updates, once the batches are translated."""
    return _SPLIT in plan.settings
