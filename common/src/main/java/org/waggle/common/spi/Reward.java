package org.waggle.common.spi;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;

/**
 * Scores a group's completions, as one reward channel. An exception, a non-finite score or a wrong number of scores
 * never counts as 0: depending on the recipe, it stops the run with the reward's name or drops completions. A reward
 * may report failures on single completions in {@link Scores#remarks}, and is then not called again for the others.
 */
@FunctionalInterface
public interface Reward extends Component {
    /** Where scores come from; some defaults and hints depend on it. */
    enum Kind {
        /** A rule or a program. */
        RULE,
        /** A model that passes (1) or fails (0) a completion. */
        LEARNED_VERDICT,
        /** A model that gives graded scores, such as a reward model. No particular score means "correct". */
        LEARNED_SCORE,
        /** A rule or program that gives graded scores. No particular score means "correct". */
        RULE_SCORE;

        /** Returns whether a model gives the scores. */
        public boolean isLearned() {
            return this == LEARNED_VERDICT || this == LEARNED_SCORE;
        }

        /** Returns whether scores are graded, with no particular score that means "correct". */
        public boolean isScore() {
            return this == LEARNED_SCORE || this == RULE_SCORE;
        }
    }

    /** Returns where its scores come from. */
    default Kind kind() {
        return Kind.RULE;
    }

    /**
     * Returns one finite score per completion, in order.
     *
     * @param context the step, with a seed for this channel and group; key per-completion randomness by
     *     {@link org.waggle.common.data.Completion#sample}, because a step's rounds are scored separately
     */
    Scores score(Group group, StepContext context);

    /**
     * Returns the columns that this reward requires. A dataset row without a value in one of them is skipped.
     *
     * @param columns the columns that the recipe passes to rewards, including {@code answer}
     * @return the required columns, which need not be in {@code columns}; by default, {@code columns} itself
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
     * Returns this reward with its model names replaced, including the model names in wrapped rewards. A record should
     * declare its models with {@link Resource} instead of overriding this method.
     *
     * @param found maps the name of a recipe's model to its folder, and returns any other name unchanged
     */
    default Reward asking(UnaryOperator<String> found) {
        return ResourceWalk.withModels(this, found);
    }

    /**
     * Returns whether the reward may read any dataset column. If so, rows also keep the columns that the recipe does
     * not name.
     */
    default boolean takesSourceColumns() {
        return false;
    }

    /** Returns false if a call may exceed {@code engine.component-timeout-seconds}, as model inference may. */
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
     * Returns whether a completion's score is independent of the rest of its group. If such a reward fails, it is
     * retried on each completion to isolate the failure.
     */
    default boolean judgesAlone() {
        return false;
    }

    /** Returns whether it generates text on the executors, with a model that it declares as a {@link Resource}. */
    default boolean generatesLocally() {
        return false;
    }

    /**
     * Returns whether it recognises its own rows of a dataset, such as those with tests among problems of mathematics.
     * Only such a reward is asked the four questions below, also if another wraps it. Beside a reward for other rows,
     * it scores only its own. By itself, it scores all.
     */
    default boolean inspectsRows() {
        return false;
    }

    /** Returns whether a problem is of the kind that this reward scores, even if it is invalid. */
    default boolean appliesTo(Problem problem) {
        return true;
    }

    /**
     * Returns whether a problem's answer is material for this reward, such as its tests, and no ground truth. Rewards
     * that compare with the answer then skip the problem.
     */
    default boolean ownsAnswer(Problem problem) {
        return false;
    }

    /**
     * Returns why a valid problem is to be dropped and reported, as in "its tests are empty". Unlike {@link #validate},
     * this never refuses the dataset. Called on executors before the run starts, from as many threads as
     * {@link #concurrentGroups} allows.
     */
    default Optional<String> reasonToDrop(Problem problem) {
        return Optional.empty();
    }

    /**
     * Returns the names that a completion must use to earn the reward, such as that of a tested function. Those that a
     * row's prompt lacks are added to it.
     */
    default List<String> requiredNames(Problem problem) {
        return List.of();
    }

    /** Returns whether this reward supports a model's output media type; by default, only text. */
    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Attachment.TEXT);
    }
}
