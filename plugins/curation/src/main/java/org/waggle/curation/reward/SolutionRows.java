package org.waggle.curation.reward;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.LocalFiles;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.run.evaluation.JsonLine;

/** Reads RewardMATH's layout, as a JSON array or as JSON Lines: a row for each solution, in any order. */
public final class SolutionRows {
    private static final String PROBLEM = "problem";
    private static final String SOLUTION = "eval_solution";
    private static final String TYPE = "solution_type";

    private SolutionRows() {}

    /**
     * Passes each problem on with all its solutions, and with the other fields of its first row.
     *
     * @throws RunException if a row is invalid; the message has its number
     */
    public static void each(Path file, Consumer<JsonLine> consumer) {
        Map<String, JsonLine> problems = new LinkedHashMap<>();
        try (MappingIterator<ObjectNode> rows =
                new ObjectMapper().readerFor(ObjectNode.class).readValues(TextFiles.read(file))) {
            for (int number = 1; rows.hasNextValue(); number++) {
                JsonLine row = new JsonLine(file + " row " + number, problems.size() + 1, rows.nextValue());
                add(
                        row,
                        problems.computeIfAbsent(row.text(PROBLEM), any -> problem(row))
                                .fields());
            }
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read %s line %d: it must be a JSON array of objects, or JSON Lines",
                    file, e.getLocation() == null ? 1 : e.getLocation().getLineNr());
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: %s", file, LocalFiles.reason(file, e));
        }
        problems.values().forEach(consumer);
    }

    private static JsonLine problem(JsonLine first) {
        ObjectNode fields =
                first.fields().deepCopy().put("prompt", first.text(PROBLEM)).remove(List.of(SOLUTION, TYPE));
        fields.putArray("completions");
        fields.putArray("right");
        return new JsonLine(first.place(), first.number(), fields);
    }

    private static void add(JsonLine row, ObjectNode problem) {
        ArrayNode completions = problem.withArray("completions");
        if (row.text(TYPE).equalsIgnoreCase("chosen")) {
            problem.withArray("right").add(completions.size());
        } else if (!row.text(TYPE).equalsIgnoreCase("rejected")) {
            throw row.invalid(TYPE, row.fields().path(TYPE), "must be chosen or rejected");
        }
        JsonNode steps = row.fields().path(SOLUTION);
        completions.add(
                steps.isArray() && Json.elements(steps).allMatch(JsonNode::isTextual)
                        ? Json.elements(steps).map(JsonNode::textValue).collect(Collectors.joining("\n"))
                        : row.text(SOLUTION));
    }
}
