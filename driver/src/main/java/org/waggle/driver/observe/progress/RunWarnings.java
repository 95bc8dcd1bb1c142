package org.waggle.driver.observe.progress;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;

/** A run's {@code warnings.jsonl}: one object with name, message and step for each distinct warning, oldest first. */
public final class RunWarnings {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Storage storage;
    private final RunFolder folder;
    private final Set<RunWarning> all;

    RunWarnings(Storage storage, RunFolder folder) {
        this.storage = storage;
        this.folder = folder;
        this.all = new LinkedHashSet<>(read(storage, folder));
    }

    /**
     * Reads a run's warnings. Runs of earlier releases have none.
     *
     * @throws RunException if the file is damaged
     */
    public static List<RunWarning> read(Storage storage, RunFolder folder) {
        if (!storage.exists(folder.warnings())) {
            return List.of();
        }
        return new String(storage.read(folder.warnings()), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> parsed(line, folder))
                .toList();
    }

    /** Gives a new run its first warnings, in place of those of a start that failed in the same folder. */
    public static void begin(Storage storage, RunFolder folder, List<Warning> warnings) {
        storage.delete(folder.warnings());
        new RunWarnings(storage, folder)
                .add(warnings.stream().map(warning -> RunWarning.at(0, warning)).toList());
    }

    private static RunWarning parsed(String line, RunFolder folder) {
        try {
            JsonNode object = JSON.readTree(line);
            return new RunWarning(
                    object.path("name").asText(),
                    object.path("message").asText(),
                    object.path("step").asInt());
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read %s: a line is not JSON (delete the file to continue without the earlier warnings)",
                    Storage.shown(folder.warnings()));
        }
    }

    List<RunWarning> all() {
        return List.copyOf(all);
    }

    void add(Collection<RunWarning> warnings) {
        if (all.addAll(warnings)) {
            write();
        }
    }

    void deleteAfter(int step) {
        if (all.removeIf(warning -> warning.step() > step)) {
            write();
        }
    }

    private void write() {
        String lines = all.stream()
                .map(warning -> JSON.createObjectNode()
                                .put("name", warning.name())
                                .put("message", warning.message())
                                .put("step", warning.step())
                        + "\n")
                .collect(Collectors.joining());
        storage.replace(folder.warnings(), lines.getBytes(StandardCharsets.UTF_8));
    }
}
