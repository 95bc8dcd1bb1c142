package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.waggle.common.storage.CellJson;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.unread.Finding.Kind;
import org.waggle.driver.dataset.unread.MessageParts.Slot;

/** Tells the values that belong to a conversation from those that only describe it. */
final class MessageValues {
    /** A word, or a character of a script that has no spaces. */
    private static final Pattern WORD = Pattern.compile("[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}]"
            + "|[^\\s\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}]+");

    private static final int SEVERAL = 3;

    /** A text of this many words is a passage, even under a name such as {@code source}. */
    private static final int PASSAGE = 30;

    /** The probes of the template check these keys. */
    private static final Set<String> TOOLS = Set.of("tools", "functions", "function_calls");

    /** Reasoning that is text has checks of its own, which stop a run if a trained turn loses it. */
    private static final Set<String> REASONING = Set.of("reasoning_content", "reasoning", "thinking");

    /** The last words of keys that APIs' logs, WildChat, LMSYS, OASST and other trainers add to a message. */
    private static final Set<String> RECORDS = Set.of(("meta metadata info kwargs fields usage tokens counter logprobs"
                    + " annotations citations reason status fingerprint signature identifier ids cache control details"
                    + " detail country state city region ip header headers moderation moderations filter filters"
                    + " detoxify toxicity toxic flags labels emojis scores ratings metrics votes feedback"
                    + " mask weight weights recipient channel")
            .split(" ", -1));

    private static final Set<String> CALLS = Set.of("call", "calls", "toolcall", "toolcalls");

    private MessageValues() {}

    /** Whether the model would miss a value: several words, a call, a list or an object that is not metadata. */
    static boolean isEssential(Slot slot) {
        Kind kind = slot.finding().kind();
        if (!(kind == Kind.KEY || kind == Kind.PART_KEY || kind == Kind.VARIABLE) || isCopy(slot)) {
            return false;
        }
        if (kind == Kind.KEY && (TOOLS.contains(slot.key()) || REASONING.contains(slot.key()))) {
            return REASONING.contains(slot.key()) && slot.value().isContainerNode() && hasWords(slot.value(), SEVERAL);
        }
        ColumnName name = ColumnName.of(slot.key());
        String last = name.words().get(name.words().size() - 1);
        JsonNode value = CellJson.parsed(slot.value());
        if (RECORDS.contains(last) || name.isRating()) {
            return value.isTextual() && hasWords(value, PASSAGE);
        }
        if (name.isMetadata()) {
            return hasWords(value, PASSAGE);
        }
        return value.isContainerNode() ? hasValue(value) : hasWords(value, CALLS.contains(last) ? 1 : SEVERAL);
    }

    private static boolean isCopy(Slot slot) {
        return slot.value().isTextual()
                && List.of("content", "value", "text").stream()
                        .filter(key -> !key.equals(slot.key()))
                        .anyMatch(key -> slot.owner()
                                .path(key)
                                .asText()
                                .contains(slot.value().asText().strip()));
    }

    /** Arrow fills in a struct of nulls where a row has none. */
    private static boolean hasValue(JsonNode value) {
        return value.isContainerNode()
                ? StreamSupport.stream(value.spliterator(), false).anyMatch(MessageValues::hasValue)
                : !RowValues.isEmpty(value);
    }

    private static boolean hasWords(JsonNode value, int words) {
        return value.isTextual()
                ? WORD.matcher(value.asText()).results().limit(words).count() == words
                : StreamSupport.stream(value.spliterator(), false).anyMatch(item -> hasWords(item, words));
    }
}
