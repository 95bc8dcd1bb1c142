package org.waggle.common.spi;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;

/**
 * An environment, such as tools or a game, that the policy interacts with over several turns. An exception or timeout
 * fails the affected episode, which is then handled according to the phase's {@code failed-rewards}.
 */
public interface Environment extends Component {
    /**
     * Starts an episode. Called from many threads at once; it may block until a shared resource is free.
     *
     * @param group the same for all episodes of a group, which should start alike; later randomness comes from
     *     {@code group.at(sample)}
     * @param sample index within the group
     */
    Episode open(Problem problem, Seed group, int sample);

    /**
     * Loads and validates the resources that all episodes share. Called before each batch of episodes. An exception
     * here stops the run, even if failed episodes are set to be dropped.
     */
    default void prepare() {}

    /** Returns whether its actions run on a server, which {@code waggle check} calls only on request. */
    default boolean actsOnServer() {
        return false;
    }

    /** Returns false if it enforces its own time limits, instead of {@code engine.component-timeout-seconds}. */
    default boolean hasTimeLimit() {
        return true;
    }

    /**
     * Returns whether the environment may read any dataset column. If so, rows keep all their columns, with the
     * original types.
     */
    default boolean takesSourceColumns() {
        return false;
    }

    /**
     * Returns whether the environment builds each problem from a row's columns. If so, rows with the same prompt count
     * as different problems.
     */
    default boolean buildsProblems() {
        return false;
    }

    /** Returns the names of all rewards that its episodes can return, or nothing if they are not known in advance. */
    default Optional<List<String>> rewardNames() {
        return Optional.empty();
    }

    /** Returns a message if its settings contradict {@code episodes.max-turns}. */
    default Optional<String> contradiction(int maxTurns) {
        return Optional.empty();
    }

    /**
     * Returns further entries for each completion's {@code extra}, [completions]. Called once per group and sampling
     * round, in the JVM that ran the episodes.
     *
     * @param group the completions of the episodes that did not fail, at least one
     * @param episodes the episode of each completion, finished and closed
     */
    default List<Map<String, String>> annotate(Group group, List<Episode> episodes) {
        return Collections.nCopies(group.size(), Map.of());
    }

    @Doc("No environment: a completion is a single turn.")
    record None() implements Environment {
        @Override
        public Episode open(Problem problem, Seed group, int sample) {
            throw new IllegalStateException("Cannot open an episode: the recipe has no environment");
        }
    }
}
