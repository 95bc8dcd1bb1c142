package org.waggle.service.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.Labels;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.Submission;
import org.waggle.service.store.RunRecords;

class InterruptedRunsTest {
    private final Storage storage = new Storage(new Configuration());
    private final InterruptedRuns runs = new InterruptedRuns(storage, new RunRecords());

    @TempDir
    private File root;

    private Path run(RunState state, long submitted, String... needs) {
        Path folder = storage.qualified(root + "/run-" + submitted);
        new Submission(state, submitted, submitted, "", List.of(needs), List.of(), List.of(), Labels.NONE, 1)
                .write(storage, folder);
        if (state != RunState.PREPARING) {
            storage.replace(new RunFolder(folder).recipe(), "name: run".getBytes(StandardCharsets.UTF_8));
        }
        return folder;
    }

    @Test
    void onlyRunsThatCanGoOnAloneAreResumedInTheOrderOfSubmission() {
        List<Path> all = List.of(
                run(RunState.QUEUED, 2),
                run(RunState.RUNNING, 1),
                run(RunState.CANCELLED, 3),
                run(RunState.PREPARING, 4),
                run(RunState.RUNNING, 5, "its script"));

        assertThat(runs.resumable(all).keySet()).containsExactly(all.get(1), all.get(0));
        assertThat(all.stream()
                        .map(folder -> Submission.read(storage, folder).state().toString()))
                .containsExactly("queued", "queued", "cancelled", "failed", "stopped");
    }

    @Test
    void aRunThatRelease020QueuedIsResumed() {
        Path folder = run(RunState.QUEUED, 1);
        String stored = """
                {"state": "queued", "submitted": 5, "message": "", "needs": [], "overrides": ["@steps=3"], "restarts": []}""";
        storage.replace(new Path(folder, Submission.FILE), stored.getBytes(StandardCharsets.UTF_8));

        assertThat(runs.resumable(List.of(folder)).values())
                .singleElement()
                .extracting(Submission::submitted, Submission::overrides, Submission::labels)
                .containsExactly(5L, List.of("@steps=3"), Labels.NONE);
    }

    private Path unpreparedWith(String files, long submitted) {
        Path folder = run(RunState.PREPARING, submitted);
        for (String name : (files + " console.log .waggle-order/order.json").split(" ", -1)) {
            storage.makeFolder(new Path(folder, name).getParent());
            storage.replace(new Path(folder, name), new byte[1]);
        }
        return folder;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data/train-00000.parquet data/held-out-00000.parquet",
                "data/manifest.json data/train-00000.parquet data/sets/math/held-out-00000.parquet reward-code/a.py",
                "data-phases/sft/train-00000.parquet",
                "data-tables/shop/part-0.parquet"
            })
    void anOrderThatAnEarlierReleaseLeftHalfPreparedStartsAgain(String files) {
        Path folder = unpreparedWith(files, 1);

        assertThat(runs.resumable(List.of(folder))).containsOnlyKeys(folder);
        RunFolder.create(storage, folder);

        assertThat(storage.list(folder))
                .noneMatch(entry -> files.startsWith(entry.getPath().getName() + "/"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"data/train-00000-of-00001.parquet", "data/manifest.json", "data-raw.csv", "reward-code/a.py"})
    void aRestartDoesNotClaimAUsersFiles(String file) {
        assertKeeps(unpreparedWith(file, 1), file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/train-00000.parquet", "data-tables/shop/part-0.parquet"})
    void aRestartDoesNotClaimFilesThatAreOlderThanTheSubmission(String file) {
        assertKeeps(unpreparedWith(file, Long.MAX_VALUE), file);
    }

    private void assertKeeps(Path folder, String file) {
        runs.resumable(List.of(folder));

        assertThatThrownBy(() -> RunFolder.create(storage, folder)).hasMessageContaining("it is not empty");
        assertThat(storage.exists(new Path(folder, file))).isTrue();
    }

    @Test
    void aRunThatALaterReleaseQueuedIsLeftAsItIs() {
        Path folder = run(RunState.QUEUED, 1);
        byte[] stored = "{\"format\": 99, \"state\": \"queued\"}".getBytes(StandardCharsets.UTF_8);
        storage.replace(new Path(folder, Submission.FILE), stored);

        assertThat(runs.resumable(List.of(folder))).isEmpty();
        assertThat(storage.read(new Path(folder, Submission.FILE))).isEqualTo(stored);
        assertThatThrownBy(() -> Submission.read(storage, folder))
                .hasMessageContaining("a later release of Waggle wrote it, in format 99");
    }

    @Test
    void aDamagedRecordDoesNotHoldUpTheOthers() {
        List<Path> all = List.of(run(RunState.QUEUED, 1), run(RunState.QUEUED, 2));
        storage.replace(new Path(all.get(0), ".submission.json"), new byte[] {'{'});

        assertThat(runs.resumable(all)).containsOnlyKeys(all.get(1));
    }

    @Test
    void aRunThatKeepsEndingTheServerFailsButThoseBehindItDoNot() {
        List<Path> all = List.of(run(RunState.RUNNING, 1), run(RunState.QUEUED, 2));
        for (int restart = 0; restart < 2; restart++) {
            assertThat(runs.resumable(all)).hasSize(2);
            Submission.read(storage, all.get(0)).in(RunState.RUNNING, "").write(storage, all.get(0));
        }

        assertThat(runs.resumable(all)).containsOnlyKeys(all.get(1));
        assertThat(Submission.read(storage, all.get(0)).message()).contains("ended 3 times");
    }
}
