package org.waggle.common.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logs in a store that cannot append. */
class FilePartsTest {
    private static final int STEPS = 104;

    private final Storage storage = new Storage(ObjectStore.settings());
    private final Path file = ObjectStore.file("metrics.jsonl");
    private final ObjectStore store = (ObjectStore) storage.fileSystem(file);

    @Test
    @Tag("slow")
    void aLongLogCostsAFewDozenTimesItsLengthInAFewFiles() {
        JsonLinesLog log = JsonLinesLog.create(storage, file);
        long length = 0;
        for (String line : lines(4_000)) {
            log.append(line);
            length += line.length() + 1;
            assertThat(storage.length(file)).isGreaterThanOrEqualTo(length * 15 / 16);
            assertThat(store.size()).isLessThanOrEqualTo(4);
        }

        assertThat(JsonLinesLog.lines(storage, file)).isEqualTo(lines(4_000));
        // Rewriting the file for each line would cost 2,000 times its length.
        assertThat(store.writtenBytes()).isLessThan(40 * length);
    }

    @Test
    void aClosedLogIsOneFile() {
        JsonLinesLog log = abandoned();

        log.close();

        assertThat(store.size()).isOne();
        assertThat(new String(storage.read(file), UTF_8).lines()).containsExactlyElementsOf(lines(STEPS));
    }

    @Test
    void aKillAtAnyMomentLeavesEveryFinishedLine() {
        JsonLinesLog log = JsonLinesLog.create(storage, file);
        for (int step = 1; step <= 400; step++) {
            List<List<String>> seen = statesDuring(appending(log, step));

            assertThat(seen)
                    .isSubsetOf(List.of(lines(step - 1), lines(step)))
                    .last()
                    .isEqualTo(lines(step));
        }
    }

    @Test
    void resumingAtAnyStepDropsTheLaterLinesAtOnce() {
        for (int step = 90; step <= STEPS; step++) {
            abandoned();
            int finished = step;

            List<List<String>> seen = statesDuring(() -> JsonLinesLog.resume(storage, file, finished));

            assertThat(seen)
                    .isSubsetOf(List.of(lines(STEPS), lines(step)))
                    .last()
                    .isEqualTo(lines(step));
            assertThat(store.size()).isOne();
        }
    }

    @Test
    void aReaderThatAMergeOvertakesMissesNoLine() {
        JsonLinesLog log = abandoned();
        store.beforeOpening(path -> {
            if (!path.equals(file)) {
                store.beforeOpening(any -> {});
                log.close();
            }
        });

        assertThat(JsonLinesLog.lines(storage, file)).isEqualTo(lines(STEPS));
        assertThat(store.size()).isOne();
    }

    @Test
    void theNextLineRepairsWhatAReplacedDriverHasOverwritten() {
        JsonLinesLog replaced = abandoned();
        JsonLinesLog current = JsonLinesLog.resume(storage, file, 90);
        current.append(line(91));
        replaced.append("{\"step\":105,\"late\":true}");
        replaced.close();

        current.append(line(92));

        assertThat(JsonLinesLog.lines(storage, file)).isEqualTo(lines(92));
    }

    @Test
    void aReplacedDriverThatClosesItsLogLeavesTheSuccessorsLines() {
        JsonLinesLog replaced = abandoned();
        try (JsonLinesLog current = JsonLinesLog.resume(storage, file, 90)) {
            current.append(line(91));
        }

        replaced.close();

        assertThat(JsonLinesLog.lines(storage, file)).isEqualTo(lines(91));
    }

    @Test
    void aFileForOtherProgramsIsWholeAfterEachFlush() {
        try (GrowingFile events = new GrowingFile(storage, file, new byte[100])) {
            events.write(1);
            events.flush();

            assertThat(storage.read(file)).hasSize(101).endsWith(1);
        }
    }

    private static Runnable appending(JsonLinesLog log, int step) {
        return () -> log.append(line(step));
    }

    /** Returns what a reader would find if the writer were killed after each of its changes to the store. */
    private List<List<String>> statesDuring(Runnable work) {
        List<List<String>> states = new ArrayList<>();
        store.afterChange(() -> states.add(
                new String(GrowingFile.read(storage, file), UTF_8).lines().toList()));
        work.run();
        store.afterChange(() -> {});
        return states;
    }

    /** Returns an open log whose last lines are not in the file itself. */
    private JsonLinesLog abandoned() {
        JsonLinesLog log = JsonLinesLog.create(storage, file);
        lines(STEPS).forEach(log::append);
        assertThat(store.size()).isGreaterThan(1);
        return log;
    }

    private static List<String> lines(int steps) {
        return IntStream.rangeClosed(1, steps).mapToObj(FilePartsTest::line).toList();
    }

    private static String line(int step) {
        return "{\"step\":" + step + "}";
    }
}
