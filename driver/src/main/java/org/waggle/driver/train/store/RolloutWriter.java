package org.waggle.driver.train.store;

import java.util.Iterator;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Chat;
import org.waggle.common.storage.Storage;

/** Writes one file of the rollouts table from within a task. */
public final class RolloutWriter {
    private RolloutWriter() {}

    /**
     * Writes groups to a file, which becomes visible only when complete. A retried task overwrites its own file.
     *
     * @param file a path from {@link RolloutTable#part}
     * @param groups in any order; iterated once. Without completions, no file is written
     */
    public static void write(Storage storage, Path file, Iterator<ScoredRollout> groups) {
        Iterable<ScoredRollout> once = () -> groups;
        Stream<Consumer<RowConsumer>> rows =
                StreamSupport.stream(once.spliterator(), false).flatMap(RolloutWriter::rows);
        ParquetRows.write(storage, file, RolloutTable.SCHEMA, rows.iterator());
    }

    private static Stream<Consumer<RowConsumer>> rows(ScoredRollout rollout) {
        Chat chat = RunImages.recorded(rollout.group().group().problem());
        return IntStream.range(0, rollout.group().group().size())
                .mapToObj(index -> new RolloutRow(rollout, chat, index)::write);
    }
}
