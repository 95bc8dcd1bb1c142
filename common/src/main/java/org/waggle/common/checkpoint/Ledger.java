package org.waggle.common.checkpoint;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;

/**
 * Records which optimizer update consumed which group, to prove that none was lost or trained on twice. Each checkpoint
 * has one file, such as {@code step-000040.jsonl}, with the entries since the previous checkpoint. It is written before
 * the manifest and never modified.
 */
public final class Ledger {
    private static final Pattern NAME = Pattern.compile("step-(\\d{6,9})\\.jsonl");

    private final Storage storage;
    private final Path folder;

    // A run may take thousands of steps, of hundreds of groups each, to its next checkpoint.
    private CompressedText pending = new CompressedText();

    /**
     * The ledger in a folder, which need not exist.
     *
     * @param folder the run's folder {@code ledger}
     */
    public Ledger(Storage storage, Path folder) {
        this.storage = storage;
        this.folder = folder;
    }

    /** Buffers an entry until the next {@link #write}. */
    public void add(LedgerEntry entry) {
        pending.append(Json.line(entry) + "\n");
    }

    /**
     * Writes the buffered entries, or an empty file if there are none.
     *
     * @param step step of the checkpoint that is about to be committed
     */
    public void write(int step) {
        storage.makeFolder(folder);
        storage.replaceBy(new Path(folder, "step-%06d.jsonl".formatted(step)), target -> {
            try (FSDataOutputStream out = storage.create(target)) {
                pending.writeTo(out);
                out.hsync();
            }
        });
        pending = new CompressedText();
    }

    /** Deletes the ledger files after a step, and discards buffered entries. */
    public void deleteAfter(int step) {
        pending = new CompressedText();
        storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(path -> step(path) > step)
                .forEach(storage::delete);
    }

    /**
     * Returns all written entries, oldest first.
     *
     * @throws RunException if a file is corrupt
     */
    public List<LedgerEntry> entries() {
        return byCheckpoint().values().stream().flatMap(List::stream).toList();
    }

    /**
     * Returns all written entries, by checkpoint step.
     *
     * @throws RunException if a file is corrupt
     */
    public SortedMap<Integer, List<LedgerEntry>> byCheckpoint() {
        SortedMap<Integer, List<LedgerEntry>> entries = new TreeMap<>();
        storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(path -> step(path) >= 0)
                .forEach(path -> entries.put(step(path), read(path)));
        return entries;
    }

    private List<LedgerEntry> read(Path path) {
        return JsonLinesLog.lines(storage, path).stream()
                .map(line -> entry(path, line))
                .toList();
    }

    private static LedgerEntry entry(Path path, String line) {
        try {
            return Json.as(Json.parse(line), LedgerEntry.class);
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: invalid ledger entry: %s", path, line);
        }
    }

    /** Returns the step in a ledger file's name, or -1 for other files. */
    private static int step(Path path) {
        Matcher name = NAME.matcher(path.getName());
        return name.matches() ? Integer.parseInt(name.group(1)) : -1;
    }
}
