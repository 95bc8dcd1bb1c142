package org.waggle.executor.swarm;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Draw;

/**
 * Like {@link Uniform}, but adapts the number of external groups to how much they help, which SAPO leaves to future
 * work (arXiv:2509.08721, §7). A round's local and external groups always add up to the phase's {@code problems}.
 *
 * <p>Each trial spans three windows of rounds: the current number, one group more or fewer, and the current number
 * again. A window is measured by the growth in mean reward of the node's own completions from its first half to its
 * second, which selection cannot inflate. The change is kept if the middle window grew more than the mean of the other
 * two, a baseline that cancels out a flattening learning curve. Otherwise the opposite direction is tried next.
 */
@Doc("Like uniform, but tunes the number of external groups: tries one more or fewer for a window, and keeps"
        + " the change if the node's own mean reward grows faster than in the adjacent windows. Local and"
        + " external groups add up to the phase's problems.")
public record Adaptive(
        @Doc("Window length in rounds, >= 2.") int window,

        @Doc("Minimum local groups per round, >= 1.") int leastLocal) implements Draw {
    private static final int CYCLE = 3;

    public Adaptive {
        Check.that(window >= 2, "window", window, "must be >= 2: two halves are compared");
        Check.that(leastLocal >= 1, "least-local", leastLocal, "must be >= 1");
    }

    @Override
    public List<GroupSummary> taken(List<GroupSummary> examined, int external) {
        return new Uniform().taken(examined, external);
    }

    @Override
    public Shares shares(Shares recipe, List<Round> rounds) {
        int max = Math.max(0, recipe.local() - leastLocal);
        int external = Math.min(recipe.external(), max);
        int direction = 1;
        for (int first = 0; first + CYCLE <= rounds.size() / window; first += CYCLE) {
            int change = tried(external, direction, max) - external;
            boolean helped = 2 * growth(rounds, first + 1) > growth(rounds, first) + growth(rounds, first + 2);
            direction = helped ? change : -change;
            external += helped ? change : 0;
        }
        int now = rounds.size() / window % CYCLE == 1 ? tried(external, direction, max) : external;
        return new Shares(recipe.local() - now, now);
    }

    /**
     * Returns the next number of other nodes' groups to try training on: {@code external} moved by one in
     * {@code direction}, or the opposite way if that would leave the allowed range.
     */
    private static int tried(int external, int direction, int max) {
        int next = external + direction;
        return next < 0 || next > max ? Math.max(0, Math.min(max, external - direction)) : next;
    }

    private double growth(List<Round> rounds, int number) {
        int middle = number * window + window / 2;
        return mean(rounds.subList(middle, (number + 1) * window)) - mean(rounds.subList(number * window, middle));
    }

    private static double mean(List<Round> rounds) {
        return rounds.stream().mapToDouble(Round::ownReward).average().orElseThrow();
    }
}
