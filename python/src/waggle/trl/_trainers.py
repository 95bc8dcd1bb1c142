"""The trainers, with the signatures of TRL's. `Trainer` describes the arguments."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from waggle.trainers import Distillation, Dpo, Grpo, Kto, RewardModel, Rloo, Sft
from waggle.trl._sft import CollatingTrainer
from waggle.trl._trainer import Trainer


class SFTTrainer(CollatingTrainer):
    """Supervised fine-tuning, as in trl.SFTTrainer."""

    _kind, _method = "sft", Sft

    def __init__(
        self,
        model: Any,
        args: Any = None,
        data_collator: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        compute_loss_func: Any = None,
        compute_metrics: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        optimizer_cls_and_kwargs: Any = None,
        preprocess_logits_for_metrics: Any = None,
        quantization_config: Any = None,
        peft_config: Any = None,
        formatting_func: Callable[[dict[str, Any]], str] | None = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())


class DPOTrainer(Trainer):
    """Direct Preference Optimization, as in trl.DPOTrainer."""

    _kind, _method = "dpo", Dpo

    def __init__(
        self,
        model: Any,
        ref_model: Any = None,
        args: Any = None,
        data_collator: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        compute_metrics: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        quantization_config: Any = None,
        peft_config: Any = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())


class KTOTrainer(Trainer):
    """Kahneman-Tversky Optimization on labeled completions or on preference pairs, as in trl.KTOTrainer."""

    _kind, _method = "kto", Kto

    def __init__(
        self,
        model: Any,
        ref_model: Any = None,
        args: Any = None,
        data_collator: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        compute_metrics: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        quantization_config: Any = None,
        peft_config: Any = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())


class RewardTrainer(Trainer):
    """Reward modeling on preference pairs, as in trl.RewardTrainer."""

    _kind, _method = "reward", RewardModel

    def __init__(
        self,
        model: Any,
        args: Any = None,
        data_collator: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        compute_metrics: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        optimizer_cls_and_kwargs: Any = None,
        preprocess_logits_for_metrics: Any = None,
        quantization_config: Any = None,
        peft_config: Any = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())


class GRPOTrainer(Trainer):
    """Group Relative Policy Optimization, as in trl.GRPOTrainer."""

    _kind, _method = "grpo", Grpo

    def __init__(
        self,
        model: Any,
        reward_funcs: Any = None,
        args: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        reward_processing_classes: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        quantization_config: Any = None,
        peft_config: Any = None,
        tools: Sequence[Callable[..., Any]] | None = None,
        rollout_func: Any = None,
        environment_factory: Any = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())


class RLOOTrainer(Trainer):
    """REINFORCE with a leave-one-out baseline, as in trl.RLOOTrainer."""

    _kind, _method = "rloo", Rloo

    def __init__(
        self,
        model: Any,
        reward_funcs: Any,
        args: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        reward_processing_classes: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        quantization_config: Any = None,
        peft_config: Any = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())


class DistillationTrainer(Trainer):
    """On-policy distillation from a teacher, which is a name or a model object, as in trl.DistillationTrainer."""

    _kind, _method = "distillation", Distillation

    def __init__(
        self,
        model: Any,
        teacher_model: Any = None,
        args: Any = None,
        train_dataset: Any = None,
        eval_dataset: Any = None,
        processing_class: Any = None,
        callbacks: Sequence[Any] | None = None,
        optimizers: tuple[Any, Any] = (None, None),
        quantization_config: Any = None,
        peft_config: Any = None,
        tools: Sequence[Callable[..., Any]] | None = None,
        environment_factory: Any = None,
        **former: Any,
    ) -> None:
        super().__init__(locals())
