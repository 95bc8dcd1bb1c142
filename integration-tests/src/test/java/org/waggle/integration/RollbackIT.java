package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.integration.component.Faults;

/** Frequent losses of state. Its blocks are dropped in local mode, since every killed executor would cost a JVM. */
@Tag("faults")
@ExtendWith(SharedSpark.class)
class RollbackIT {
    private static final String RESTORING = ".*restoring the checkpoint after step (\\d+)";
    private static final Pattern RESTORED = Pattern.compile("(?m)^warning: " + RESTORING);
    private static final Pattern SUMMARIZED = Pattern.compile("\\[lost-state] " + RESTORING);

    @TempDir
    private Path folder;

    /** All four losses fall between the same two regular checkpoints, one more than a checkpoint allows. */
    @Test
    void aRunFinishesIfItCompletesAStepBetweenLosses() throws IOException {
        DisturbedRuns runs = DisturbedRuns.withOneEpoch(folder);
        for (int step = 4; step <= DisturbedRuns.LAST; step++) {
            Faults.plant(folder, "gradient-" + step, Faults.Kind.DROP_STATE);
        }

        Waggle.Outcome outcome = runs.unharmed("run", train(runs.recipe()));

        assertThat(steps(RESTORED, outcome)).containsExactly(3, 4, 5, 6);
        assertThat(steps(SUMMARIZED, outcome)).containsExactly(3, 4, 5, 6);
        assertThat(runs.run("run").checkpoints()).containsExactly(3, 7);
    }

    @Test
    void aStepThatAlwaysLosesTheStateEndsTheRunWithCode6() throws IOException {
        Faults.plant(folder, "gradient-2", Faults.Kind.ALWAYS_DROP_STATE);

        Waggle.Outcome outcome = train(Waggle.tiny(folder));

        assertThat(outcome.code()).isEqualTo(6);
        assertThat(outcome.err()).contains("Lost state: Spark aborted the job");
        assertThat(steps(RESTORED, outcome)).containsExactly(0, 1, 1, 1);
    }

    @Test
    void executorsThatKeepRunningOutOfMemoryEndTheRunWithCode4AndTheSettingToRaise() throws IOException {
        Faults.plant(folder, "gradient-2", Faults.Kind.ALWAYS_LACK_HEAP);

        Waggle.Outcome outcome = train(Waggle.tiny(folder));

        assertThat(outcome.code()).isEqualTo(4);
        assertThat(outcome.out()).contains("(an executor ran out of heap memory; raise spark.executor.memory");
        assertThat(outcome.err())
                .contains("Cannot continue: an executor ran out of heap memory (raise spark.executor.memory");
    }

    private Waggle.Outcome train(String recipe) {
        String run = folder.resolve("run").toString();
        return Waggle.faulty(folder, SharedSpark.MASTER, "train", recipe, "--run", run, "--set=checkpoints.every=50");
    }

    private static List<Integer> steps(Pattern warning, Waggle.Outcome outcome) {
        return warning.matcher(outcome.out())
                .results()
                .map(found -> Integer.parseInt(found.group(1)))
                .toList();
    }
}
