package org.waggle.executor.prompt.task;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AutoMap;
import org.waggle.common.spi.Task;
import org.waggle.executor.text.tokenizer.Truncation;

/**
 * Problems from rows that Spark reads. A run reads them once and stores a snapshot in its folder. Until then, split
 * sizes are unknown and no problem can be loaded.
 *
 * <p>SFT completions and preference pairs are stored in {@link Problem#extra}, under their role names.
 */
public sealed interface RowTask extends Task permits Dataset, Query, Table {
    /** Column with the prompt text. */
    String PROMPT = "prompt";

    /** Column with a conversation; a final assistant message is the completion. */
    String MESSAGES = "messages";

    /** Column with the functions that a conversation may call. */
    String TOOLS = "tools";

    /** Column with the conversation around {@link #PROMPT}, as the rollouts table stores it; empty for plain text. */
    String CHAT = "chat";

    /** Column with a plain document. If no other column role is set, SFT trains on the whole document. */
    String TEXT = "text";

    /** Column with the reference answer. */
    String ANSWER = "answer";

    /** Column with a completion to train on. */
    String COMPLETION = "completion";

    /** Column with the preferred completion of a pair. */
    String CHOSEN = "chosen";

    /** Column with the rejected completion of a pair. */
    String REJECTED = "rejected";

    /** Column with a completion's correctness: a boolean, a number in [0, 1], or a list with one per step. */
    String LABEL = "label";

    /** Column with the probability that the chosen completion is better, in [0, 1]; 1 if absent. */
    String PROBABILITY = "chosen_probability";

    /** Column with the non-negative score difference that a reward model should exceed on a pair; 0 if absent. */
    String MARGIN = "chosen_margin";

    /** Column with the system message. */
    String SYSTEM = "system";

    /** Column with a passage that precedes the prompt. */
    String CONTEXT = "prompt_context";

    /** Column with text that follows the prompt, such as Alpaca's input. */
    String INPUT = "prompt_input";

    /** Column with the functions for a text prompt. An answer that lists calls is then SFT's completion. */
    String PROMPT_TOOLS = "prompt_tools";

    /** Column with earlier turns: messages, or pairs of a user's and the assistant's text. */
    String HISTORY = "prompt_history";

    /** Column with an image, or a list of images, that the prompt shows to a vision-language model. */
    String IMAGES = "prompt_images";

    /** Column with all choices of a multiple-choice question. */
    String CHOICES = "prompt_choices";

    /** Prefix of the column roles that each hold one multiple-choice option, such as {@code prompt_choice_a}. */
    String CHOICE = "prompt_choice_";

    /** What follows the listed choices in a prompt. */
    String CHOICE_INSTRUCTION = "Answer with the letter of the correct choice.";

    /** Column with an object of variables for the chat template. */
    String TEMPLATE_VARIABLES = "chat_template_kwargs";

    /** Column with the token ids of a document, for {@link Preprocessing.Trl}. */
    String INPUT_IDS = "input_ids";

    /** Column with each token's own id, or -100 where {@link #INPUT_IDS} is not trained on. */
    String TOKEN_LABELS = "labels";

    /** Column that is 1 for the completion's tokens in {@link #INPUT_IDS}. */
    String COMPLETION_MASK = "completion_mask";

    /** Column that is 1 for the assistant's tokens in {@link #INPUT_IDS}. */
    String ASSISTANT_MASKS = "assistant_masks";

    /** The column with which tokenizers mark the padding of {@link #INPUT_IDS}. It has no role. */
    String ATTENTION_MASK = "attention_mask";

    /** Column with an integer by which {@link Preprocessing.Trl} sorts the rows. */
    String ORDER = "row_order";

    /** The column for {@link #ORDER} that the trainers of {@code waggle.trl} add to a dataset. */
    String TRAINERS_ORDER = "waggle_row_order";

    /** The least row length for which memory is planned, unless the recipe has a lower limit. */
    int PLANNED_TOKENS = 1024;

    /** Returns the source of the rows, as named in messages. */
    String path();

    /** Returns the dataset's column name for each column role, such as prompt or answer. */
    @Auto(Choice.COLUMNS)
    @Doc("Maps roles to columns. Roles: prompt (text) or messages (a conversation), system, tools, answer"
            + " (ground truth), completion, label (correctness, or a list per step), chosen, rejected,"
            + " chosen_probability (a soft label) and chosen_margin (for the Bradley-Terry loss)."
            + " prompt_context, prompt_input, prompt_choices, prompt_history, prompt_tools, prompt_images,"
            + " chat and chat_template_kwargs extend the prompt (see docs/guides/datasets.md); other names are passed to the"
            + " rewards. Nested fields use dots, as in reward_model.ground_truth. A text with {column} placeholders builds a value from several columns. Pairs with an implicit prompt"
            + " need no prompt column. The role text alone names documents for language modeling.")
    Map<String, String> columns();

    /** Returns the column of prompts that the user has named; empty if none is. */
    @Default("''")
    @Doc("Column of prompts, as Spark ML's inputCol. The other columns are still inferred.")
    default String inputCol() {
        return "";
    }

    /** Returns the column of labels that the user has named; empty if none is. */
    @Default("''")
    @Doc("Column of labels, as Spark ML's labelCol: what the model should write, or for KTO whether a completion is"
            + " good. SFT with input-col takes a column named label if the data has no other reply.")
    default String labelCol() {
        return "";
    }

    /** Returns the Spark type of the model's predictions, as DDL; empty if they are plain text. */
    @Auto(Choice.LABEL_TYPE)
    @Doc("Spark type of the labels, such as struct<city: string, party: int>, which predictions have too; '' for text.")
    default String labelType() {
        return "";
    }

    /** Returns whether the {@link #ANSWER} is a label of the {@link #labelType}. */
    default boolean hasTypedAnswers() {
        return !labelType().isEmpty() && columns().containsKey(ANSWER);
    }

    /** Returns whether the columns were detected. A stored recipe lists them, as if the user had. */
    default boolean hasDetectedColumns() {
        return columns() instanceof AutoMap;
    }

    /**
     * Returns whether detection was left to fill a role: the user has neither stated the columns, nor named that one,
     * now or for the model's earlier training.
     */
    default boolean isDetected(String role) {
        return columns() instanceof AutoMap<String> roles
                && !roles.isChosen(role)
                && (labelCol().isEmpty() || !labelCol().replace("`", "").equalsIgnoreCase(roles.get(role)));
    }

    /** Returns whether detection was left to find the prompts, be they texts or conversations. */
    default boolean hasDetectedPrompts() {
        return isDetected(PROMPT) && isDetected(MESSAGES);
    }

    /** Returns whether a trainer of {@code waggle.trl} chose the columns, by TRL's rules. */
    default boolean hasTrainersColumns() {
        return orderColumn().equals(Optional.of(TRAINERS_ORDER));
    }

    /** Returns whether the user chose the columns, and so knows that the others are not read. */
    default boolean hasConfirmedColumns() {
        return !hasDetectedColumns() && !hasTrainersColumns();
    }

    /** Returns the regular expressions that extract part of a column's value, by role. */
    @Default("{}")
    @Doc("RE2 regular expressions by role. The value becomes the first capture group of the last match, as in"
            + " answer: \"#### (.+)\".")
    Map<String, String> extract();

    /** Returns the definition of the held-out split. */
    @Default("0.05")
    @Auto(Choice.HELD_OUT)
    @Doc("Held-out (evaluation) split, which is never trained on.")
    HeldOut heldOut();

    /** Returns the maximum example length in tokens; 0 for no limit. */
    @Auto(Choice.ROW_LIMIT)
    @Doc("Maximum example length in tokens: the prompt plus any completion in the data. 0 leaves only the model's"
            + " context length as a limit.")
    int maxTokens();

    /** Returns the lower of {@link #maxTokens} and another limit, such as a model's context length. */
    default int maxTokensWithin(int limit) {
        return maxTokens() == 0 ? limit : Math.min(maxTokens(), limit);
    }

    /**
     * Returns the row length that memory estimates assume before the data is read. The full context length would rarely
     * fit.
     */
    default int plannedTokens() {
        return maxTokens() == 0 ? PLANNED_TOKENS : maxTokens();
    }

    /** Returns how examples that are too long are truncated. */
    @Default("none")
    @Doc(
            "Truncates long examples, instead of applying too-long: keep-start or keep-end. A prompt that is sampled from is truncated only by keep-end.")
    Truncation truncate();

    /** Returns how rows are tokenized. */
    @Default("standard")
    @Doc("How rows become tokens and loss masks: by Waggle's rules, or by TRL's.")
    default Preprocessing preprocessing() {
        return new Preprocessing.Standard();
    }

    /** Returns the column by which rows are sorted; empty if they are sorted by their hash. */
    default Optional<String> orderColumn() {
        return Optional.ofNullable(columns().get(ORDER)).filter(any -> preprocessing() instanceof Preprocessing.Trl);
    }

    /** Returns the action for examples that are too long. */
    @Default("drop")
    @Doc("Action for examples that are too long: drop skips them, refuse fails the run.")
    BadRowAction tooLong();

    /** Returns the action for invalid rows. */
    @Default("refuse")
    @Doc("Action for invalid rows (missing value, wrong type, no extract match, invalid UTF-8): drop skips them,"
            + " refuse fails the run.")
    BadRowAction invalid();

    /** Returns the rule for dropping training problems that leak held-out prompts. */
    @Default("none")
    @Doc("Decontamination: drops training examples that overlap the held-out set.")
    default Decontamination decontaminate() {
        return new Decontamination.None();
    }

    /** Returns whether a column with this role holds an optional part of the prompt. */
    static boolean isPromptPart(String role) {
        return extendsText(role)
                || Set.of(SYSTEM, TOOLS, HISTORY, CHAT, TEMPLATE_VARIABLES, IMAGES)
                        .contains(role);
    }

    /** Returns whether a column with this role is passed to rewards under the role's name. */
    static boolean reachesRewards(String role) {
        return !extendsText(role)
                && !Set.of(PROMPT, MESSAGES, TOOLS, HISTORY, TEMPLATE_VARIABLES, IMAGES)
                        .contains(role);
    }

    /** Returns whether a column with this role is added to a text prompt, and cannot join a conversation. */
    static boolean extendsText(String role) {
        return Set.of(CONTEXT, INPUT, CHOICES, PROMPT_TOOLS).contains(role) || role.startsWith(CHOICE);
    }

    /**
     * Returns whether the rows are plain documents: the prompt comes from the column or role {@code text}, and there is
     * no other prompt part than images, and no completion, answer or label.
     */
    static boolean isPlainText(Map<String, String> columns) {
        String prompt = columns.getOrDefault(PROMPT, "");
        return (prompt.strip().equalsIgnoreCase(TEXT) || prompt.equals(columns.get(TEXT)))
                && columns.keySet().stream()
                        .noneMatch(role -> (isPromptPart(role) && !role.equals(IMAGES))
                                || Set.of(COMPLETION, ANSWER, CHOSEN, LABEL).contains(role));
    }

    /** Returns whether the prompt is implicit: there is no prompt column, so it is the common prefix of each pair. */
    default boolean hasImplicitPrompt() {
        return ColumnRoles.hasImplicitPrompt(columns());
    }

    /** Applies a role's extraction pattern, if it has one, to a value. Returns empty if the pattern does not match. */
    default Optional<String> extracted(String name, String text) {
        String pattern = extract().get(name);
        if (pattern == null) {
            return Optional.of(text);
        }
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        Optional<String> found = Optional.empty();
        while (matcher.find()) {
            found = Optional.ofNullable(matcher.group(Math.min(1, matcher.groupCount())));
        }
        return found.map(String::strip);
    }

    @Override
    default long size(Split split) {
        boolean none = split == Split.HELD_OUT && heldOut() instanceof HeldOut.Share part && part.share() == 0;
        return none ? 0 : Long.MAX_VALUE;
    }

    @Override
    default Problem problem(Seed seed, Split split, long index) {
        throw RunException.input(
                "Cannot load problem %d of %s: its rows have not been read (use a command that runs on Spark)",
                index, path());
    }

    @Override
    default boolean hasDemonstrations() {
        return columns().containsKey(COMPLETION)
                || columns().containsKey(MESSAGES)
                || columns().containsKey(ANSWER)
                || isPlainText(columns());
    }

    @Override
    default String demonstration(Problem problem, Seed seed) {
        return problem.extra().getOrDefault(COMPLETION, problem.answer());
    }

    @Override
    default boolean hasLabels() {
        return columns().containsKey(LABEL) && hasDemonstrations();
    }

    @Override
    default LabelledReply labelledReply(Problem problem, Seed seed) {
        return new LabelledReply(demonstration(problem, seed), Labels.parse(text(problem, LABEL)));
    }

    @Override
    default boolean hasPreferences() {
        return columns().containsKey(CHOSEN);
    }

    @Override
    default Preference preference(Problem problem, Seed seed) {
        String probability = problem.extra().getOrDefault(PROBABILITY, "1");
        return new Preference(
                text(problem, CHOSEN),
                text(problem, REJECTED),
                Labels.parse(probability)[0],
                Labels.margin(problem.extra().getOrDefault(MARGIN, "0")));
    }

    private static String text(Problem problem, String column) {
        String text = problem.extra().get(column);
        if (text == null) {
            throw new IllegalStateException("Missing value: %s of problem %s".formatted(column, problem.id()));
        }
        return text;
    }
}
