package org.waggle.common.spi;

import java.util.Set;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.Verdict;

/**
 * A dataset or problem generator. A problem is a pure function of seed, split and index, so executors can create it
 * locally.
 */
public interface Task extends Component {
    /** Returns the number of problems in a split, at least 1 for training; {@link Long#MAX_VALUE} if unbounded. */
    long size(Split split);

    /**
     * Returns the problem at an index. The splits are disjoint for every seed.
     *
     * @param seed seed of the run; the held-out split is the same for every seed
     * @param index from 0; held-out problems end at {@link #size} - 1, while training problems then repeat in a new
     *     order
     */
    Problem problem(Seed seed, Split split, long index);

    /**
     * Returns the columns that some problems may lack, in {@link Problem#extra} or as the answer. A reward that takes
     * one list per column then gets empty entries instead of a missing argument.
     */
    default Set<String> optionalColumns() {
        return Set.of();
    }

    /** Whether the training problems come with a {@link #demonstration}. */
    default boolean hasDemonstrations() {
        return true;
    }

    /**
     * Returns a completion for SFT: a correct solution, or the output of an imperfect teacher.
     *
     * @param seed seed of this demonstration; the same problem may recur with another
     */
    default String demonstration(Problem problem, Seed seed) {
        return problem.answer();
    }

    /** Returns the probability that a demonstration is wrong on purpose, in [0, 1]. */
    default double demonstrationNoise() {
        return 0;
    }

    /** Whether the training problems come with a {@link #labelledReply}. */
    default boolean hasLabels() {
        return false;
    }

    /**
     * Returns a completion labelled correct or incorrect, for training a reward model. Only called if
     * {@link #hasLabels} is true.
     *
     * @param seed seed of this completion; the same problem may recur with another
     */
    default LabelledReply labelledReply(Problem problem, Seed seed) {
        throw new IllegalStateException(
                "Cannot load labelled completions of problem %s: the task has none".formatted(problem.id()));
    }

    /**
     * Verifies that a problem from a swarm peer belongs to this task and has the correct answer. The problem is
     * untrusted: whatever it contains, this method must not throw, and must stay within the task's own time and memory
     * bounds.
     */
    default Verdict verdict(Problem problem) {
        return new Verdict.Refused(Rejection.UNVERIFIABLE, "the task cannot verify problems");
    }

    /** Whether the training problems come with a {@link #preference}. */
    default boolean hasPreferences() {
        return false;
    }

    /**
     * Returns a chosen and a rejected completion. Only called if {@link #hasPreferences} is true.
     *
     * @param seed seed of this pair; the same problem may recur with another
     */
    default Preference preference(Problem problem, Seed seed) {
        throw new IllegalStateException(
                "Cannot compare completions of problem %s: the task has no preference pairs".formatted(problem.id()));
    }
}
