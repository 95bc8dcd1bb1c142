package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.train.plan.TrainingPlan;
import org.waggle.driver.train.store.OutputTable;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.driver.train.store.RolloutWriter;
import org.waggle.driver.train.store.RunImages;
import org.waggle.driver.train.store.ScoredRollout;

/**
 * Writes a step's samples, one file per task that has any. A retried task rewrites the same file.
 *
 * @param header the column values shared by all rows
 * @param plan which updates consume which sample
 * @param updates updates made before the step
 * @param hadoop Hadoop's settings
 * @param root folder of the table
 */
public record SampleWriter(Header header, TrainingPlan plan, long updates, SerializableStorage hadoop, String root)
        implements Serializable {
    /** The column values shared by all rows of a step. */
    record Header(String run, String phase, long seed, int step) implements Serializable {}

    /** A group with its advantages, [completions][tokens]. */
    record Advantaged(ScoredGroup group, float[][] advantages) {}

    void write(int part, List<Advantaged> groups) {
        RolloutTable table = new RolloutTable(hadoop.open(), new Path(root));
        groups.forEach(
                scored -> RunImages.of(table).store(scored.group().group().problem()));
        RolloutWriter.write(
                table.storage(),
                table.part(header.step(), part),
                groups.stream().map(this::row).iterator());
        new OutputTable(table)
                .write(
                        header.step(),
                        part,
                        groups.stream().map(scored -> scored.group().group()).toList());
    }

    private ScoredRollout row(Advantaged scored) {
        ScoredGroup group = scored.group();
        int[][] consumed = group.group().completions().stream()
                .map(completion -> numbers(group, completion))
                .toArray(int[][]::new);
        return new ScoredRollout(header.run(), header.phase(), header.seed(), group, scored.advantages(), consumed);
    }

    private int[] numbers(ScoredGroup group, Completion completion) {
        return plan.updatesOf(group.group().id(), completion.sample()).stream()
                .mapToInt(update -> Math.toIntExact(updates + plan.ordinal(update)))
                .toArray();
    }
}
