package org.waggle.search.sampler;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler;

/** The question by which a policy evaluates its own completion (arXiv:2410.02725), and its two answers. */
@Doc("The question that follows a completion, and its two answers. Training and inference need the same.")
public record SelfQuestion(
        @Default("\"Would you do better if you started over? (Yes or No)\"")
        @Doc("A user turn in a chat; otherwise it follows the end token.")
        String text,

        @Default("\"Yes\"") @Doc("The answer that a new sample would be better. Only its first token counts.")
        String restart,

        @Default("\"No\"") @Doc("The answer that it would not.")
        String keep)
        implements Serializable {
    /** Upper bound on the tokens of the answer plus the chat template's markup around a user turn. */
    private static final int TEMPLATE_TOKENS = 64;

    /** The question's tokens, and the first token of each answer. */
    record Encoded(int[] question, int restart, int keep) {}

    public SelfQuestion {
        Check.that(
                !text.isEmpty() && !restart.isEmpty() && !keep.isEmpty(),
                "question",
                text,
                "must have a text and two answers");
    }

    /** Tokenizes the question, and validates that the two answers start with different tokens. */
    Encoded encoded(Sampler.TextFormat format, Problem problem) {
        Encoded encoded = new Encoded(
                format.followUp(problem, text), format.opening(problem, restart)[0], format.opening(problem, keep)[0]);
        Check.that(
                encoded.restart() != encoded.keep(),
                "question.keep",
                keep,
                "must start with another token than " + restart);
        return encoded;
    }

    /** Returns a bound on the tokens of the question and its answer. */
    int maxTokens() {
        return text.getBytes(StandardCharsets.UTF_8).length + TEMPLATE_TOKENS;
    }
}
