package org.waggle.driver.run.preflight;

import java.util.List;
import java.util.Set;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.reward.external.TrlReward;

/** Warns of rewards that {@link OwnRowsOnly} skips, so that a misnamed answer column does not go unnoticed. */
final class SkippedRewards {
    private SkippedRewards() {}

    /** Returns warnings about rewards that are skipped for lack of a ground truth; none before the dataset is read. */
    static List<String> hints(Recipe recipe) {
        if (!(recipe.task() instanceof SnapshotTask rows)) {
            return List.of();
        }
        boolean hasColumn = rows.settings().columns().containsKey(RowTask.ANSWER);
        if (hasColumn && !rows.absent().contains(RowTask.ANSWER)) {
            return List.of();
        }
        String where = hasColumn
                ? "on rows without an answer"
                : "on all rows: the data have no ground truth (add a column answer or solution, or set task.columns.answer)";
        return recipe.phases().stream()
                .filter(phase -> !phase.hasOwnTask())
                .map(phase -> recipe.of(phase).rewards())
                // Among verifiers alone, each row without an answer has been checked to be another's.
                .filter(rewards -> !hasColumn || TrlReward.isIn(rewards))
                .flatMap(rewards -> OwnRowsOnly.wrap(rewards).entrySet().stream())
                .filter(reward -> reward.getValue() instanceof OwnRowsOnly own
                        && own.reward().neededColumns(Set.of()).contains(RowTask.ANSWER))
                .map(reward -> "the reward %s is skipped %s".formatted(reward.getKey(), where))
                .distinct()
                .toList();
    }
}
