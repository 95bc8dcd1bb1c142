package org.waggle.common.recipe.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Takes back a column's watermark that an earlier release moved into the future. Which of the rows below it were read
 * is unknown, so the series repeats some of them instead of losing any.
 *
 * @param isFuture tells whether a value of the column lies in the future, which depends on the table's type for it
 */
public record StoredWatermark(Predicate<String> isFuture) {
    /** Returns the watermark to continue from; empty if the series must read from the first row. */
    public Optional<JsonNode> migrated(JsonNode stored) {
        if (!isFuture.test(stored.path("value").asText())) {
            return Optional.of(stored);
        }
        return previous(stored)
                .filter(before -> !isFuture.test(before.path("value").asText()));
    }

    /** Returns the watermark before the last run; empty if there was none, or it was not recorded. */
    private static Optional<JsonNode> previous(JsonNode stored) {
        JsonNode counts = stored.path("counts");
        if (counts.size() < 2) {
            return Optional.empty();
        }
        ObjectNode previous = stored.deepCopy();
        previous.put("value", counts.path(0).path("until").asText());
        previous.putArray("counts").add(counts.path(0));
        return Optional.of(previous);
    }
}
