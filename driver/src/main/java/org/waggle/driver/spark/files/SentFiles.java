package org.waggle.driver.spark.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaSparkContext;
import org.slf4j.LoggerFactory;
import org.waggle.common.storage.ReceivedFiles;
import org.waggle.driver.spark.EveryExecutor;

/** The files that Waggle has sent to a context's executors. Unused ones are deleted when they exceed a limit. */
public final class SentFiles {
    private static final int MAX_UNUSED_FILES = 16;
    private static final long MAX_UNUSED_BYTES = 256L << 20;
    private static final Map<SparkContext, Map<String, Entry>> ENTRIES = new WeakHashMap<>();

    private SentFiles() {}

    /** Executors read a key's latest version, so its versions stay or go together. */
    private record Entry(List<SentFile> versions, List<BooleanSupplier> users) {}

    /**
     * Sends a key's file, and keeps it for as long as {@code isInUse} holds.
     *
     * @param writer writes the file, unless it is up to date. A file that was deleted from executors is left empty, so
     *     that its name is not given to other content
     */
    public static synchronized void send(
            JavaSparkContext spark, String key, BooleanSupplier isInUse, Supplier<Optional<SentFile>> writer) {
        Map<String, Entry> entries = ENTRIES.computeIfAbsent(spark.sc(), any -> new HashMap<>());
        makeRoom(spark, entries.values());
        Entry entry = entries.computeIfAbsent(key, any -> new Entry(new ArrayList<>(), new ArrayList<>()));
        entry.users().add(isInUse);
        writer.get().ifPresent(sent -> {
            entry.versions().add(sent);
            sent.add(spark.sc());
        });
    }

    private static void makeRoom(JavaSparkContext spark, Collection<Entry> entries) {
        entries.forEach(entry -> entry.users().removeIf(user -> !user.getAsBoolean()));
        List<SentFile> unused = entries.stream()
                .filter(entry -> entry.users().isEmpty())
                .flatMap(entry -> entry.versions().stream())
                .toList();
        boolean isFull = unused.size() > MAX_UNUSED_FILES
                || unused.stream().mapToLong(sent -> sent.file().length()).sum() > MAX_UNUSED_BYTES;
        // A running job makes each new executor fetch all the files that were listed at its start.
        if (isFull && spark.sc().dagScheduler().activeJobs().isEmpty()) {
            entries.removeIf(entry -> entry.users().isEmpty());
            delete(spark, unused);
        }
    }

    private static void delete(JavaSparkContext spark, List<SentFile> unused) {
        unused.forEach(sent -> sent.unlist(spark.sc()));
        Set<String> listed = SentFile.listed(spark.sc());
        try {
            if (!spark.isLocal()) {
                EveryExecutor.runOnEach(spark, () -> {
                    forEach(unused, sent -> sent.deleteCopies(ReceivedFiles.ofProcess(), listed));
                    return true;
                });
            }
        } finally {
            ReceivedFiles own = new ReceivedFiles(Path.of(SparkFiles.getRootDirectory()));
            forEach(unused, sent -> {
                Files.write(sent.file().toPath(), new byte[0]);
                sent.deleteCopies(own, listed);
            });
        }
    }

    private interface Deletion {
        void apply(SentFile sent) throws IOException;
    }

    /** A run must not fail because of the files of earlier ones. */
    private static void forEach(List<SentFile> files, Deletion deletion) {
        for (SentFile sent : files) {
            try {
                deletion.apply(sent);
            } catch (IOException e) {
                LoggerFactory.getLogger(SentFiles.class)
                        .warn("Cannot delete the copies of {}: {}", sent.file(), e.toString());
            }
        }
    }
}
