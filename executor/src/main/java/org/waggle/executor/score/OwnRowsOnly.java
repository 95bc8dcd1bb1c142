package org.waggle.executor.score;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Verifier;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.reward.RewardWrapper;
import org.waggle.executor.score.reward.external.TrlReward;

/**
 * Skips a reward on the rows of a mixed dataset that lack what it checks, as if it returned None in TRL.
 *
 * @param inspectors the recipe's rewards that inspect rows, which may claim a row's answer
 */
public record OwnRowsOnly(Reward reward, List<Reward> inspectors) implements RewardWrapper {
    private static final Set<String> ANSWER = Set.of(RowTask.ANSWER);

    /**
     * Wraps each reward whose missing values may mean that a row is another's: verifiers of different things, such as
     * an answer and tests, and beside a TRL function, those of the answer and those that inspect rows. For any other
     * reward, a missing value remains an error.
     */
    public static SortedMap<String, Reward> wrap(Map<String, Reward> rewards) {
        SortedMap<String, Reward> wrapped = new TreeMap<>(rewards);
        if (rewards.size() < 2 || rewards.values().stream().anyMatch(OwnRowsOnly.class::isInstance)) {
            return wrapped;
        }
        boolean hasFunction = TrlReward.isIn(rewards);
        boolean isMixed = rewards.values().stream()
                        .map(OwnRowsOnly::checked)
                        .filter(things -> !things.isEmpty())
                        .distinct()
                        .count()
                > 1;
        List<Reward> inspectors = inspecting(wrapped);
        wrapped.replaceAll((name, reward) -> (isMixed && !checked(reward).isEmpty())
                        || (hasFunction
                                && (needs(reward).equals(ANSWER)
                                        || !inspecting(reward).isEmpty()))
                ? new OwnRowsOnly(reward, inspectors)
                : reward);
        return wrapped;
    }

    /** Returns what a row must have for a reward to verify it: columns, or the kinds of its parts that inspect rows. */
    private static Set<?> checked(Reward reward) {
        if (!inspecting(reward).isEmpty()) {
            return Set.copyOf(inspecting(reward).stream().map(Object::getClass).toList());
        }
        return Components.find(reward, Verifier.class).isEmpty() ? Set.of() : needs(reward);
    }

    private static Set<String> needs(Reward reward) {
        return reward.neededColumns(Set.of());
    }

    /** Returns the rewards that {@link Reward#inspectsRows inspect rows}, at any depth of a reward or a collection. */
    public static List<Reward> inspecting(Object root) {
        return Components.all(root, Reward.class).stream()
                .filter(Reward::inspectsRows)
                .toList();
    }

    /** Returns whether one of the rewards that {@link #wrap} has returned scores a problem. */
    public static boolean applies(Reward reward, Problem problem) {
        return !(reward instanceof OwnRowsOnly own) || own.appliesTo(problem);
    }

    /** Returns why the rewards that {@link #wrap} has returned cannot judge a problem; empty if they may. */
    public static Optional<String> objection(Map<String, Reward> rewards, Problem problem) {
        SortedMap<String, Reward> verifiers = new TreeMap<>(rewards);
        verifiers.values().removeIf(reward -> !(reward instanceof OwnRowsOnly));
        boolean isJudged = verifiers.isEmpty()
                || verifiers.values().stream().anyMatch(reward -> applies(reward, problem))
                || TrlReward.isIn(rewards);
        return isJudged
                ? Optional.empty()
                : Optional.of(
                        "none of the rewards %s applies, since the row lacks what each of them checks, such as an answer or tests"
                                .formatted(String.join(", ", verifiers.keySet())));
    }

    /** Returns one of the rewards that {@link #wrap} has returned as the recipe has it. */
    public static Reward unwrapped(Reward reward) {
        return reward instanceof OwnRowsOnly own ? own.reward : reward;
    }

    @Override
    public boolean appliesTo(Problem problem) {
        return needs(reward).stream().allMatch(column -> has(problem, column))
                && inspecting(reward).stream().allMatch(own -> own.appliesTo(problem));
    }

    private boolean has(Problem problem, String column) {
        return column.equals(RowTask.ANSWER)
                ? !problem.answer().isBlank() && inspectors.stream().noneMatch(other -> other.ownsAnswer(problem))
                : !problem.extra().getOrDefault(column, "").isBlank();
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return appliesTo(group.problem()) ? reward.score(group, context) : Scores.notApplicable(group.size());
    }

    @Override
    public void validate(Problem problem) {
        if (appliesTo(problem)) {
            reward.validate(problem);
        }
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
