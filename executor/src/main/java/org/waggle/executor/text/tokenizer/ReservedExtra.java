package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Problem;

/** Keys of a problem's {@code extra} that carry parts of a dataset row to the executors and are not columns. */
public final class ReservedExtra {
    /**
     * The completion as a JSON message or list of messages, if it has more than text: tool calls, reasoning, a weight.
     */
    public static final String REPLY = "whole-reply";

    /** The chosen completion of a pair, in the form of {@link #REPLY}. */
    public static final String CHOSEN = "whole-chosen";

    /** The rejected completion of a pair, in the form of {@link #REPLY}. */
    public static final String REJECTED = "whole-rejected";

    /**
     * Present if the completions of a pair include what the chat template writes after the end-of-turn token, as in
     * TRL. A dataset's rows have it, and the pairs that a task generates do not.
     */
    public static final String TEMPLATE_TAIL = "template-tail";

    /** Which part of the row is trained; without it, SFT trains every assistant turn. */
    public static final String TRAINED = "trained-part";

    /** Value of {@link #TRAINED}: assistant turns in the prompt are masked. */
    public static final String COMPLETION_ONLY = "completion";

    /** Value of {@link #TRAINED}: the prompt is a document that is trained on whole, without a chat template. */
    public static final String WHOLE_TEXT = "text";

    /** Value of {@link #TRAINED}: completions continue the prompt as plain text, without a chat template. */
    public static final String CONTINUATION = "continuation";

    /** Value of {@link #TRAINED}: as {@link #CONTINUATION}, for a row under TRL's preprocessing. */
    public static final String VERBATIM = "verbatim";

    /** Present if control tokens in the row's messages are read as such, as in TRL. */
    public static final String UNESCAPED = "unescaped-messages";

    /**
     * Present if the last assistant turn is trained as the chat template renders it, even where that does not continue
     * the generation prompt. The rows of earlier releases' snapshots get it when they are read.
     */
    public static final String AS_RENDERED = "turn-as-rendered";

    /** The row's {@link LengthLimit}, if it is truncated. */
    public static final String TRUNCATION = "truncated-to";

    /** The sequences that the row trains on, as {@link MaskedTokens} stores them, if the snapshot has tokenized it. */
    public static final String TOKENS = "training-tokens";

    /** The steps of a completion as a JSON list of strings. */
    public static final String STEPS = "completion-steps";

    /** The row's columns as a JSON object, with their original names and types. */
    public static final String COLUMNS = "source-columns";

    /**
     * Key of a JSON object with the data that TRL reward functions need beyond {@link #COLUMNS}. {@code values} holds
     * the columns that are missing or inexact there, and {@code schema} their Spark types if known.
     * {@code conversational} is present if the dataset decides whether prompts are message lists, and
     * {@code multimodal} if it has a column of images.
     */
    public static final String ROW = "source-row";

    /** The files of the prompt's images, as a JSON list of Base64 texts in the order of their placeholders. */
    public static final String IMAGES = "prompt-images";

    /** The model's coordinate system on the last image. It is added when the model gets the problem, and not stored. */
    public static final String GRID = "image-grid";

    /** The system message that the policy added to the prompt. It is set for rewards, and not stored. */
    public static final String INSTRUCTION = "policy-instruction";

    /** All reserved keys. */
    public static final Set<String> KEYS = Set.of(
            REPLY,
            CHOSEN,
            REJECTED,
            TEMPLATE_TAIL,
            TRAINED,
            UNESCAPED,
            AS_RENDERED,
            TRUNCATION,
            TOKENS,
            STEPS,
            COLUMNS,
            ROW,
            IMAGES,
            GRID,
            INSTRUCTION);

    private ReservedExtra() {}

    /** Returns the JSON value of a key, or a missing node. */
    public static JsonNode json(Problem problem, String key) {
        return UntrustedJson.tree(problem.extra().getOrDefault(key, ""), key);
    }

    /** Returns the problem with a value for a key. */
    public static Problem with(Problem problem, String key, String value) {
        Map<String, String> extra = new TreeMap<>(problem.extra());
        extra.put(key, value);
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }

    /** Returns the problem with one side of its pair, {@link #CHOSEN} or {@link #REJECTED}, as its {@link #REPLY}. */
    public static Problem side(Problem problem, String key) {
        Map<String, String> extra = new TreeMap<>(problem.extra());
        extra.compute(REPLY, (name, reply) -> problem.extra().get(key));
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }
}
