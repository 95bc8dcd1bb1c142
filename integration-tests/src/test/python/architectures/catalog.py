"""The reference models. `WAGGLE_PARITY_SEED` selects their weights, inputs, width and sliding window."""

import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from transformers import PreTrainedTokenizerFast

from architectures import vocabularies

Config = dict[str, Any]


@dataclass(frozen=True)
class Variant:
    """How to make a reference model.

    Attributes:
        mistakes: changes of the settings, each of which must move a reference value by ten tolerances.
        old_style: keeps the settings in config.json as transformers 4 wrote them.
        minimal: writes only the settings to config.json, so that every other key has its default.
        vision: makes the model multimodal, with this `vision_config`; the settings are then its `text_config`.
    """

    model_type: str
    settings: Config
    mistakes: Sequence[Config] = ()
    tokenizer: Callable[[], PreTrainedTokenizerFast] = vocabularies.chatml
    old_style: bool = False
    minimal: bool = False
    vision: Config | None = None


SEED = int(os.environ.get("WAGGLE_PARITY_SEED", "1"))
HIDDEN, WINDOW = 32 + 32 * (SEED % 3), 7 + 2 * (SEED % 3)

SIZE = dict(
    hidden_size=HIDDEN, intermediate_size=2 * HIDDEN + 16, num_hidden_layers=4, num_attention_heads=4, max_position_embeddings=256
)
IDS = dict(pad_token_id=0, bos_token_id=1, eos_token_id=2)
LLAMA = dict(**SIZE, **IDS, num_key_value_heads=2, rms_norm_eps=1e-5, rope_theta=5000.0)
GPT2 = dict(**IDS, n_embd=HIDDEN, n_layer=3, n_head=4, n_positions=256)
GEMMA = dict(**LLAMA, head_dim=32, query_pre_attn_scalar=20, sliding_window=WINDOW)
GEMMA3 = dict(**GEMMA, sliding_window_pattern=3, rope_local_base_freq=200.0, rope_scaling=dict(rope_type="linear", factor=8.0))
EXPERTS = dict(num_experts=6, num_experts_per_tok=2, moe_intermediate_size=24)
YARN = dict(rope_type="yarn", factor=4.0, original_max_position_embeddings=64)
ROTATED_PAIRS = range(HIDDEN // 4 * 3 // 8)
LONGROPE = dict(type="longrope", short_factor=[1 + i / 4 for i in ROTATED_PAIRS], long_factor=[2.0 + i for i in ROTATED_PAIRS])
PHI3_LONGROPE = dict(**LLAMA, original_max_position_embeddings=128, partial_rotary_factor=0.75, rope_scaling=LONGROPE)
DELTA = dict(linear_num_key_heads=2, linear_num_value_heads=4, linear_key_head_dim=16, linear_value_head_dim=24)
QWEN35 = dict(**LLAMA, **DELTA, head_dim=32)
QWEN35_SHALLOW = QWEN35 | dict(num_hidden_layers=2, full_attention_interval=2)
VISION = dict(hidden_size=8, intermediate_size=8, patch_size=2)
QWEN35_VISION = dict(**VISION, depth=1, num_heads=2, out_hidden_size=HIDDEN, num_position_embeddings=4)
SIGLIP = dict(**VISION, num_hidden_layers=1, num_attention_heads=2, image_size=32, vision_use_head=False)
MROPE = dict(rope_type="default", partial_rotary_factor=0.5, mrope_section=[3, 3, 2], mrope_interleaved=True)
IDEFICS_VISION = dict(**VISION, num_hidden_layers=1, num_attention_heads=2, image_size=8)
QWEN25_VISION = dict(**VISION, depth=1, num_heads=2, out_hidden_size=HIDDEN, fullatt_block_indexes=[0])
SECTIONS = dict(rope_type="default", mrope_section=[HIDDEN // 32, HIDDEN // 32, HIDDEN // 16])
# MXFP4 needs widths that are multiples of 32. The default limit would clamp nothing.
GPT_OSS = LLAMA | dict(intermediate_size=96, head_dim=32, num_local_experts=6, num_experts_per_tok=2, sliding_window=WINDOW)
GPT_OSS |= dict(swiglu_limit=1.0, rope_scaling=YARN | dict(truncate=False))
WIDER = dict(sliding_window=WINDOW + 1)
SHARED_EXPERT = dict(**EXPERTS, shared_expert_intermediate_size=40)
LFM2 = dict(**SIZE, **IDS, num_key_value_heads=2, norm_eps=1e-4, rope_theta=5000.0)
OLMO3_ROPE = dict(full_attention=YARN | dict(rope_theta=5000.0), sliding_attention=dict(rope_type="default", rope_theta=200.0))
SLIDING, FULL = "sliding_attention", "full_attention"
PROPORTIONAL = dict(rope_type="proportional", rope_theta=5000.0, partial_rotary_factor=0.5, factor=2.0)
GEMMA4_ROPE = {SLIDING: dict(rope_type="default", rope_theta=200.0), FULL: PROPORTIONAL}
GEMMA4 = dict(**SIZE, **IDS, num_key_value_heads=2, head_dim=16, global_head_dim=32, sliding_window=WINDOW)
GEMMA4 |= dict(rms_norm_eps=1e-5, final_logit_softcapping=5.0)
# Two layers read the keys and values of layer 1, and two those of layer 2.
SHARED_KEYS = dict(num_hidden_layers=7, layer_types=[SLIDING, SLIDING, FULL, *[SLIDING, FULL] * 2], num_kv_shared_layers=4)
PER_LAYER = dict(hidden_size_per_layer_input=8, vocab_size_per_layer_input=512)
KEYS_AS_VALUES = dict(attention_k_eq_v=True, num_global_key_value_heads=1, use_bidirectional_attention="vision")
GEMMA4_EXPERTS = dict(enable_moe_block=True, num_experts=6, top_k_experts=2, moe_intermediate_size=24)
GEMMA4_VISION = dict(**VISION, num_hidden_layers=1, num_attention_heads=2, num_key_value_heads=2, head_dim=8)
GEMMA4_VISION |= dict(position_embedding_size=8, use_clipped_linears=True)
GRANITE4 = dict(layer_types=["attention"] * 4, num_local_experts=0, num_experts_per_tok=0, mamba_n_heads=4)
MULTIPLIERS = dict(embedding_multiplier=3.0, residual_multiplier=0.6, attention_multiplier=0.15, logits_scaling=2.0)
# Short enough for greedy decoding to reach a second and a third scale of the queries.
SCALED_QUERIES = YARN | dict(rope_theta=5000.0, factor=32.0, original_max_position_embeddings=8, mscale=1.0, mscale_all_dim=1.0)
SCALED_QUERIES |= dict(llama_4_scaling_beta=0.2)
MINISTRAL3 = dict(**SIZE, **IDS, num_key_value_heads=2, head_dim=32, rope_parameters=SCALED_QUERIES)
PIXTRAL = dict(**VISION, model_type="pixtral", num_hidden_layers=1, num_attention_heads=2, image_size=8)
GLM = dict(**SIZE, **IDS, num_key_value_heads=4, q_lora_rank=24, kv_lora_rank=16, moe_intermediate_size=32, n_routed_experts=6)
LATENT_HEADS = dict(qk_nope_head_dim=24, qk_rope_head_dim=8, v_head_dim=32)

DECODERS = {
    "llama": Variant("llama", LLAMA, [dict(rope_theta=10000.0)], vocabularies.llama),
    "gpt2": Variant("gpt2", GPT2, [dict(activation_function="quick_gelu"), dict(scale_attn_weights=False)]),
    "mistral": Variant("mistral", dict(**LLAMA, head_dim=32, sliding_window=None), [dict(rope_theta=10000.0)]),
    "mistral-window": Variant("mistral", dict(**LLAMA, sliding_window=WINDOW), [WIDER]),
    "qwen2-window": Variant(
        "qwen2",
        dict(**LLAMA, use_sliding_window=True, sliding_window=WINDOW, max_window_layers=2),
        [WIDER, dict(max_window_layers=0)],
        old_style=True,
    ),
    "qwen3-yarn": Variant(
        "qwen3",
        dict(**LLAMA, head_dim=32, rope_scaling=YARN),
        [dict(rope_scaling=YARN | change) for change in (dict(attention_factor=1.0), dict(truncate=False))],
        old_style=True,
    ),
    "gemma2": Variant(
        "gemma2",
        dict(**GEMMA, attn_logit_softcapping=3.0, final_logit_softcapping=5.0),
        [
            WIDER,
            dict(attn_logit_softcapping=None),
            dict(final_logit_softcapping=None),
            dict(query_pre_attn_scalar=32),
            dict(hidden_activation="silu"),
        ],
        old_style=True,
    ),
    "gemma3": Variant(
        "gemma3_text",
        GEMMA3,
        [WIDER, dict(sliding_window_pattern=2), dict(rope_local_base_freq=5000.0), dict(rope_scaling=None)],
        old_style=True,
    ),
    "phi3": Variant("phi3", dict(**LLAMA, original_max_position_embeddings=256, sliding_window=WINDOW), [WIDER]),
    "phi3-longrope": Variant(
        "phi3",
        dict(**PHI3_LONGROPE, tie_word_embeddings=True),
        [
            dict(rope_scaling=LONGROPE | change)
            for change in (dict(attention_factor=1.0), dict(short_factor=LONGROPE["long_factor"]))
        ],
        old_style=True,
    ),
    "olmo2": Variant("olmo2", LLAMA, [dict(rope_theta=10000.0)]),
    "smollm3": Variant("smollm3", dict(**LLAMA, no_rope_layers=[1, 1, 0, 1]), [dict(no_rope_layers=[1, 1, 1, 1])]),
    "granite": Variant(
        "granite",
        dict(**LLAMA, **MULTIPLIERS, tie_word_embeddings=True),
        [
            dict(embedding_multiplier=1.0),
            dict(residual_multiplier=1.0),
            dict(attention_multiplier=(HIDDEN / 4) ** -0.5),
            dict(logits_scaling=1.0),
        ],
    ),
    "qwen3-moe": Variant(
        "qwen3_moe",
        dict(**LLAMA, **EXPERTS, head_dim=32, norm_topk_prob=True, mlp_only_layers=[1]),
        [dict(norm_topk_prob=False), dict(num_experts_per_tok=3)],
        old_style=True,
    ),
    "gpt-oss": Variant(
        "gpt_oss",
        GPT_OSS,
        [WIDER, dict(swiglu_limit=7.0), dict(swiglu_alpha=1.0), dict(num_experts_per_tok=3), dict(rope_scaling=YARN)],
        old_style=True,
    ),
    "gpt-oss-defaults": Variant(
        "gpt_oss", SIZE | dict(num_hidden_layers=2, num_attention_heads=8, num_local_experts=5), minimal=True
    ),
    "smollm3-defaults": Variant("smollm3", SIZE | IDS | dict(use_sliding_window=True, sliding_window=WINDOW), minimal=True),
    "granite-defaults": Variant("granite", SIZE | dict(attention_bias=True, mlp_bias=True), minimal=True),
    "qwen3.5": Variant("qwen3_5_text", QWEN35, [dict(partial_rotary_factor=0.5), dict(hidden_act="gelu")]),
    "idefics3": Variant("idefics3", LLAMA | dict(num_hidden_layers=2), vision=IDEFICS_VISION),
    "smolvlm": Variant(
        "smolvlm",
        LLAMA | dict(num_hidden_layers=2, attention_bias=True, mlp_bias=True, tie_word_embeddings=True),
        vision=IDEFICS_VISION,
    ),
    "qwen2.5-vl": Variant(
        "qwen2_5_vl",
        dict(**LLAMA, rope_parameters=SECTIONS, use_sliding_window=True, sliding_window=WINDOW, max_window_layers=2),
        vision=QWEN25_VISION,
    ),
    "qwen3-vl": Variant(
        "qwen3_vl",
        dict(**LLAMA, head_dim=32, rope_parameters=dict(rope_type="default", mrope_section=[7, 5, 4]), tie_word_embeddings=True),
        vision=QWEN35_VISION | dict(depth=2, deepstack_visual_indexes=[0, 1]),
    ),
    "qwen3.5-multimodal": Variant(
        "qwen3_5", dict(**QWEN35_SHALLOW, rope_parameters=MROPE, tie_word_embeddings=True), vision=QWEN35_VISION
    ),
    "gemma3-multimodal": Variant("gemma3", GEMMA3 | dict(num_hidden_layers=3), vision=SIGLIP),
    "qwen3.5-moe": Variant(
        "qwen3_5_moe_text", QWEN35_SHALLOW | SHARED_EXPERT, [dict(num_experts_per_tok=3), dict(hidden_act="gelu")]
    ),
    "qwen3.5-moe-multimodal": Variant(
        "qwen3_5_moe", dict(**QWEN35_SHALLOW, **SHARED_EXPERT, rope_parameters=MROPE), vision=QWEN35_VISION
    ),
    "lfm2-biased": Variant(
        "lfm2",
        dict(
            **LFM2,
            layer_types=["full_attention", "conv", "conv", "full_attention"],
            conv_bias=True,
            conv_L_cache=4,
            block_auto_adjust_ff_dim=False,
            tie_word_embeddings=False,
        ),
    ),
    "lfm2": Variant(
        "lfm2",
        dict(
            **LFM2, full_attn_idxs=[2], block_ff_dim=100, block_ffn_dim_multiplier=1.3, block_multiple_of=16, tie_embedding=True
        ),
        [dict(rope_theta=10000.0), dict(norm_eps=1e-2)],
        old_style=True,
    ),
    # From the old keys, transformers 5.27 gives the sliding layers this base, whatever rope_theta is.
    "olmo3": Variant(
        "olmo3",
        LLAMA | dict(rope_theta=500000.0, sliding_window=WINDOW, rope_scaling=YARN),
        [WIDER, dict(rope_scaling=None), dict(layer_types=["sliding_attention", "full_attention"] * 2)],
        old_style=True,
    ),
    "gpt-neox": Variant(
        "gpt_neox",
        dict(**SIZE, **IDS, rotary_pct=0.5, rotary_emb_base=5000),
        [dict(use_parallel_residual=False), dict(rotary_pct=0.25), dict(rotary_emb_base=10000), dict(hidden_act="relu")],
        old_style=True,
    ),
    "lfm2-defaults": Variant("lfm2", SIZE | dict(num_hidden_layers=2, num_attention_heads=8), minimal=True),
    "olmo3-defaults": Variant("olmo3", SIZE, minimal=True),
    "gpt-neox-defaults": Variant("gpt_neox", SIZE, minimal=True),
    "gemma4": Variant(
        "gemma4_text",
        GEMMA4 | SHARED_KEYS | PER_LAYER | dict(use_double_wide_mlp=True, rope_parameters=GEMMA4_ROPE),
        [
            WIDER,
            dict(final_logit_softcapping=None),
            dict(rope_parameters=GEMMA4_ROPE | {FULL: PROPORTIONAL | dict(partial_rotary_factor=0.25)}),
            dict(rope_parameters=GEMMA4_ROPE | {FULL: PROPORTIONAL | dict(factor=1.0)}),
        ],
        old_style=True,
    ),
    "gemma4-experts": Variant(
        "gemma4_text",
        GEMMA4 | KEYS_AS_VALUES | GEMMA4_EXPERTS | dict(hidden_size_per_layer_input=0, attention_bias=True),
        [dict(top_k_experts=3), dict(hidden_activation="silu")],
    ),
    "gemma4-multimodal": Variant(
        "gemma4", GEMMA4 | SHARED_KEYS | PER_LAYER | KEYS_AS_VALUES | GEMMA4_EXPERTS, vision=GEMMA4_VISION
    ),
    "gemma4-unified": Variant("gemma4_unified_text", GEMMA4 | KEYS_AS_VALUES | dict(tie_word_embeddings=False), old_style=True),
    "gemma4-unified-multimodal": Variant(
        "gemma4_unified",
        GEMMA4 | KEYS_AS_VALUES | dict(num_hidden_layers=2),
        vision=dict(patch_size=2, mm_embed_dim=8, mm_posemb_size=4, output_proj_dims=8),
    ),
    "granite4": Variant(
        "granitemoehybrid",
        dict(
            **LLAMA,
            **GRANITE4,
            **MULTIPLIERS,
            shared_intermediate_size=HIDDEN + 32,
            position_embedding_type="rope",
            tie_word_embeddings=True,
        ),
        [dict(position_embedding_type="nope"), *({key: 1.0} for key in MULTIPLIERS)],
    ),
    "granite4-defaults": Variant(
        "granitemoehybrid", SIZE | GRANITE4 | dict(attention_bias=True, attention_multiplier=0.2), minimal=True
    ),
    "ministral3": Variant(
        "ministral3",
        MINISTRAL3,
        [dict(rope_parameters=SCALED_QUERIES | change) for change in (dict(llama_4_scaling_beta=0.0), dict(mscale=2.0))],
    ),
    "ministral3-defaults": Variant("ministral3", SIZE | IDS | dict(num_hidden_layers=2, num_attention_heads=8), minimal=True),
    "ministral3-multimodal": Variant("mistral3", MINISTRAL3 | dict(model_type="ministral3", num_hidden_layers=2), vision=PIXTRAL),
    "mistral-small3": Variant(
        "mistral3",
        LLAMA | dict(model_type="mistral", num_hidden_layers=2, head_dim=32, sliding_window=None, tie_word_embeddings=False),
        vision=PIXTRAL,
    ),
    # The latent norms keep their own epsilon, which shows only beside a large one.
    "glm4-moe-lite": Variant(
        "glm4_moe_lite",
        dict(**GLM, **LATENT_HEADS, num_experts_per_tok=2, rope_theta=5000.0, rms_norm_eps=1e-2),
        [
            dict(rope_interleave=False),
            dict(rope_theta=500.0),
            dict(norm_topk_prob=False),
            dict(routed_scaling_factor=1.0),
            dict(num_experts_per_tok=3),
        ],
        old_style=True,
    ),
    "glm4-moe-lite-defaults": Variant(
        "glm4_moe_lite",
        GLM | dict(num_hidden_layers=2, mlp_layer_types=["sparse", "dense"], attention_bias=True, n_shared_experts=2),
        minimal=True,
    ),
    "gemma4-defaults": Variant("gemma4_text", SIZE | dict(num_hidden_layers=2, vocab_size_per_layer_input=512), minimal=True),
    "qwen3.5-defaults": Variant("qwen3_5_text", SIZE | dict(linear_num_key_heads=1, linear_num_value_heads=2), minimal=True),
    "gemma2-defaults": Variant("gemma2", SIZE | dict(num_hidden_layers=2), minimal=True),
    "gemma3-defaults": Variant("gemma3_text", SIZE | dict(num_hidden_layers=6, head_dim=16), minimal=True),
    "olmo2-defaults": Variant("olmo2", SIZE, minimal=True),
    "qwen3-moe-defaults": Variant("qwen3_moe", SIZE | EXPERTS, minimal=True),
}

# Where a decoder above has one config style, its classifier has the other, and the settings that the decoder leaves off.
CLASSIFIERS = {
    "llama-classifier": Variant("llama", LLAMA, [dict(rope_theta=500.0)], vocabularies.llama),
    "qwen3-classifier": Variant("qwen3", dict(**LLAMA, head_dim=32), [dict(rope_theta=500.0)]),
    "ministral-classifier": Variant(
        "ministral",
        dict(
            **LLAMA,
            head_dim=32,
            sliding_window=WINDOW,
            layer_types=["sliding_attention", "full_attention"] * 2,
            rope_scaling=YARN | dict(beta_fast=4, beta_slow=0.5, mscale=2.0, mscale_all_dim=0.5, truncate=False),
        ),
    ),
    "ministral3-classifier": Variant("ministral3", MINISTRAL3 | dict(sliding_window=WINDOW), [WIDER]),
    "qwen3.5-classifier": Variant(
        "qwen3_5_text",
        QWEN35_SHALLOW | dict(attention_bias=True, linear_conv_kernel_dim=2, linear_num_key_heads=4, rope_scaling=YARN),
        old_style=True,
    ),
    "qwen3.5-multimodal-classifier": Variant("qwen3_5", QWEN35_SHALLOW, vision=QWEN35_VISION),
    "gpt-oss-classifier": Variant("gpt_oss", GPT_OSS | dict(attention_bias=False, swiglu_alpha=1.3, num_hidden_layers=2)),
    "gpt2-classifier": Variant("gpt2", GPT2),
    "gemma2-classifier": Variant(
        "gemma2", dict(**GEMMA, attention_bias=True, attn_logit_softcapping=None, hidden_activation="gelu")
    ),
    "gemma3-classifier": Variant("gemma3_text", GEMMA3),
    "phi3-classifier": Variant("phi3", dict(**PHI3_LONGROPE, sliding_window=WINDOW)),
    "olmo2-classifier": Variant("olmo2", dict(**LLAMA, attention_bias=True, rope_scaling=YARN), old_style=True),
    "olmo3-classifier": Variant(
        "olmo3",
        dict(
            **LLAMA,
            attention_bias=True,
            sliding_window=WINDOW,
            layer_types=["full_attention", "sliding_attention"] * 2,
            rope_parameters=OLMO3_ROPE,
        ),
    ),
    "gpt-neox-classifier": Variant(
        "gpt_neox",
        dict(**SIZE, **IDS, use_parallel_residual=False, attention_bias=False, hidden_act="gelu_fast", rotary_pct=1.0),
        [dict(use_parallel_residual=True)],
    ),
    "qwen3-moe-classifier": Variant(
        "qwen3_moe",
        dict(**LLAMA, **EXPERTS, decoder_sparse_step=2, attention_bias=True, use_sliding_window=True, sliding_window=WINDOW),
    ),
}

ENCODERS = {
    "bert": Variant("bert", SIZE, [dict(hidden_act="relu"), dict(is_decoder=True)], vocabularies.bert),
    "distilbert": Variant(
        "distilbert",
        dict(dim=HIDDEN, hidden_dim=2 * HIDDEN + 16, n_layers=3, n_heads=4, max_position_embeddings=256),
        [dict(activation="relu")],
        vocabularies.distilbert,
    ),
    "roberta": Variant(
        "roberta",
        SIZE | dict(max_position_embeddings=258, type_vocab_size=1, layer_norm_eps=1e-5),
        [dict(pad_token_id=3)],
        vocabularies.roberta,
    ),
    # The settings of DeBERTa-v3, whose model_type is deberta-v2.
    "deberta-v2": Variant(
        "deberta-v2",
        dict(
            **SIZE,
            relative_attention=True,
            position_buckets=16,
            norm_rel_ebd="layer_norm",
            share_att_key=True,
            pos_att_type=["p2c", "c2p"],
            position_biased_input=False,
        ),
        [dict(pos_att_type=["c2p"]), dict(max_relative_positions=64), dict(norm_rel_ebd="none")],
        vocabularies.deberta,
    ),
    "deberta-v2-convolution": Variant(
        "deberta-v2",
        dict(
            **SIZE,
            relative_attention=True,
            max_relative_positions=9,
            pos_att_type="c2p|p2c",
            conv_kernel_size=3,
            type_vocab_size=2,
        ),
        [dict(conv_act="gelu")],
        vocabularies.deberta,
        old_style=True,
    ),
    "deberta-v2-absolute": Variant("deberta-v2", SIZE, [dict(pos_att_type=["c2p"])], vocabularies.deberta),
    "xlm-roberta": Variant("xlm-roberta", SIZE | dict(max_position_embeddings=258), [dict(pad_token_id=3)], vocabularies.roberta),
}

MODELS = DECODERS | CLASSIFIERS | ENCODERS
