package org.waggle.common.warning;

import java.util.EnumSet;
import java.util.Set;

/** Which kinds of warning are faults, stop the work, or tell how training goes. */
final class KindSets {
    static final Set<WarningKind> FAULTS = EnumSet.of(
            WarningKind.TABLE_READ_AS_FILES,
            WarningKind.TABLE_VERSION_GUESSED,
            WarningKind.NO_UPDATE,
            WarningKind.VLLM_UNAVAILABLE,
            WarningKind.DAMAGED_CHECKPOINT,
            WarningKind.LOST_STATE);

    /** The run would not do what was asked, and only the user knows the correction. */
    static final Set<WarningKind> REFUSALS = EnumSet.of(
            WarningKind.UNREAD_IMAGES,
            WarningKind.AMBIGUOUS_COLUMN,
            WarningKind.MANY_ROWS_DROPPED,
            WarningKind.FINAL_ASSISTANT_TURN,
            WarningKind.MANY_EMPTY_COMPLETIONS,
            WarningKind.REFERENCE_PROMPTS_DIFFER,
            WarningKind.MISSING_CAPTIONS,
            WarningKind.UNAPPLIED_ATTENTION_MASK,
            WarningKind.UNBALANCED_LABELS,
            WarningKind.OTHER_CHAT_TEMPLATE,
            WarningKind.TEMPLATE_OMITS_PART,
            WarningKind.MISSING_STOP_TOKEN,
            WarningKind.EMPTY_IMAGE_PROMPTS,
            WarningKind.QUERY_WITHOUT_CHAT,
            WarningKind.SCORING_CONTEXT_TOO_SHORT,
            WarningKind.GUIDED_SAMPLING,
            WarningKind.REWARD_SKIPPED,
            WarningKind.UNKNOWN_ROLES,
            WarningKind.UNREAD_CONFIGURATIONS,
            WarningKind.UNREAD_FILES,
            WarningKind.PROMPTS_ALSO_HELD_OUT,
            WarningKind.REPEATED_PROMPTS,
            WarningKind.RENDERED_PROMPT_LACKS_PART,
            WarningKind.TABLE_READ_AS_FILES,
            WarningKind.TABLE_VERSION_GUESSED,
            WarningKind.UNREAD_WEIGHTS,
            WarningKind.INCOMPLETE_CACHED_MODEL,
            WarningKind.CUSTOM_MODEL_CODE,
            WarningKind.SPECIAL_TOKENS_NOT_SPLIT,
            WarningKind.UNKNOWN_LORA_TARGETS,
            WarningKind.UNPAIRED_EXPERT_TARGETS,
            WarningKind.LEFT_PADDING_ATTENDED,
            WarningKind.TEMPLATE_TOKENS_NOT_ADDED,
            WarningKind.SAVING_WILL_FAIL,
            WarningKind.OPENING_TOO_LONG,
            WarningKind.CHANGED_CODE_IGNORED,
            WarningKind.ROUTER_LOSS_NOT_APPLIED,
            WarningKind.OPTIMIZER_RESET,
            WarningKind.RANDOM_TRANSFORM,
            WarningKind.DISTILLED_DIFFUSION_MODEL,
            WarningKind.VISION_TOWER_FROZEN);

    /** These would make the outputs of inference wrong, or put the weights of a loaded model at risk. */
    static final Set<WarningKind> REFUSALS_OF_INFERENCE = EnumSet.of(
            WarningKind.MODEL_BACKUP_FAILED,
            WarningKind.UNREAD_WEIGHTS,
            WarningKind.INCOMPLETE_CACHED_MODEL,
            WarningKind.CUSTOM_MODEL_CODE,
            WarningKind.SPECIAL_TOKENS_NOT_SPLIT,
            WarningKind.TABLE_READ_AS_FILES,
            WarningKind.TABLE_VERSION_GUESSED);

    static final Set<WarningKind> OF_TRAINING = EnumSet.of(
            WarningKind.CONSTANT_REWARD,
            WarningKind.ALL_TRUNCATED,
            WarningKind.EQUAL_REWARDS,
            WarningKind.DROPPED_COMPLETIONS,
            WarningKind.DROPPED_EVALUATION_COMPLETIONS,
            WarningKind.SKIPPED_VALIDATION_ROWS,
            WarningKind.GRADIENT_EXPLOSION,
            WarningKind.ENTROPY_COLLAPSE,
            WarningKind.OVERFITTING,
            WarningKind.INACTIVE_COMPONENT,
            WarningKind.FAILING_TOOL,
            WarningKind.CONSTANT_TOOL,
            WarningKind.REWARD_KEEPS_STATE,
            WarningKind.TRACKER_FAILURE,
            WarningKind.NO_UPDATE);

    private KindSets() {}
}
