package org.waggle.driver.dataset.snapshot;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.executor.prompt.task.Epochs;
import org.waggle.executor.prompt.task.HeldOutSets;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.TaskWrapper;

/**
 * A task that reads problems from a dataset snapshot, on the driver or any executor.
 *
 * @param settings the recipe's task settings
 * @param folder the snapshot folder
 * @param parts the snapshot's files
 * @param absent the columns that are missing in some problems
 * @param sourceColumns the columns that rewards receive under their own names
 * @param version the format version of its manifest
 * @param id distinguishes this snapshot from an earlier one in the same folder, whose rows a JVM may have cached
 */
public record SnapshotTask(
        RowTask settings,
        SerializableStorage hadoop,
        String folder,
        List<Part> parts,
        Set<String> absent,
        SourceColumns sourceColumns,
        int version,
        UUID id)
        implements TaskWrapper, HeldOutSets {
    public SnapshotTask {
        absent = Set.copyOf(absent);
    }

    /** Opens the snapshot that is in the folder now. */
    public SnapshotTask(
            RowTask settings,
            SerializableStorage hadoop,
            String folder,
            List<Part> parts,
            Set<String> absent,
            SourceColumns sourceColumns) {
        this(settings, hadoop, folder, parts, absent, sourceColumns, SnapshotManifest.VERSION, UUID.randomUUID());
    }

    /** Opens the snapshot that has this manifest, which any release may have written. */
    public SnapshotTask(RowTask settings, SerializableStorage hadoop, String folder, SnapshotManifest manifest) {
        this(
                settings,
                hadoop,
                folder,
                manifest.parts(),
                manifest.absent().keySet(),
                manifest.sourceColumns(),
                manifest.version(),
                UUID.randomUUID());
    }

    /** Returns this task without the problems whose completion is labelled as bad. */
    public SnapshotTask withoutNegatives() {
        List<Part> rest = parts.stream()
                .filter(part -> !part.file().startsWith(BucketFiles.prefix(RowStatus.NEGATIVE)))
                .toList();
        return new SnapshotTask(settings, hadoop, folder, rest, absent, sourceColumns, version, id);
    }

    @Override
    public SortedMap<String, Task> heldOutSets() {
        SortedMap<String, Task> sets = new TreeMap<>();
        parts.stream()
                .filter(part -> SetSnapshots.setOf(part).isPresent())
                .collect(Collectors.groupingBy(part -> SetSnapshots.setOf(part).orElseThrow()))
                .forEach((name, own) -> sets.put(name, holdingOut(own)));
        return sets;
    }

    /** Returns this task with other held-out files of its folder. */
    SnapshotTask holdingOut(List<Part> heldOut) {
        List<Part> own =
                Stream.concat(of(Split.TRAIN).stream(), heldOut.stream()).toList();
        return new SnapshotTask(settings, hadoop, folder, own, absent, sourceColumns, version, id);
    }

    @Override
    public long size(Split split) {
        return of(split).stream().mapToLong(Part::rows).sum();
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        long left = split == Split.TRAIN ? trainingRow(seed, index) : index;
        for (Part part : of(split)) {
            if (left < part.rows()) {
                return SnapshotMigration.migrated(sourceColumns.completed(read(part, left)), version);
            }
            left -= part.rows();
        }
        throw new IllegalArgumentException("Invalid problem index: %d (must be < %d)".formatted(index, size(split)));
    }

    /** Lazily reads the problems of both splits in their stored order, which reads each file once. */
    public Stream<Problem> problems() {
        return problems(Stream.of(Split.values()).flatMap(split -> of(split).stream()));
    }

    /** Returns the number of files that hold a split. */
    public int files(Split split) {
        return of(split).size();
    }

    /** Lazily reads the problems of one of a split's {@link #files}, by its zero-based index. */
    public Stream<Problem> problems(Split split, int file) {
        return problems(Stream.of(of(split).get(file)));
    }

    private Stream<Problem> problems(Stream<Part> files) {
        return files.flatMap(part -> LongStream.range(0, part.rows()).mapToObj(row -> read(part, row)))
                .map(sourceColumns::completed);
    }

    private long trainingRow(Seed seed, long index) {
        long size = size(Split.TRAIN);
        return settings.preprocessing().shuffle()
                ? new Epochs(size, seed.at("dataset")).problemAt(index)
                : index % size;
    }

    private Problem read(Part part, long row) {
        return ProblemCache.SHARED.problem(id + "/" + part.file(), new Path(folder, part.file()), row, hadoop::open);
    }

    private List<Part> of(Split split) {
        return parts.stream().filter(part -> part.split() == split).toList();
    }

    @Override
    public Set<String> optionalColumns() {
        Set<String> columns = new TreeSet<>(settings.columns().keySet());
        columns.removeIf(role -> !RowTask.reachesRewards(role));
        settings.orderColumn().ifPresent(column -> columns.remove(RowTask.ORDER));
        // An empty answer is valid, and differs from a missing one.
        if (!absent.contains(RowTask.ANSWER)) {
            columns.remove(RowTask.ANSWER);
        }
        return columns;
    }

    @Override
    public Task task() {
        return settings;
    }
}
