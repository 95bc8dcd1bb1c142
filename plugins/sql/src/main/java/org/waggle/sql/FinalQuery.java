package org.waggle.sql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Action;

/** Extracts the SQL from a final answer. */
final class FinalQuery {
    private static final String FENCE = "```";
    private static final Pattern LANGUAGE =
            Pattern.compile("(?i)\\A(?!select|with|from|values)\\w*[ \\t\\r]*\\n|\\Asql\\b");
    private static final Pattern FIRST_LINE =
            Pattern.compile("(?im)^[ \\t(]*+(?:select\\b|with\\s++(?:recursive\\b|\\S++\\s*+(?:as\\b|\\()))");

    private FinalQuery() {}

    /**
     * Returns, from the text after any reasoning, the last code block; without one, everything from the first line that
     * starts a query; and otherwise all of it.
     */
    static String of(String completion) {
        String answer = new Action(completion).answer();
        String[] parts = answer.split(FENCE, -1);
        if (parts.length > 1) {
            String block = parts[parts.length - 1 - parts.length % 2];
            return LANGUAGE.matcher(block).replaceFirst("").strip();
        }
        Matcher start = FIRST_LINE.matcher(answer);
        return start.find() ? answer.substring(start.start()).strip() : answer;
    }

    /** Returns a ground truth unchanged, unless it has a code block. */
    static String ofReference(String answer) {
        return answer.contains(FENCE) ? of(answer) : answer.strip();
    }
}
