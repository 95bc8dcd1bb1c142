package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.unread.MessageParts.Slot;
import org.waggle.executor.text.tokenizer.MaskedTokens;

/** Tests whether a part of a row is read: changes it, and compares the tokens and the loss mask. */
record EffectProbe(MessageParts parts, RowSurvey.Encoder encoder) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String MARKER = "waggleprobe";

    /** Switches are also stored as text, which a mere addition would not turn over. */
    private static final Map<String, String> OPPOSITES = Map.of("true", "false", "false", "true", "1", "0", "0", "1");

    /** What a probe shows about a part. */
    enum Verdict {
        /** The row cannot be tokenized in full, as when RL reads a row whose completion the template rejects. */
        UNKNOWN,
        LOST,
        READ
    }

    Verdict of(JsonNode row, Finding part) {
        Optional<List<String>> original = encoded(row, part, slot -> {});
        if (original.isEmpty()) {
            return Verdict.UNKNOWN;
        }
        if (part.kind() == Finding.Kind.CONTENT) {
            // A template that prints a key which it cannot know prints the whole list or object.
            Optional<List<String>> extended = encoded(row, part, slot -> extend(slot.value()));
            boolean isPrinted = extended.isPresent() && !extended.equals(original);
            return isPrinted ? Verdict.LOST : Verdict.READ;
        }
        // A change that makes the row invalid was read too.
        boolean isIgnored = original.equals(encoded(
                        row, part, slot -> slot.owner().set(slot.key(), other(slot.value()))))
                && original.equals(encoded(row, part, slot -> slot.owner().remove(slot.key())));
        return isIgnored ? Verdict.LOST : Verdict.READ;
    }

    private Optional<List<String>> encoded(JsonNode row, Finding part, Consumer<Slot> change) {
        try {
            return Optional.of(encoder.tokens(parts.changed(row, part, change)).stream()
                    .map(EffectProbe::text)
                    .toList());
        } catch (BadRow | RunException e) {
            return Optional.empty();
        }
    }

    private static String text(MaskedTokens tokens) {
        return Arrays.toString(tokens.ids()) + Arrays.toString(tokens.mask());
    }

    private static void extend(JsonNode content) {
        JsonNode first = content.isArray() ? content.path(0) : content;
        if (first instanceof ObjectNode object) {
            object.put(MARKER, MARKER);
        } else {
            ((ArrayNode) content).insert(0, JSON.objectNode().put(MARKER, MARKER));
        }
    }

    /** Returns a value of the same shape in which every scalar differs. */
    private static JsonNode other(JsonNode value) {
        if (value.isObject()) {
            ObjectNode object = JSON.objectNode();
            value.properties().forEach(field -> object.set(field.getKey(), other(field.getValue())));
            return object;
        }
        if (value.isArray()) {
            return JSON.arrayNode()
                    .addAll(Json.elements(value).map(EffectProbe::other).toList());
        }
        if (value.isBoolean()) {
            return JSON.booleanNode(!value.asBoolean());
        }
        return value.isNumber()
                ? JSON.numberNode(value.asDouble() == 0 ? 1 : 0)
                : JSON.textNode(OPPOSITES.getOrDefault(value.asText().toLowerCase(Locale.ROOT), MARKER));
    }
}
