package org.waggle.common.spi;

import java.util.Set;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;

/**
 * Judges the completions of a group; one channel of the reward. What it throws, a score that is NaN or infinite, or a
 * wrong number of scores stops the run by name, or leaves completions out, as the recipe says; it never counts as 0. A
 * reward that fails on single completions may say so in {@link Scores#remarks}, and isn't asked again about the others.
 */
@FunctionalInterface
public interface Reward extends Component {
    /** Where scores come from; some defaults and hints depend on it. */
    enum Kind {
        /** A rule or a program. */
        RULE,
        /** A model that passes (1) or fails (0) a completion. */
        LEARNED_VERDICT,
        /** A model that scores on a scale with no value for "correct". */
        LEARNED_SCORE,
        /** A rule that scores on a scale with no value for "correct". */
        RULE_SCORE;

        /** Returns whether a model gives the scores. */
        public boolean isLearned() {
            return this == LEARNED_VERDICT || this == LEARNED_SCORE;
        }

        /** Returns whether the scale has no value for "correct". */
        public boolean isScore() {
            return this == LEARNED_SCORE || this == RULE_SCORE;
        }
    }

    /** Returns where its scores come from. */
    default Kind kind() {
        return Kind.RULE;
    }

    /**
     * One finite score for each completion of the group, in their order.
     *
     * @param context the step, with a seed of this channel and group; a draw for one completion is keyed by its
     *     {@link org.waggle.common.data.Completion#sample}, as the rounds of a step are scored one by one
     */
    Scores score(Group group, StepContext context);

    /**
     * What a problem must bring for this reward to judge it: rows of data without a value there make no problem.
     *
     * @param columns names that the recipe has for rewards, {@code answer} among them
     * @return some of them, or others, which no problem lacks; all, unless a reward says otherwise
     */
    default Set<String> neededColumns(Set<String> columns) {
        return columns;
    }

    /**
     * Validates a problem of a dataset while its rows are read, before the run starts.
     *
     * @throws org.waggle.common.failure.RunException if no completion of it could be scored
     */
    default void validate(Problem problem) {}

    /**
     * Returns this reward with the names of its models replaced, those of the rewards that it wraps too. A record
     * declares its models with {@link Resource} instead of overriding this.
     *
     * @param found returns the folder of a recipe's model by its name, and any other name unchanged
     */
    default Reward asking(UnaryOperator<String> found) {
        return ResourceWalk.withModels(this, found);
    }

    /** True if it may read any column of a dataset, so that rows keep those that the recipe does not name. */
    default boolean takesSourceColumns() {
        return false;
    }

    /** False if an answer may take longer than engine.component-timeout-seconds: that of a model. */
    default boolean hasTimeLimit() {
        return true;
    }

    /**
     * Returns how many groups one lane may score at once, at least 1. Above 1, {@link #score} is called from that many
     * threads, in any order; that suits a thread-safe reward that waits for a server.
     */
    default int concurrentGroups() {
        return 1;
    }

    /**
     * True if the score of a completion doesn't depend on the others of its group. Such a reward is asked again about
     * each completion alone when it fails, to find the one that it fails on.
     */
    default boolean judgesAlone() {
        return false;
    }

    /** Supports only text, unless overridden. */
    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Attachment.TEXT);
    }

    /** Returns whether it generates text on the executors, with a model that it declares as a {@link Resource}. */
    default boolean generatesLocally() {
        return false;
    }
}
