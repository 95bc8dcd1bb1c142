package org.waggle.driver.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;

class RunCatalogTest {
    private final Storage storage = new Storage(new Configuration());

    @TempDir
    private File root;

    private RunFolder run(String name, int steps) {
        RunFolder run = new RunFolder(storage.qualified(root + "/" + name));
        write(run.recipe(), "{models: {policy: {path: a/b}}, phases: [{name: sft, steps: 3}]}");
        write(
                run.metrics(),
                IntStream.rangeClosed(1, steps)
                        .mapToObj(step -> new MetricsLine(
                                                step,
                                                "sft",
                                                "policy",
                                                step,
                                                step < 3 ? Map.of("eval/loss", 1.0 / step) : Map.of(),
                                                List.of())
                                        .toJson()
                                + "\n")
                        .collect(Collectors.joining("", "", "{\"step\": ")));
        write(run.report(), "");
        return run;
    }

    private void write(Path file, String text) {
        storage.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private List<String> listed(RunColumn... columns) {
        return new RunCatalog(storage, storage.qualified(root.getPath()))
                .runs().stream()
                        .map(run ->
                                Stream.of(columns).map(column -> column.of(run)).collect(Collectors.joining("|")))
                        .toList();
    }

    @Test
    void runsOfEarlierReleasesHaveTheStateThatTheirStepsShow() {
        run("whole", 3);
        run("series/runs/000001", 1);

        assertThat(listed(RunColumn.STATE, RunColumn.MODEL, RunColumn.PROGRESS, RunColumn.SCORE))
                .containsExactlyInAnyOrder("finished|a/b|3/3|loss 0.500", "stopped|a/b|1/3|loss 1.000");
    }

    @Test
    void aRunIsRunningOnlyWhileItsDriverHoldsTheLease() {
        RunFolder run = run("killed", 1);
        Lease lease = Lease.acquire(storage, run.lease());
        try (lease) {
            LatestAttempt.record(storage, run, RunState.RUNNING, 3, "");
            assertThat(listed(RunColumn.STATE)).containsExactly("running");
        }
        assertThat(listed(RunColumn.STATE)).containsExactly("stopped");
    }

    @Test
    void aRunThatAnotherDriverHasFinishedNoLongerHasItsServersState() {
        RunFolder run = run("moved", 3);
        new Submission(RunState.FAILED, 1, 1, "", List.of(), List.of(), List.of(), new Labels("ada", List.of(), 0), 2)
                .write(storage, run.root());
        LatestAttempt.record(storage, run, RunState.FINISHED, 3, "");

        assertThat(listed(RunColumn.RUN, RunColumn.STATE, RunColumn.OWNER)).containsExactly("moved@2|finished|ada");
    }

    @Test
    void aDamagedRunDoesNotHideTheOthers() {
        write(run("damaged", 1).metrics(), "no JSON\n");
        run("whole", 3);

        assertThat(listed(RunColumn.STATE)).containsExactly("unreadable", "finished");
    }
}
