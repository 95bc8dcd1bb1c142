package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.executor.prompt.task.RowTask;

/** Anthropic's hh-rlhf: pairs of transcripts whose turns start with {@code Human:} and {@code Assistant:}. */
record HhRlhf() implements DatasetFormat {
    private static final Pattern START = Pattern.compile("\\s*+(Human|System):");
    private static final Pattern TURN = Pattern.compile("(?:\\A\\s*+|\\n\\r?\\n)(Human|Assistant|System):");

    @Override
    public String name() {
        return "hh-rlhf";
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.CHOSEN)
                && isTranscript(roles.sample(roles.has(RowTask.PROMPT) ? RowTask.PROMPT : RowTask.CHOSEN)
                        .asText());
    }

    static boolean isTranscript(String text) {
        return START.matcher(text).lookingAt();
    }

    /**
     * Returns the turns of a transcript that ends with the assistant; none for any other text. A marker that does not
     * change the speaker stays in the turn's text, since many templates require alternating roles.
     */
    static List<JsonNode> turns(String text) {
        if (!isTranscript(text)) {
            return List.of();
        }
        List<JsonNode> turns = new ArrayList<>();
        Matcher marker = TURN.matcher(text);
        String role = "";
        int start = 0;
        while (marker.find()) {
            String next = marker.group(1).equals("Human")
                    ? RowMessages.USER
                    : marker.group(1).toLowerCase(Locale.ROOT);
            if (!role.isEmpty()) {
                if (next.equals(role) || next.equals(RowMessages.SYSTEM)) {
                    continue;
                }
                turns.add(RowMessages.message(
                        role, text.substring(start, marker.start()).strip()));
            }
            role = next;
            start = marker.end();
        }
        turns.add(RowMessages.message(role, text.substring(start).strip()));
        return role.equals(RowMessages.ASSISTANT) ? turns : List.of();
    }
}
