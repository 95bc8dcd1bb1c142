package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;

/**
 * The question of two replies that each repeat it, where data have no column of its own for it: what both begin with,
 * as {@code extract_prompt} of TRL cuts it. Of conversations these are the messages before the first that differs; of
 * texts the letters before the first that differs, less a blank before that.
 *
 * @param messages the question as a conversation; empty if it is a text
 * @param text the question as a text; empty if it is a conversation
 * @param chosen the better reply
 * @param rejected the worse one
 */
record SharedBeginning(ArrayNode messages, String text, String chosen, String rejected) {
    private static final String NONE =
            "columns '%s' and '%s' don't begin alike (what they share is the question; or name its column)";

    static SharedBeginning of(JsonNode row, String chosen, String rejected) throws BadRow {
        boolean isText = isText(Values.present(row, chosen));
        if (isText != isText(Values.present(row, rejected))) {
            throw new BadRow("one of columns '%s' and '%s' is text, the other a conversation", chosen, rejected);
        }
        return isText ? ofTexts(row, chosen, rejected) : ofConversations(row, chosen, rejected);
    }

    /** A conversation may be written as JSON into a column of text. */
    private static boolean isText(JsonNode value) {
        return value.isTextual() && !value.textValue().stripLeading().startsWith("[{");
    }

    private static SharedBeginning ofConversations(JsonNode row, String chosen, String rejected) throws BadRow {
        ArrayNode better = Messages.of(row, chosen);
        ArrayNode worse = Messages.of(row, rejected);
        requireDifferent(better.equals(worse), chosen, rejected);
        int shared = 0;
        int most = Math.min(better.size(), worse.size()) - 1;
        while (shared < most && said(better.get(shared)).equals(said(worse.get(shared)))) {
            shared++;
        }
        if (shared == 0) {
            throw new BadRow(NONE, chosen, rejected);
        }
        ArrayNode question = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < shared; i++) {
            question.add(better.get(i));
        }
        return new SharedBeginning(question, "", reply(better, shared, chosen), reply(worse, shared, rejected));
    }

    /** What a message says: Arrow fills in null for keys that it lacks. */
    private static Map<String, JsonNode> said(JsonNode message) {
        return message.properties().stream()
                .filter(field -> !field.getValue().isNull())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static String reply(ArrayNode messages, int shared, String column) throws BadRow {
        if (messages.size() - shared != 1) {
            throw new BadRow(
                    "column '%s' has %d messages after what both replies begin with (must be one)",
                    column, messages.size() - shared);
        }
        return Messages.said(messages.get(shared), column);
    }

    private static SharedBeginning ofTexts(JsonNode row, String chosen, String rejected) throws BadRow {
        String better = Values.text(row, chosen);
        String worse = Values.text(row, rejected);
        requireDifferent(better.equals(worse), chosen, rejected);
        int shared = cut(better, worse);
        if (better.substring(0, shared).isBlank()) {
            throw new BadRow(NONE, chosen, rejected);
        }
        return new SharedBeginning(
                JsonNodeFactory.instance.arrayNode(),
                better.substring(0, shared),
                better.substring(shared),
                worse.substring(shared));
    }

    /** Length of what two texts share; where that is a whole text, its last letter is left to the reply. */
    private static int cut(String better, String worse) {
        int shorter = Math.min(better.length(), worse.length());
        int last = 0;
        int next = 0;
        while (next < shorter && better.codePointAt(next) == worse.codePointAt(next)) {
            last = next;
            next += Character.charCount(better.codePointAt(next));
        }
        return next >= shorter || (next > 0 && better.charAt(last) == ' ') ? last : next;
    }

    private static void requireDifferent(boolean isSame, String chosen, String rejected) throws BadRow {
        if (isSame) {
            throw new BadRow("columns '%s' and '%s' say the same", chosen, rejected);
        }
    }
}
