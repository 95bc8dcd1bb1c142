package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Reward;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.score.OwnRowsOnly;

/** Counts the rows of a mixed dataset that each reward scores. */
public final class RewardCoverage implements Serializable {
    private static final long serialVersionUID = 1;

    private final SortedMap<String, Long> scored = new TreeMap<>();
    private long rows;

    void add(Problem problem, Map<String, Reward> rewards) {
        rows++;
        rewards.forEach(
                (name, reward) -> scored.merge(name, OwnRowsOnly.applies(reward, problem) ? 1L : 0L, Long::sum));
    }

    void addAll(RewardCoverage later) {
        rows += later.rows;
        later.scored.forEach((name, count) -> scored.merge(name, count, Long::sum));
    }

    long rows() {
        return rows;
    }

    /** Returns the summary's line; none if every reward scores every row. */
    List<String> lines() {
        return scored.values().stream().allMatch(count -> count == rows)
                ? List.of()
                : List.of(scored.entrySet().stream()
                        .map(reward -> "%s scores %s".formatted(reward.getKey(), Quote.rows(reward.getValue())))
                        .collect(Collectors.joining(", ", "rewards: ", "")));
    }

    /** Warns of rewards that score nothing. */
    List<Warning> warnings(Map<String, Reward> rewards) {
        return rewards.entrySet().stream()
                .filter(reward -> rows > 0 && scored.getOrDefault(reward.getKey(), 0L) == 0)
                .map(reward -> WarningKind.REWARD_SKIPPED.of(
                        "the reward %s is skipped on all rows: none has what it checks (give that column the role answer or tests in task.columns, or remove the reward)"
                                .formatted(reward.getKey())))
                .toList();
    }
}
