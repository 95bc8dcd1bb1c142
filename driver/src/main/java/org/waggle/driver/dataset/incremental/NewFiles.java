package org.waggle.driver.dataset.incremental;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.ShortList;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.NewDataRecipe.Modified;
import org.waggle.common.recipe.NewDataRecipe.Partition;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/**
 * Finds the files that earlier runs have not consumed.
 *
 * @param rule defines which files are new
 */
record NewFiles(NewDataRecipe rule, Instant now) {
    /** The new files, the watermark that marks them as consumed, and the data that were passed over. */
    record Taken(List<FileStatus> files, Watermark watermark, Skipped skipped, List<Warning> warnings) {}

    /**
     * Returns the files added since the watermark.
     *
     * @throws RunException if the watermark was written under another rule, or a file is outside any partition folder
     */
    Taken since(Optional<Watermark> watermark, List<FileStatus> all) {
        watermark.ifPresent(before -> before.requireBy(by()));
        return rule instanceof Modified modified
                ? modified(modified, watermark, all)
                : partition((Partition) rule, watermark, all);
    }

    private String by() {
        return rule instanceof Partition partition ? "partition " + partition.name() : "modified";
    }

    private Taken modified(Modified rule, Optional<Watermark> watermark, List<FileStatus> all) {
        long settled = now.minus(Duration.ofMinutes(rule.settleMinutes())).toEpochMilli();
        Predicate<FileStatus> isNew =
                file -> watermark.map(it -> isNew(file, it)).orElse(true);
        Predicate<FileStatus> isSettled = file -> file.getModificationTime() <= settled;
        List<FileStatus> files = all.stream().filter(isSettled.and(isNew)).toList();
        return new Taken(
                files,
                files.isEmpty()
                        ? kept(watermark, String.valueOf(Long.MIN_VALUE))
                        : latest(all.stream()
                                .filter(isSettled.or(isNew.negate()))
                                .toList()),
                Skipped.NONE,
                misdated(all));
    }

    private List<Warning> misdated(List<FileStatus> all) {
        long limit = now.plus(DataIncrement.CLOCK_TOLERANCE).toEpochMilli();
        List<String> names = all.stream()
                .filter(file -> file.getModificationTime() > limit)
                .map(file -> Storage.shown(file.getPath()))
                .toList();
        return names.isEmpty()
                ? List.of()
                : List.of(WarningKind.FUTURE_DATED_DATA.of(
                        "Skipped files whose modification time is more than a day in the future: %s (correct it, as with touch)"
                                .formatted(ShortList.of(names, 1))));
    }

    /** Returns a warning if a table's new files may repeat the rows of consumed files that it no longer has. */
    Optional<Warning> repeats(Watermark watermark, List<FileStatus> current) {
        return rule instanceof Modified
                        && !sorted(current.stream().map(NewFiles::fingerprint)).containsAll(watermark.consumed())
                ? Optional.of(
                        WarningKind.REWRITTEN_TABLE_FILES.of(
                                "The table has removed files that a run had read, so its new files may repeat their rows (set"
                                        + " scheduled.new-data to a column that records when a row was added, in a new series)"))
                : Optional.empty();
    }

    private static boolean isNew(FileStatus file, Watermark watermark) {
        long until = Long.parseLong(watermark.value());
        return file.getModificationTime() > until
                || (file.getModificationTime() == until && !watermark.files().contains(name(file)))
                || watermark.lacks(fingerprint(file));
    }

    /** Identifies a file. The folder and the milliseconds are left out, as moving a dataset may change them. */
    private static String fingerprint(FileStatus file) {
        return Watermark.fingerprint(
                file.getPath().getName() + "/" + file.getLen() + "/" + file.getModificationTime() / 1000);
    }

    private Watermark latest(List<FileStatus> consumed) {
        long time = consumed.stream()
                .mapToLong(FileStatus::getModificationTime)
                .max()
                .orElseThrow();
        return new Watermark(
                by(),
                String.valueOf(time),
                sorted(consumed.stream()
                        .filter(file -> file.getModificationTime() == time)
                        .map(NewFiles::name)),
                sorted(consumed.stream().map(NewFiles::fingerprint)));
    }

    private static TreeSet<String> sorted(Stream<String> values) {
        return values.collect(Collectors.toCollection(TreeSet::new));
    }

    private Taken partition(Partition rule, Optional<Watermark> watermark, List<FileStatus> all) {
        NavigableMap<String, List<FileStatus>> partitions =
                new TreeMap<>(all.stream().collect(Collectors.groupingBy(file -> value(rule.name(), file))));
        Watermark before = kept(watermark, "");
        List<FileStatus> files = new ArrayList<>();
        NavigableSet<String> consumed = new TreeSet<>();
        List<String> rewritten = new ArrayList<>();
        String last = "";
        for (Map.Entry<String, List<FileStatus>> entry : partitions.entrySet()) {
            PartitionFiles partition = new PartitionFiles(rule.name(), entry.getKey(), entry.getValue());
            if (partition.isNew(before)
                    && rule.leaveNewest()
                    && partition.value().equals(partitions.lastKey())) {
                continue;
            }
            if (partition.isRewritten(before)) {
                rewritten.add(rule.name() + "=" + partition.value());
            } else {
                files.addAll(partition.added(before));
            }
            consumed.addAll(partition.keys());
            last = partition.value();
        }
        files.sort(Comparator.comparing(NewFiles::name));
        Watermark after = files.isEmpty() ? before : new Watermark(by(), last, new TreeSet<>(), consumed);
        return new Taken(
                files,
                after,
                new Skipped(0, 0, 0, rewritten),
                rewritten.isEmpty() ? List.of() : List.of(skipped(rewritten)));
    }

    private static Warning skipped(List<String> rewritten) {
        return WarningKind.REWRITTEN_PARTITIONS.of(
                ("Skipped partitions that were rewritten after a run read them: %s (to train on their new rows, add"
                                + " them as further files or as a new partition)")
                        .formatted(ShortList.of(rewritten, 1)));
    }

    private Watermark kept(Optional<Watermark> watermark, String prefix) {
        return watermark.orElseGet(() -> new Watermark(by(), prefix, new TreeSet<>()));
    }

    private static String value(String name, FileStatus file) {
        for (Path part = file.getPath().getParent(); part != null; part = part.getParent()) {
            if (part.getName().startsWith(name + "=")) {
                return part.getName().substring(name.length() + 1);
            }
        }
        throw RunException.input(
                "Cannot use %s: it is not in a partition folder %s=… (see scheduled.new-data)",
                Storage.shown(file.getPath()), name);
    }

    private static String name(FileStatus file) {
        return file.getPath().toString();
    }
}
