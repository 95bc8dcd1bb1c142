package org.waggle.common.warning;

/** Warnings about a dataset's files, columns and rows. */
public enum DataWarning implements WarningKind {
    COLUMNS_UNLIKE_TRL("Inferred columns are read differently than in TRL."),
    CLASS_INDICES(
            "The answer column holds the indices of a `ClassLabel`, so the model learns to write numbers. Map it to a new column with `ClassLabel.int2str`."),
    STRUCTURE_AS_TEXT(
            "A list or an object reaches the model as text, usually with its brackets and quotes. Name one item in `task.columns`, as in `answer.0`, give a conversation the role `messages`, or build the text with a template or SQL."),
    SEVERAL_ANSWERS(
            "The ground truth is a list of texts. `math` and `numeric` accept any one of them, and `exact-match` does so with `any-listed: true`. To require all, join them into one text."),
    CONTROL_TOKENS(
            "The text of a message contains a special token such as `<|im_end|>`, which the model reads as the structure of the conversation. Remove it, or pass an already rendered chat as a text prompt."),
    OTHER_CHAT_TEMPLATE(
            "A prompt looks rendered by another model's chat template, and is rendered again. Pass messages, or set the model's `prompts: plain`."),
    RENDERED_PROMPT_LACKS_PART(
            "An already rendered prompt is used as it is, so it lacks the recipe's system message or a column that would extend it. Render it with that part, or pass messages."),
    TEMPLATE_OMITS_PART(
            "The model's chat template leaves out a system message, tool definitions, reasoning or the text beside a tool call. The message says where to move it."),
    FINAL_ASSISTANT_TURN(
            "An RL prompt ends in an assistant message, which is left out. To continue it instead, set the template variable `continue_final_message`."),
    NULL_TOOL_ARGUMENTS(
            "Tool calls are trained with null arguments, which Arrow may have filled in from other rows. Remove them, or give the column the feature `Json()`."),
    STRUCT_TOOL_ARGUMENTS(
            "A table stores the arguments of all tool calls as one struct, which fixes their order and number types. Store the arguments as JSON text."),
    INVALID_ROWS_TRAINED(
            "With `task.preprocessing: trl`, rows are trained on that are otherwise invalid, for example because the chat template omits their tool calls. Fix the rows or the template."),
    REPEATED_EOS(
            "A completion has whitespace after its EOS token, so a second one is appended and trained. Remove the whitespace."),
    MISSING_STOP_TOKEN(
            "No token that stops generation ends the model's turn, so completions run to their length limit. Set `--eos-token` to the token with which the chat template ends turns, or end each row with the EOS token."),
    EMPTY_IMAGE_PROMPTS(
            "A model that is conditioned on text trains on images with empty prompts. If the data have captions, check the skipped files and unused columns."),
    MISSING_CAPTIONS(
            "Some images have no caption, and get their folder's name as the prompt. Put each caption in a text file beside its image, or in a `metadata.jsonl`."),
    QUERY_WITHOUT_CHAT(
            "A query over rollouts selects `prompt` without `chat`, so only the last user message of each conversation is trained on. Select `chat` too."),
    EARLIER_DATA_HINT(
            "The run's dataset snapshot was written by an earlier release, which stored this hint without a name. The message says what to do.");

    private final String explanation;

    DataWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
