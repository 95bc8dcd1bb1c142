package org.waggle.driver.dataset.incremental;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.MD5Hash;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.NewDataRecipe.Modified;
import org.waggle.common.recipe.NewDataRecipe.Partition;
import org.waggle.common.storage.Storage;

/**
 * Finds the files that earlier runs have not consumed.
 *
 * @param rule defines which files are new
 */
record NewFiles(NewDataRecipe rule, Instant now) {
    /** The new files, and the watermark that marks them as consumed. */
    record Taken(List<FileStatus> files, Watermark watermark) {}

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
                                .toList()));
    }

    private static boolean isNew(FileStatus file, Watermark watermark) {
        long until = Long.parseLong(watermark.value());
        return file.getModificationTime() > until
                || (file.getModificationTime() == until && !watermark.files().contains(name(file)))
                || watermark.lacks(fingerprint(file));
    }

    /** Identifies a file. The folder and the milliseconds are left out, as moving a dataset may change them. */
    private static String fingerprint(FileStatus file) {
        String identity = file.getPath().getName() + "/" + file.getLen() + "/" + file.getModificationTime() / 1000;
        return Long.toHexString(
                MD5Hash.digest(identity.getBytes(StandardCharsets.UTF_8)).halfDigest());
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
        Map<FileStatus, String> values = new TreeMap<>(Comparator.comparing(NewFiles::name));
        all.forEach(file -> values.put(file, value(rule.name(), file)));
        String newest = values.values().stream().max(Comparator.naturalOrder()).orElse("");
        Watermark before = kept(watermark, "");
        Predicate<String> isNew = value -> value.compareTo(before.value()) > 0 || before.lacks(value);
        Predicate<String> isComplete = value -> !rule.leaveNewest() || !value.equals(newest);
        List<FileStatus> files = values.keySet().stream()
                .filter(file -> isComplete.and(isNew).test(at(values, file)))
                .toList();
        TreeSet<String> consumed = sorted(values.values().stream().filter(isComplete.or(isNew.negate())));
        Watermark after = files.isEmpty() ? before : new Watermark(by(), consumed.last(), new TreeSet<>(), consumed);
        return new Taken(files, after);
    }

    private static String at(Map<FileStatus, String> values, FileStatus file) {
        return values.getOrDefault(file, "");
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
