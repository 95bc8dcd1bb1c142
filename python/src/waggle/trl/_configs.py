"""The trainers' configs, with TRL's names and defaults. `_table` says what becomes of each field."""

from dataclasses import dataclass, field
from typing import Any

from waggle.trl import _libraries
from waggle.trl._arguments import SWITCH, Arguments


@dataclass
class SFTConfig(Arguments):
    """The settings of an SFTTrainer."""

    learning_rate: float = 2e-05
    router_aux_loss_coef: float | None = None
    chat_template_path: str | None = None
    dataset_text_field: str = "text"
    dataset_kwargs: dict[str, Any] | str | None = None
    dataset_num_proc: int | None = None
    eos_token: str | None = None
    max_length: int | None = 1024
    truncation_mode: str = "keep_start"
    shuffle_dataset: bool = False
    packing: bool = False
    packing_strategy: str = "bfd"
    padding_free: bool = False
    eval_packing: bool | None = field(default=None, metadata=SWITCH)
    completion_only_loss: bool | None = field(default=None, metadata=SWITCH)
    assistant_only_loss: bool = False
    loss_type: str = "nll"
    activation_offloading: bool = False
    pad_token: str | None = None
    # Fields of earlier releases.
    chars_per_token: float = 3.6
    dataset_batch_size: int | None = None
    infinite: bool | None = field(default=None, metadata=SWITCH)
    max_seq_length: int | None = None
    num_of_sequences: int = 1024
    use_liger: bool | None = field(default=None, metadata=SWITCH)

    def __post_init__(self) -> None:
        super().__post_init__()
        # Earlier releases have None for the default column, and the name "ffd" for best fit.
        self.dataset_text_field = self.dataset_text_field or "text"
        self.packing_strategy = "bfd" if self.packing_strategy == "ffd" else self.packing_strategy


@dataclass
class DPOConfig(Arguments):
    """The settings of a DPOTrainer."""

    router_aux_loss_coef: float | None = None
    disable_dropout: bool = True
    dataset_num_proc: int | None = None
    max_length: int | None = 1024
    truncation_mode: str = "keep_start"
    padding_free: bool = False
    precompute_ref_log_probs: bool = False
    precompute_ref_batch_size: int | None = None
    loss_type: list[str] = field(default_factory=lambda: ["sigmoid"])
    loss_weights: list[float] | None = None
    ld_alpha: float | None = None
    f_divergence_type: str = "reverse_kl"
    f_alpha_divergence_coef: float = 0.5
    label_smoothing: float = 0.0
    beta: float = 0.1
    use_weighting: bool = False
    discopop_tau: float = 0.05
    activation_offloading: bool = False
    sync_ref_model: bool = False
    ref_model_mixup_alpha: float = 0.6
    ref_model_sync_steps: int = 512
    pad_token: str | None = None
    # Fields of earlier releases.
    base_model_attribute_name: str = "model"
    force_use_ref_model: bool = False
    generate_during_eval: bool = False
    is_encoder_decoder: bool | None = field(default=None, metadata=SWITCH)
    label_pad_token_id: int = -100
    max_completion_length: int | None = None
    max_prompt_length: int | None = None
    max_target_length: int | None = None
    model_adapter_name: str | None = None
    padding_value: int | None = None
    ref_adapter_name: str | None = None
    ref_model_init_kwargs: dict[str, Any] | str | None = None
    reference_free: bool = False
    rpo_alpha: float | None = None
    use_liger_loss: bool = False
    use_logits_to_keep: bool = False
    use_num_logits_to_keep: bool = False

    def __post_init__(self) -> None:
        super().__post_init__()
        if isinstance(self.loss_type, str):
            self.loss_type = [self.loss_type]


@dataclass
class KTOConfig(Arguments):
    """The settings of a KTOTrainer."""

    train_sampling_strategy: str = "sequential"
    router_aux_loss_coef: float | None = None
    disable_dropout: bool = True
    dataset_num_proc: int | None = None
    max_length: int | None = 1024
    precompute_ref_log_probs: bool = False
    precompute_ref_batch_size: int | None = None
    loss_type: str = "kto"
    beta: float = 0.1
    desirable_weight: float = 1.0
    undesirable_weight: float = 1.0
    activation_offloading: bool = False
    sync_ref_model: bool = False
    ref_model_mixup_alpha: float = 0.6
    ref_model_sync_steps: int = 512
    # Fields of earlier releases.
    base_model_attribute_name: str = "model"
    generate_during_eval: bool = False
    is_encoder_decoder: bool | None = field(default=None, metadata=SWITCH)
    label_pad_token_id: int = -100
    max_completion_length: int | None = None
    max_prompt_length: int | None = None
    model_adapter_name: str | None = None
    padding_value: int | None = None
    ref_adapter_name: str | None = None
    ref_model_init_kwargs: dict[str, Any] | str | None = None
    use_liger_loss: bool = False


@dataclass
class RewardConfig(Arguments):
    """The settings of a RewardTrainer."""

    learning_rate: float = 0.0001
    chat_template_path: str | None = None
    disable_dropout: bool = True
    dataset_num_proc: int | None = None
    eos_token: str | None = None
    max_length: int | None = 1024
    center_rewards_coefficient: float | None = None
    activation_offloading: bool = False
    pad_token: str | None = None


@dataclass
class SamplingConfig(Arguments):
    """The fields of all trainers that sample completions."""

    remove_unused_columns: bool = False
    disable_dropout: bool = False
    max_completion_length: int | None = 512
    ds3_gather_for_generation: bool = True
    shuffle_dataset: bool | None = True
    temperature: float = 1.0
    top_p: float = 1.0
    top_k: int = 0
    min_p: float | None = None
    generation_kwargs: dict[str, Any] | str | None = None
    chat_template_kwargs: dict[str, Any] | str | None = None
    repetition_penalty: float = 1.0
    cache_implementation: str | None = None
    use_vllm: bool = False
    vllm_mode: str = "colocate"
    vllm_model_impl: str = "vllm"
    vllm_enable_sleep_mode: bool = False
    vllm_structured_outputs_regex: str | None = None
    vllm_server_base_url: str | None = None
    vllm_server_host: str = "0.0.0.0"
    vllm_server_port: int = 8000
    vllm_server_timeout: float = 240.0
    vllm_group_port: int = 51216
    vllm_gpu_memory_utilization: float = 0.3
    vllm_max_model_length: int | None = None
    vllm_tensor_parallel_size: int = 1
    log_completions: bool = False
    num_completions_to_print: int | None = None
    log_unique_prompts: bool = False


@dataclass
class OnlineConfig(SamplingConfig):
    """The fields that GRPO and RLOO share, with GRPO's defaults."""

    router_aux_loss_coef: float | None = None
    num_generations: int | None = 8
    num_generations_eval: int | None = None
    generation_batch_size: int | None = None
    steps_per_generation: int | None = None
    beta: float = 0.0
    num_iterations: int = 1
    epsilon: float = 0.2
    epsilon_high: float | None = None
    reward_weights: list[float] | None = None
    mask_truncated_completions: bool = False
    sync_ref_model: bool = False
    ref_model_mixup_alpha: float = 0.6
    ref_model_sync_steps: int = 512
    log_multimodal: bool = True
    use_transformers_continuous_batching: bool = False
    transformers_continuous_batching_config: dict[str, Any] | str | None = None
    use_transformers_paged: bool = False
    # Waggle's own.
    reward_process: str = "auto"
    # Fields of earlier releases.
    max_prompt_length: int | None = None
    vllm_device: str | None = None
    wandb_log_unique_prompts: bool | None = field(default=None, metadata=SWITCH)


@dataclass
class GRPOConfig(OnlineConfig):
    """The settings of a GRPOTrainer."""

    cast_lm_head_to_fp32: bool = False
    delta: float | None = None
    sapo_temperature_neg: float = 1.05
    sapo_temperature_pos: float = 1.0
    vespo_k_pos: float = 2.0
    vespo_lambda_pos: float = 3.0
    vespo_k_neg: float = 3.0
    vespo_lambda_neg: float = 2.0
    importance_sampling_level: str = "token"
    multi_objective_aggregation: str = "sum_then_normalize"
    scale_rewards: str = "group"
    loss_type: str = "dapo"
    top_entropy_quantile: float = 1.0
    entropy_coef: float = 0.0
    use_adaptive_entropy: bool = False
    entropy_coef_min: float = 0.0
    entropy_coef_max: float = 1.0
    entropy_coef_delta: float = 0.005
    entropy_target: float = 0.2
    max_tool_calling_iterations: int | None = None
    vllm_importance_sampling_correction: bool = True
    vllm_importance_sampling_mode: str = "sequence_mask"
    vllm_importance_sampling_clip_max: float | None = 3.0
    vllm_importance_sampling_clip_min: float | None = None
    off_policy_mask_threshold: float | None = None
    use_bias_correction_kl: bool = True
    log_completions_hub_repo: str | None = None
    # Fields of earlier releases.
    use_liger_loss: bool = False
    vllm_dtype: str = "auto"
    vllm_enable_prefix_caching: bool = True
    vllm_guided_decoding_regex: str | None = None
    vllm_importance_sampling_cap: float | None = None
    vllm_max_model_len: int | None = None

    def __post_init__(self) -> None:
        super().__post_init__()
        if not isinstance(self.scale_rewards, str):
            self.scale_rewards = "group" if self.scale_rewards else "none"
        if self.loss_type == "cispo" and self.epsilon_high is None:
            self.epsilon_high = 5.0


@dataclass
class RLOOConfig(OnlineConfig):
    """The settings of an RLOOTrainer."""

    num_generations: int | None = 2
    beta: float = 0.05
    normalize_advantages: bool = False
    reward_clip_range: tuple[float, float] | None = None


@dataclass
class DistillationConfig(SamplingConfig):
    """The settings of a DistillationTrainer."""

    teacher_model_name_or_path: dict[str, str] | str | None = None
    teacher_model_revision: str | None = None
    teacher_model_init_kwargs: dict[str, Any] | str | None = None
    beta: float = 1.0
    max_tool_calling_iterations: int | None = None


CONFIGS: dict[str, type[Arguments]] = {
    "sft": SFTConfig,
    "dpo": DPOConfig,
    "kto": KTOConfig,
    "reward": RewardConfig,
    "grpo": GRPOConfig,
    "rloo": RLOOConfig,
    "distillation": DistillationConfig,
}

if _libraries.is_older("trl", "1.0"):
    # Its ModelConfig has this flag, and HfArgumentParser refuses to parse two dataclasses that share one. The constructors
    # above exist already, and still take the keyword.
    Arguments.__dataclass_fields__["trust_remote_code"].init = False
