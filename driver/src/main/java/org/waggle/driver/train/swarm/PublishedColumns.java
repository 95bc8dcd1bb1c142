package org.waggle.driver.train.swarm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.validation.CodeReaders;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Removes the dataset columns that no reward may read from the groups that leave the job. */
final class PublishedColumns {
    private final Predicate<String> isRead;
    private final Map<String, Boolean> known = new HashMap<>();

    PublishedColumns(Predicate<String> isRead) {
        this.isRead = isRead;
    }

    static PublishedColumns of(RunContext context) {
        List<Reward> readers = Stream.concat(
                        context.nodeRecipes().stream().map(NodeRecipe::rewards),
                        context.recipe().phases().stream().map(PhaseRecipe::rewards))
                .flatMap(rewards -> rewards.values().stream())
                .filter(Reward::takesSourceColumns)
                .toList();
        return new PublishedColumns(column -> context.recipe().environment().takesSourceColumns()
                || readers.stream()
                        .anyMatch(reward ->
                                CodeReaders.reads(reward, part -> context.code().mayRead(part, column))));
    }

    List<SharedGroup> only(List<SharedGroup> groups) {
        return groups.stream().map(group -> group.about(only(group.problem()))).toList();
    }

    private Problem only(Problem problem) {
        Map<String, String> extra = new TreeMap<>(problem.extra());
        extra.computeIfPresent(
                ReservedExtra.COLUMNS, (key, text) -> pruned(parsed(text)).toString());
        extra.computeIfPresent(
                ReservedExtra.ROW, (key, text) -> typedRow(parsed(text)).toString());
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }

    private JsonNode typedRow(JsonNode row) {
        pruned(row.path("values"));
        if (row.path("schema").path("fields") instanceof ArrayNode fields) {
            List<JsonNode> kept = Json.elements(fields)
                    .filter(field -> isPublished(field.path("name").asText()))
                    .toList();
            fields.removeAll().addAll(kept);
        }
        return row;
    }

    private JsonNode pruned(JsonNode columns) {
        if (columns instanceof ObjectNode named) {
            named.properties().removeIf(column -> !isPublished(column.getKey()));
        }
        return columns;
    }

    private boolean isPublished(String column) {
        return known.computeIfAbsent(column, isRead::test);
    }

    private static JsonNode parsed(String text) {
        try {
            return LineDecoder.JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot read the stored columns of a row", e);
        }
    }
}
