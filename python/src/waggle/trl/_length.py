"""Translates the length of training, its warm-up and intervals, and the choice of the best checkpoint."""

from __future__ import annotations

import math
import numbers

from waggle._held_out import set_names
from waggle.trl import _logs
from waggle.trl._fields import honored
from waggle.trl._plan import Plan

FIELDS = (
    honored("num_train_epochs max_steps", "`passes`, or `steps` and `max-updates`"),
    honored("dataloader_drop_last", "`last-batch`; RL always drops it, as in TRL"),
    honored("warmup_steps warmup_ratio", "`optimizer.schedule.warm-up`"),
    honored("eval_strategy eval_steps eval_delay", "`evaluate-every`"),
    honored("save_strategy save_steps save_total_limit", "`checkpoints`; the run always keeps its last and its best step"),
    honored("metric_for_best_model greater_is_better load_best_model_at_end", "`checkpoints.best`, `.better` and `.result`"),
)

MAX_UPDATES = "phases[0].max-updates"
_KEEP_ALL = _MOST_UPDATES = 2**31 - 1


def translate(plan: Plan) -> None:
    """Sets the phase's length and intervals, and the checkpoints."""
    args = plan.args
    _length(plan)
    _warm_up(plan)
    _evaluations(plan)
    _best(plan)
    plan.settings["checkpoints.every"] = _interval(plan, "save", ("no", "steps", "epoch", "best")) or "never"
    plan.settings["checkpoints.keep-last"] = max(args.save_total_limit or 0, 0) or _KEEP_ALL


def repeats_rows(plan: Plan, rows: int) -> bool:
    """Returns whether a translated plan takes more than one pass over this many rows."""
    steps, size = plan.settings["phases[0].steps"], plan.keywords["problems" if plan.samples else "batch_size"]
    return bool(plan.settings["phases[0].passes"] > 1 or (steps - 1) * size >= rows)


def _is_amount(value: object) -> bool:
    return isinstance(value, numbers.Real) and 0 <= float(value) < math.inf


def _length(plan: Plan) -> None:
    args, updates = plan.args, plan.updates_per_step
    steps, passes = -1, 0.0
    if not isinstance(args.max_steps, numbers.Real) or args.max_steps == 0:
        plan.refuse("max_steps", "must be positive, or -1 to train for num_train_epochs")
    elif float(args.max_steps) > _MOST_UPDATES:
        # No run gets that far, so this means "until a callback stops it".
        steps = _MOST_UPDATES // updates
    elif _is_amount(args.max_steps):
        steps = math.ceil(float(args.max_steps) / updates)
        if args.max_steps % 1:
            plan.refuse("max_steps", "must be an integer")
        elif args.max_steps % updates:
            plan.settings[MAX_UPDATES] = int(float(args.max_steps))
    elif _is_amount(args.num_train_epochs) and args.num_train_epochs > 0:
        passes = float(args.num_train_epochs)
    else:
        plan.refuse("num_train_epochs", "must be positive, unless max_steps is")
    # transformers drops an incomplete micro-batch, but still makes an update of the complete ones before it.
    multiple = args.per_device_train_batch_size * args.num_devices if args.dataloader_drop_last else 1
    plan.settings |= {
        "phases[0].steps": steps,
        "phases[0].passes": passes,
        "phases[0].last-batch": "dropped" if plan.samples else {"type": "smaller", "multiple-of": multiple},
    }


def _warm_up(plan: Plan) -> None:
    name = "warmup_ratio" if plan.args.warmup_ratio and not plan.args.warmup_steps else "warmup_steps"
    length = getattr(plan.args, name)
    if not _is_amount(length) or (name == "warmup_ratio" and length >= 1):
        plan.refuse(name, "set warmup_steps to a number of updates, or to a fraction below 1")
        return
    if length and plan.args.lr_scheduler_type == "constant":
        plan.ignore(name)
        length = 0
    plan.settings["phases[0].optimizer.schedule.warm-up"] = length if length < 1 else int(length)


def _interval(plan: Plan, action: str, strategies: tuple[str, ...]) -> float | str | None:
    """Returns the recipe's interval. Without one, the trainer asks for each evaluation or checkpoint as it falls due."""
    strategy, steps = getattr(plan.args, f"{action}_strategy"), getattr(plan.args, f"{action}_steps")
    if strategy not in strategies:
        plan.refuse(f"{action}_strategy", f"must be one of {', '.join(strategies)}")
    if strategy != "steps":
        return "pass" if strategy == "epoch" else None
    if not _is_amount(steps) or (steps > 1 and steps % 1):
        plan.refuse(f"{action}_steps", "must be an integer, or a fraction below 1")
        return None
    updates = plan.updates_per_step
    return float(steps / updates) if updates == 1 or steps % updates == 0 else None


def _evaluations(plan: Plan) -> None:
    args = plan.args
    interval = _interval(plan, "eval", ("no", "steps", "epoch"))
    if args.eval_strategy == "no":
        interval = "never"
    elif "eval_dataset" not in plan.given:
        plan.refuse("eval_strategy", 'pass an eval_dataset, or set it to "no"')
    elif args.eval_delay:
        interval = None
    plan.settings["phases[0].evaluate-every"] = interval or 0


def _best(plan: Plan) -> None:
    args = plan.args
    plan.settings |= {"checkpoints.best": "", "checkpoints.result": "last"}
    if args.save_strategy == "best" and args.metric_for_best_model is None:
        plan.refuse("save_strategy", "set metric_for_best_model too")
    if args.eval_strategy == "no":
        if args.load_best_model_at_end and args.save_strategy != "no":
            plan.refuse("load_best_model_at_end", 'set eval_strategy to "steps" or "epoch" too')
    elif args.metric_for_best_model is not None:
        sets = set_names(plan.given.get("eval_dataset"))
        try:
            plan.settings["checkpoints.best"] = _logs.metric(plan.kind, args.metric_for_best_model, sets)
        except ValueError as error:
            plan.refuse("metric_for_best_model", str(error))
        plan.settings["checkpoints.better"] = "higher" if args.greater_is_better else "lower"
        plan.settings["checkpoints.result"] = "best" if args.load_best_model_at_end else "last"
