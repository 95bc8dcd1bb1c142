package org.waggle.driver.dataset.validation;

import org.waggle.common.message.Term;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.prompt.PromptInspection;

/** A warning about a valid row that will probably not train the model as the user expects. */
enum RowHint {
    EMPTY_PROMPT(
            WarningKind.EMPTY_IMAGE_PROMPTS,
            "the model is conditioned on text but trains on empty prompts (put each caption in NAME.txt beside its image,"
                    + " or name their column as the prompt in task.columns)"),
    CONTROL_TOKEN(
            WarningKind.CONTROL_TOKENS,
            "control tokens inside message text, such as %s, are read as the structure of the conversation"
                    + " (remove them; pass an already rendered chat as a text prompt)"),
    OTHER_TEMPLATE(
            WarningKind.OTHER_CHAT_TEMPLATE,
            "a prompt that starts with %s looks already rendered, but not by this model's chat template, which is"
                    + " applied again (pass messages, or use " + Term.SET.of("models.MODEL.prompts=plain") + ")"),
    SETTINGS_UNUSED(
            WarningKind.RENDERED_PROMPT_LACKS_PART,
            "already rendered prompts are used as they are, without %s (render them with it, or pass messages)"),
    OMITTED(WarningKind.TEMPLATE_OMITS_PART, PromptInspection.OMITS + "%s"),
    WRONG_REPLY(
            WarningKind.AMBIGUOUS_COLUMN,
            "SFT would imitate replies that lack the right answer, in %s (to say which to train on, name the completion in task.columns)"),
    LAST_TURN(WarningKind.TRAINED_TURN_DIFFERS, "%s"),
    REASONING_OFF(WarningKind.TEMPLATE_OMITS_PART, "%s"),
    ATTENTION_MASK(
            WarningKind.UNAPPLIED_ATTENTION_MASK,
            "column '%1$s' is not applied, so the padding that it marks is part of the examples (add %1$s: %1$s to task.columns)"),
    FINAL_TURN(
            WarningKind.FINAL_ASSISTANT_TURN,
            "the final assistant message in column '%s' is left out of the RL prompt (to continue it as a prefill, set"
                    + " models.MODEL.prompts to {\"type\": \"chat\", \"variables\": {\"continue_final_message\": \"true\"}})"),
    NULL_ARGUMENT(
            WarningKind.NULL_TOOL_ARGUMENTS,
            "tool calls are trained with null arguments, such as '%s' (if Arrow filled them in from other rows,"
                    + " remove them, or give the column the feature Json())"),
    UNEXPLAINED_NULL(
            WarningKind.AMBIGUOUS_COLUMN,
            "tool calls have null arguments, such as '%s', which may be meant or filled in from other rows (add the"
                    + " column tools, store the arguments as JSON text, or remove the nulls)"),
    STRUCT_ARGUMENTS(
            WarningKind.STRUCT_TOOL_ARGUMENTS,
            "tool call arguments are a struct, so all calls have the key order of the table's"
                    + " schema, as in %s (to keep that of each call, store the arguments as JSON text)"),
    TRAINED_ANYWAY(WarningKind.INVALID_ROWS_TRAINED, "rows are trained as TRL trains them, despite this: %s");

    private final WarningKind kind;
    private final String text;

    RowHint(WarningKind kind, String text) {
        this.kind = kind;
        this.text = text;
    }

    /**
     * Published datasets have a few images without a caption, and a few users who paste a rendered chat, and a few
     * answers in another spelling.
     */
    boolean isUnusual(long rows, long all) {
        return (this != EMPTY_PROMPT && this != OTHER_TEMPLATE && this != WRONG_REPLY) || rows * 20 > all;
    }

    WarningKind kind() {
        return kind;
    }

    String text(String detail, String model) {
        return text.replace("MODEL", model).formatted(detail);
    }
}
