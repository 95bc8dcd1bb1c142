package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The implicit prompt of a preference pair, split off as in TRL's {@code extract_prompt}: the common prefix, without a
 * trailing space.
 *
 * @param text the prompt
 * @param chosen the rest of the chosen text
 * @param rejected the rest of the rejected text
 */
record ImplicitPrompt(String text, String chosen, String rejected) {
    private static final String NONE =
            "columns '%s' and '%s' have no common prefix to use as the implicit prompt (set the"
                    + " prompt column in task.columns)";

    /** Returns true if chosen and rejected are plain texts, and false if they are two different conversations. */
    static boolean areTexts(RoleValues row) throws BadRow {
        String chosen = row.column(RowTask.CHOSEN);
        String rejected = row.column(RowTask.REJECTED);
        JsonNode better = RowValues.present(row.json(), chosen);
        JsonNode worse = RowValues.present(row.json(), rejected);
        if (isText(better) != isText(worse)) {
            throw new BadRow("one of columns '%s' and '%s' is text, the other a conversation", chosen, rejected);
        }
        requireDifferent(!isText(better) && better.equals(worse), chosen, rejected);
        return isText(better);
    }

    private static boolean isText(JsonNode value) {
        return value.isTextual() && !RowMessages.isConversation(value);
    }

    static ImplicitPrompt of(JsonNode row, String chosen, String rejected) throws BadRow {
        String better = RowValues.text(row, chosen);
        String worse = RowValues.text(row, rejected);
        requireDifferent(better.equals(worse), chosen, rejected);
        int shared = promptLength(better, worse);
        if (better.substring(0, shared).isBlank()) {
            throw new BadRow(NONE, chosen, rejected);
        }
        return new ImplicitPrompt(better.substring(0, shared), better.substring(shared), worse.substring(shared));
    }

    /**
     * Returns the length of the prompt that the chosen and rejected texts share. If one text is a prefix of the other,
     * the shorter text keeps its last character as its completion.
     */
    static int promptLength(String better, String worse) {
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
            throw new BadRow("columns '%s' and '%s' are identical", chosen, rejected);
        }
    }
}
