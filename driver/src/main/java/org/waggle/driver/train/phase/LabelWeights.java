package org.waggle.driver.train.phase;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;

/** Adapts the loss of a phase on single completions to how often each label occurs. */
public final class LabelWeights {
    private LabelWeights() {}

    /** Returns a phase with the objective that suits its opened task. Pairs have as many of each label. */
    public static PhaseRecipe applied(JavaSparkContext spark, PhaseRecipe phase, Task task) {
        if (!(Datasets.forPhase(task, phase) instanceof SnapshotTask rows)) {
            return phase;
        }
        return (PhaseRecipe) Components.replace(
                phase, UnpairedObjective.class, objective -> objective.forLabels(() -> desirableShare(spark, rows)));
    }

    private static double desirableShare(JavaSparkContext spark, SnapshotTask rows) {
        List<Integer> files =
                IntStream.range(0, rows.files(Split.TRAIN)).boxed().toList();
        long desirable = spark.parallelize(files, files.size())
                .flatMap(file -> rows.problems(Split.TRAIN, file).iterator())
                .filter(problem -> !Labels.isNegative(problem.extra().getOrDefault(RowTask.LABEL, "")))
                .count();
        return (double) desirable / rows.size(Split.TRAIN);
    }
}
