package org.waggle.driver.observe.progress;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/**
 * A run's {@code warnings.jsonl}: one object with name, message and step for each distinct warning, oldest first. A
 * saved model's file has no messages, and is read with the explanation of each kind in their place.
 */
public final class RunWarnings {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Storage storage;
    private final RunFolder folder;

    /** Each printed warning by its plain form, in the command line's words, which is the same for every interface. */
    private final Map<RunWarning, RunWarning> all = new LinkedHashMap<>();

    RunWarnings(Storage storage, RunFolder folder) {
        this.storage = storage;
        this.folder = folder;
        if (storage.exists(folder.warnings())) {
            new String(storage.read(folder.warnings()), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(this::parse);
        }
    }

    /**
     * Reads a run's warnings.
     *
     * @throws RunException if the file is damaged
     */
    public static List<RunWarning> read(Storage storage, RunFolder folder) {
        return new RunWarnings(storage, folder).all();
    }

    /** Gives a new run its first warnings, in place of those of a start that failed in the same folder. */
    public static void begin(Storage storage, RunFolder folder, List<Warning> warnings) {
        storage.delete(folder.warnings());
        Map<RunWarning, RunWarning> first = new LinkedHashMap<>();
        warnings.forEach(warning -> first.computeIfAbsent(RunWarning.at(0, warning), plain -> plain));
        new RunWarnings(storage, folder).add(first);
    }

    /** Replaces a saved model's warnings. Messages are left out, because they can quote the training data. */
    public static void saveNames(Storage storage, RunFolder model, List<RunWarning> warnings) {
        String lines = warnings.stream()
                .map(warning ->
                        JSON.createObjectNode().put("name", warning.name()).put("step", warning.step()) + "\n")
                .distinct()
                .collect(Collectors.joining());
        if (lines.isEmpty()) {
            storage.delete(model.warnings());
        } else {
            storage.replace(model.warnings(), lines.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void parse(String line) {
        try {
            JsonNode object = JSON.readTree(line);
            String name = object.path("name").asText();
            String explanation =
                    WarningKind.named(name).map(WarningKind::explanation).orElse(name);
            RunWarning printed = new RunWarning(
                    name,
                    object.path("message").asText(explanation),
                    object.path("step").asInt());
            String plain = object.path("plain").asText(printed.message());
            all.put(new RunWarning(printed.name(), plain, printed.step()), printed);
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read %s: a line is not JSON (delete the file to continue without the earlier warnings)",
                    Storage.shown(folder.warnings()));
        }
    }

    List<RunWarning> all() {
        return all.values().stream().distinct().toList();
    }

    /** Adds printed warnings by their plain form. A known warning keeps its place, and takes the new words. */
    void add(Map<RunWarning, RunWarning> warnings) {
        List<RunWarning> before = all();
        all.putAll(warnings);
        if (!before.equals(all())) {
            write();
        }
    }

    void deleteAfter(int step) {
        if (all.keySet().removeIf(warning -> warning.step() > step)) {
            write();
        }
    }

    private void write() {
        StringBuilder lines = new StringBuilder();
        all.forEach((plain, printed) -> {
            ObjectNode line = JSON.createObjectNode()
                    .put("name", printed.name())
                    .put("message", printed.message())
                    .put("step", printed.step());
            lines.append(plain.equals(printed) ? line : line.put("plain", plain.message()))
                    .append('\n');
        });
        storage.replace(folder.warnings(), lines.toString().getBytes(StandardCharsets.UTF_8));
    }
}
