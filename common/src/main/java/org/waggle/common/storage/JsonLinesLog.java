package org.waggle.common.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * An append-only JSON Lines file. Each line is visible to {@link #lines} once {@link #append} returns; see
 * {@link GrowingFile}.
 */
public final class JsonLinesLog implements Closeable {
    private static final String STEP = "step";

    private final Storage storage;
    private final Path path;
    private GrowingFile file;

    private JsonLinesLog(Storage storage, Path path, List<String> lines) {
        this.storage = storage;
        this.path = path;
        this.file = open(storage, path, lines);
    }

    /** Creates an empty log, replacing any existing one. */
    public static JsonLinesLog create(Storage storage, Path path) {
        return new JsonLinesLog(storage, path, List.of());
    }

    /**
     * Reopens a log, truncated after a step. The file is rewritten, so a killed writer's open stream or partial line is
     * harmless.
     *
     * @param step the last step to keep; lines without a step are kept
     */
    public static JsonLinesLog resume(Storage storage, Path path, int step) {
        deleteAfter(storage, path, step);
        return new JsonLinesLog(storage, path, lines(storage, path));
    }

    /** Drops the lines of later steps and any partial line. Does nothing if the file is missing. */
    public static void deleteAfter(Storage storage, Path path, int step) {
        if (storage.exists(path)) {
            StringBuilder kept = new StringBuilder();
            lines(storage, path).stream()
                    .filter(line -> step(line) <= step)
                    .forEach(line -> kept.append(line).append('\n'));
            FileParts.replace(storage, path, kept.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * Returns a log's complete lines; none if the file is missing. Text after the last line break is ignored, because
     * its writer is still active or was killed.
     *
     * @throws RunException with the line number, if a complete line is not a JSON object
     */
    public static List<String> lines(Storage storage, Path path) {
        List<String> lines = GrowingFile.wholeLines(storage, path).lines().toList();
        for (int number = 1; number <= lines.size(); number++) {
            requireObject(path, number, lines.get(number - 1));
        }
        return lines;
    }

    /**
     * Adds one line.
     *
     * @param json an object, without a line break
     */
    public void append(String json) {
        byte[] line = (json + "\n").getBytes(StandardCharsets.UTF_8);
        file.write(line, 0, line.length);
        file.flush();
    }

    /** Replaces the last line, by rewriting the file. */
    public void replaceLast(String json) {
        List<String> lines = new ArrayList<>(lines(storage, path));
        lines.set(lines.size() - 1, json);
        file.close();
        file = open(storage, path, lines);
    }

    @Override
    public void close() {
        file.close();
    }

    private static GrowingFile open(Storage storage, Path path, List<String> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append('\n'));
        return GrowingFile.inParts(storage, path, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static int step(String line) {
        return Json.tryParse(line).orElseThrow().path(STEP).asInt(0);
    }

    private static void requireObject(Path path, int number, String line) {
        try {
            if (Json.parse(line).isObject()) {
                return;
            }
        } catch (JsonProcessingException e) {
            throw new RunException(
                    FailureKind.INPUT, "Cannot read %s: line %d is not JSON".formatted(Term.path(path), number), e);
        }
        throw RunException.input("Cannot read %s: line %d is not a JSON object", path, number);
    }
}
