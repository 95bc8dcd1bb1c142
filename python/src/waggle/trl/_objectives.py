"""Translates the fields that choose the loss, the advantage and the reference model."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from waggle.trl._batches import split_mini_batches, splits_groups
from waggle.trl._fields import honored, refused, without_effect
from waggle.trl._plan import Plan

Keys = dict[str, Any]

_SFT_LOSSES = dict.fromkeys(("nll", "chunked_nll"), "cross-entropy")
_DPO_LOSSES: dict[str, Keys] = {
    "sigmoid": {"type": "dpo"},
    "sigmoid_norm": {"type": "dpo", "length-normalized": True},
    "ipo": {"type": "ipo"},
    "hinge": {"type": "hinge"},
}
# Whether each loss measures log-ratios from an estimate of the KL divergence.
_KTO_LOSSES = {"kto": True, "apo_zero_unpaired": False}
_AGGREGATIONS = {
    "dapo": "token-mean",
    "grpo": "sequence-mean",
    "dr_grpo": "fixed-length-mean",
    "bnpo": "token-mean",
    "cispo": "token-mean",
    "sapo": "sequence-mean",
}
_LEVELS = {"token": "clipped-ratio", "sequence": "clipped-sequence-ratio"}
_DEVIATIONS = {"group": "sample", "batch": "batch", "none": "none"}
_ESTIMATORS = {"sum_then_normalize": "group-mean", "normalize_then_sum": "normalize-then-sum"}

FIELDS = (
    honored("loss_type", "`nll`", "sft"),
    honored("loss_type", "one of `sigmoid`, `sigmoid_norm`, `ipo` and `hinge`", "dpo"),
    honored("loss_type", "`dapo`, `grpo`, `dr_grpo`, `bnpo`, `cispo`, `sapo`", "grpo"),
    honored("loss_type", "`kto`, or `apo_zero_unpaired`, which is `objective.kl-baseline: false`", "kto"),
    honored("beta", "`objective.beta`", "dpo kto distillation"),
    honored("desirable_weight undesirable_weight", "`objective.desirable-weight` and `.undesirable-weight`"),
    honored("beta use_bias_correction_kl", "`objective.kl-coefficient` and `.kl-bias-correction`", "grpo"),
    honored("beta", "`advantage.kl-coefficient`, a penalty in the reward", "rloo"),
    honored("center_rewards_coefficient", "`objective.center-coefficient`"),
    honored("epsilon epsilon_high delta", "`objective.clip-low`, `.clip-high` and `.ratio-cap`"),
    honored("sapo_temperature_pos sapo_temperature_neg", "the objective `soft-clipped-ratio`"),
    honored("importance_sampling_level", "`sequence` is `clipped-sequence-ratio`; not with `cispo`, `sapo` or `delta`"),
    honored("scale_rewards", "`advantage.divide-by-std`"),
    honored("multi_objective_aggregation", "`normalize_then_sum` is the advantage `normalize-then-sum`"),
    honored("mask_truncated_completions", "the advantage `mask-truncated`"),
    honored("top_entropy_quantile", "the advantage `top-entropy-tokens`"),
    honored("entropy_coef", "the objective `entropy-bonus`; not with `top_entropy_quantile`"),
    honored("sync_ref_model ref_model_sync_steps ref_model_mixup_alpha", "`reference: periodic`; LoRA mixes its own matrices"),
    honored(
        "disable_dropout", "turns off `lora_dropout`, which RL never applies; a model's own dropout is always off, with a warning"
    ),
    honored(
        "router_aux_loss_coef",
        "only 0; a model whose own coefficient would apply stops the run, or with an adapter gets a warning",
    ),
    without_effect("label_smoothing_factor", "only SFT reads it", "dpo kto reward grpo rloo distillation", is_reported=True),
    without_effect(
        "label_smoothing discopop_tau f_alpha_divergence_coef vespo_k_pos vespo_lambda_pos vespo_k_neg vespo_lambda_neg"
        " entropy_coef_min entropy_coef_max entropy_coef_delta entropy_target",
        "TRL reads them only for losses that are refused",
        is_reported=True,
    ),
    refused("label_smoothing_factor", "remove it; regularize with `weight_decay` or LoRA", "sft"),
    refused("neftune_noise_alpha", "remove it; regularize with `weight_decay` or LoRA"),
    refused("loss_weights", "use a single loss; `waggle.Dpo` adds an SFT term with the objective's `nll_coefficient`"),
    refused("ld_alpha", 'use `loss_type="sigmoid_norm"` against length bias'),
    refused("f_divergence_type", 'use `"reverse_kl"`'),
    refused("use_weighting", "remove it to weight all pairs equally"),
    refused("use_adaptive_entropy", "use a constant `entropy_coef`"),
    refused("off_policy_mask_threshold", "limit off-policy updates with `epsilon` or `delta`"),
    refused("normalize_advantages", 'remove it, or use `GRPOTrainer` with `scale_rewards="batch"`'),
    refused("reward_clip_range", "clip in the reward function"),
)


def translate(plan: Plan) -> None:
    """Sets the objective and the reference, and in RL the advantage and the selector."""
    args = plan.args
    objectives = {
        "sft": _sft,
        "dpo": _dpo,
        "kto": _kto,
        "reward": _reward,
        "grpo": _grpo,
        "rloo": _rloo,
        "distillation": _distillation,
    }
    plan.settings["phases[0].objective"] = objectives[plan.kind](plan)
    if plan.is_online:
        plan.settings["phases[0].advantage"] = _advantage(plan)
        plan.settings["phases[0].selector"] = _selector(plan)
    if getattr(args, "sync_ref_model", False):
        _synchronize_reference(plan)
    if getattr(args, "router_aux_loss_coef", None):
        plan.refuse("router_aux_loss_coef", "set it to 0; there is no load-balancing loss")


def _choice(plan: Plan, name: str, choices: Mapping[str, str]) -> str | None:
    """Looks up a field's value, and refuses one that is not listed."""
    choice = choices.get(str(getattr(plan.args, name)))
    if choice is None:
        plan.refuse(name, f"use one of {', '.join(choices)}")
    return choice


def _sft(plan: Plan) -> Keys:
    return {"type": _choice(plan, "loss_type", _SFT_LOSSES)}


def _dpo(plan: Plan) -> Keys:
    losses = plan.args.loss_type
    if len(losses) != 1 or losses[0] not in _DPO_LOSSES:
        plan.refuse("loss_type", f"use exactly one of {', '.join(_DPO_LOSSES)}")
        return {}
    return _DPO_LOSSES[losses[0]] | {"beta": plan.args.beta}


def _kto(plan: Plan) -> Keys:
    args = plan.args
    has_baseline = _KTO_LOSSES.get(str(args.loss_type))
    if has_baseline is None:
        plan.refuse("loss_type", f"use one of {', '.join(_KTO_LOSSES)}")
    if has_baseline and args.per_device_train_batch_size == 1:
        plan.refuse("per_device_train_batch_size", "must be at least 2: the KL estimate gives each prompt another's completion")
    return {
        "type": "kto",
        "beta": args.beta,
        "desirable-weight": args.desirable_weight,
        "undesirable-weight": args.undesirable_weight,
        "kl-baseline": has_baseline,
        "kl-batch-size": args.per_device_train_batch_size,
    }


def _distillation(plan: Plan) -> Keys:
    if not 0 <= plan.args.beta <= 1:
        plan.refuse("beta", "must be between 0, the forward KL divergence, and 1, the reverse one")
    return {"type": "divergence", "beta": plan.args.beta}


def _reward(plan: Plan) -> Keys:
    return {"type": "bradley-terry", "center-coefficient": plan.args.center_rewards_coefficient or 0}


def _rloo(plan: Plan) -> Keys:
    return {"type": "clipped-sequence-ratio", "length-normalized": False, **_clip_range(plan.args)}


def _grpo(plan: Plan) -> Keys:
    args = plan.args
    if _has_several_means(plan):
        split_mini_batches(plan)
    loss = _surrogate(plan) | {
        "aggregation": _choice(plan, "loss_type", _AGGREGATIONS),
        "kl-coefficient": args.beta,
        "kl-bias-correction": args.use_bias_correction_kl,
    }
    # With split groups, token-mean divides by the mean over a batch's updates. TRL does not for bnpo and the entropy.
    own_tokens = {"aggregation": "update-token-mean"} if splits_groups(plan) and not _has_several_means(plan) else {}
    if args.loss_type == "bnpo":
        loss |= own_tokens
    if args.importance_sampling_level == "sequence" and loss["type"] != _LEVELS["sequence"]:
        plan.refuse("importance_sampling_level", 'use "token" with cispo, sapo or delta')
    if not args.entropy_coef:
        return loss
    if args.top_entropy_quantile < 1:
        plan.refuse("entropy_coef", "set either this or top_entropy_quantile")
    return {"type": "entropy-bonus", "coefficient": args.entropy_coef, "objective": loss} | own_tokens


def _has_several_means(plan: Plan) -> bool:
    """Returns whether an update averages the token means of several micro-batches."""
    args = plan.args
    return plan.kind == "grpo" and args.loss_type == "bnpo" and (args.gradient_accumulation_steps, args.num_devices) != (1, 1)


def _selector(plan: Plan) -> Keys | str:
    """Groups with equal rewards have no advantage, but TRL counts them in the mean and in the KL penalty."""
    if not _has_several_means(plan):
        return "all"
    size, is_masking = plan.args.per_device_train_batch_size, plan.args.mask_truncated_completions
    return {"type": "micro-batch-means", "size": size, "counts-truncated": not is_masking}


def _surrogate(plan: Plan) -> Keys:
    args, clipped = plan.args, _choice(plan, "importance_sampling_level", _LEVELS)
    if args.loss_type == "cispo":
        return {"type": "clipped-weight", "ratio-cap": args.epsilon_high}
    if args.loss_type == "sapo":
        return {
            "type": "soft-clipped-ratio",
            "positive-temperature": args.sapo_temperature_pos,
            "negative-temperature": args.sapo_temperature_neg,
        }
    if args.delta is not None:
        return {"type": "two-sided-clip", "ratio-cap": args.delta, **_clip_range(args)}
    return {"type": clipped, **_clip_range(args)}


def _clip_range(args: Any) -> Keys:
    return {"clip-low": args.epsilon, "clip-high": args.epsilon if args.epsilon_high is None else args.epsilon_high}


def _advantage(plan: Plan) -> Keys:
    args = plan.args
    if plan.kind == "rloo":
        advantage = {"type": "leave-one-out", "kl-coefficient": args.beta}
    else:
        advantage = {"type": _choice(plan, "multi_objective_aggregation", _ESTIMATORS)}
        # TRL ignores scale_rewards when it normalizes the rewards separately.
        if advantage["type"] == "group-mean":
            advantage["divide-by-std"] = _choice(plan, "scale_rewards", _DEVIATIONS)
        if args.top_entropy_quantile < 1:
            advantage = {"type": "top-entropy-tokens", "share": args.top_entropy_quantile, "advantage": advantage}
    return {"type": "mask-truncated", "advantage": advantage} if args.mask_truncated_completions else advantage


def _synchronize_reference(plan: Plan) -> None:
    args = plan.args
    steps, rest = divmod(args.ref_model_sync_steps, plan.updates_per_step)
    if not args.beta:
        plan.refuse("sync_ref_model", "remove it, or set beta above 0; without a KL penalty there is no reference model")
    elif not 0 < args.ref_model_mixup_alpha <= 1:
        plan.refuse("ref_model_mixup_alpha", "must be above 0, and at most 1")
    elif rest:
        plan.refuse("sync_ref_model", f"make ref_model_sync_steps a multiple of the {plan.updates_per_step} updates of a batch")
    plan.settings["phases[0].reference"] = {"type": "periodic", "every-steps": steps, "mixup-alpha": args.ref_model_mixup_alpha}
