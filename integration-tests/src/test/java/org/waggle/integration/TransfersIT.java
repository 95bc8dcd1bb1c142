package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.driver.observe.metrics.TransferShare;
import org.waggle.driver.spark.lend.Lending;
import org.waggle.integration.component.Faults;
import org.waggle.integration.component.TaskSaboteur;
import org.waggle.integration.component.TaskSaboteur.Harm;

/** However gradients and weights travel between executors, a run ends with the weights of one process. */
@Tag("faults")
class TransfersIT {
    private static final String TWO_EXECUTORS = "local-cluster[2,1,1024]";
    private static final String ROLLBACK = "restoring the checkpoint after step ";

    @TempDir
    private static Path folder;

    private static DisturbedRuns runs;

    @BeforeAll
    static void trainInOneProcess() throws IOException {
        runs = DisturbedRuns.in(folder);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyTaskCanBeRetriedWhileBuffersAreReused(int replicas) throws IOException {
        Path log = folder.resolve("failed-" + replicas + ".txt");
        List<String> options = new ArrayList<>(TaskSaboteur.options(Harm.FAIL_FIRST_ATTEMPT, log));
        options.add("--set=engine.state-replicas=" + replicas);

        assertThat(train("retried-" + replicas, TWO_EXECUTORS, options)).doesNotContain(ROLLBACK);

        assertThat(Files.readAllLines(log)).contains("step 7 · score", "step 7 · gradient", "step 7 · update");
    }

    @Test
    void lostLoansAreReplacedWithoutARollback() throws IOException {
        Path log = folder.resolve("dropped.txt");

        assertThat(train("dropped", TWO_EXECUTORS, TaskSaboteur.options(Harm.DROP_LOANS, log)))
                .doesNotContain(ROLLBACK);

        assertThat(Files.readAllLines(log)).contains("step 7 · gradient", "step 7 · update");
    }

    @Test
    void withoutLendingEverythingIsSerializedAndTheReportGivesItsShareOfAStep() throws IOException {
        Path log = folder.resolve("never.txt");
        List<String> options = new ArrayList<>(TaskSaboteur.options(Harm.DROP_LOANS, log));
        options.add("--conf=" + Lending.SETTING + "=false");

        train("serialized", TWO_EXECUTORS, options);

        assertThat(log).doesNotExist();
        RunFiles run = runs.run("serialized");
        assertThat(run.metrics())
                .allSatisfy(line -> assertThat(line.number(TransferShare.METRIC).orElseThrow())
                        .isStrictlyBetween(0.0, 1.0));
        assertThat(run.root().resolve("report.html"))
                .content()
                .contains(TransferShare.of(run.metrics()).orElseThrow().text());
    }

    /** With a core for each of the three lanes it passes gradients by reference, and otherwise it lends them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLoneExecutorRetriesLanesAndReturnsToACheckpointIfItIsLost(int cores) throws IOException {
        Path faults = folder.resolve("faults-" + cores);
        Faults.plant(faults, "gradient-2", Faults.Kind.THROW);
        Faults.plant(faults, "gradient-6", Faults.Kind.HALT);
        List<String> options = ChildJvms.ofExecutors("-D%s=%s".formatted(Faults.FOLDER, faults));

        String out = train("alone-" + cores, "local-cluster[1,%d,1024]".formatted(cores), options);

        assertThat(faults).isEmptyDirectory();
        assertThat(out).containsOnlyOnce("resuming after step").contains(ROLLBACK + "4");
    }

    /** Spark would wait an hour for an executor that it has not excluded. */
    @Test
    @Timeout(600)
    void aLoneExecutorsRunRollsBackAtOnceIfSparkExcludesExecutorsWithFailedTasks() throws IOException {
        Path faults = folder.resolve("faults-excluding");
        Faults.plant(faults, "gradient-6", Faults.Kind.HALT);
        List<String> options = new ArrayList<>(ChildJvms.ofExecutors("-D%s=%s".formatted(Faults.FOLDER, faults)));
        options.add("--conf=spark.excludeOnFailure.enabled=true");
        options.add("--conf=spark.scheduler.excludeOnFailure.unschedulableTaskSetTimeout=1h");

        assertThat(train("excluding", "local-cluster[1,2,1024]", options)).contains(ROLLBACK + "4");
    }

    private static String train(String name, String master, List<String> options) throws IOException {
        List<String> all = new ArrayList<>(options);
        all.add("--conf=spark.executor.memory=1g");
        return runs.unharmed(name, Waggle.spark(master, runs.command(name, all)))
                .out();
    }
}
