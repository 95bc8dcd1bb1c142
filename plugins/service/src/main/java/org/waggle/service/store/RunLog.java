package org.waggle.service.store;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.GrowingFile;
import org.waggle.common.storage.Storage;

/**
 * A run's {@code console.log}, in which each line has its time. Lines that a full disk refuses follow with the next.
 */
public final class RunLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunLog.class);

    private final Storage storage;
    private final Path folder;
    private final StringBuilder unwritten = new StringBuilder();
    private @Nullable GrowingFile file;

    /** Continues the log of the run in a folder. */
    public RunLog(Storage storage, Path folder) {
        this.storage = storage;
        this.folder = folder;
    }

    /** Returns the whole lines of a run's log; none if it has no log. */
    public static String read(Storage storage, Path folder) {
        return GrowingFile.wholeLines(storage, new RunFolder(folder).log());
    }

    /** Adds lines. It never fails. */
    public synchronized void append(String lines) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        lines.lines()
                .forEach(line -> unwritten.append(now).append("  ").append(line).append('\n'));
        if (unwritten.isEmpty()) {
            return;
        }
        try {
            if (file == null) {
                file = GrowingFile.inParts(
                        storage,
                        new RunFolder(folder).log(),
                        read(storage, folder).getBytes(StandardCharsets.UTF_8));
            }
            byte[] bytes = unwritten.toString().getBytes(StandardCharsets.UTF_8);
            file.write(bytes, 0, bytes.length);
            file.flush();
            unwritten.setLength(0);
        } catch (RunException e) {
            LOG.debug("Cannot write a run's log yet", e);
            close();
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (RunException e) {
            LOG.warn("The log of {} may lack lines: {}", Storage.shown(folder), e.getMessage());
        }
        file = null;
    }
}
