package org.waggle.executor.score.reward.math;

import com.google.re2j.Pattern;

/** Distinguishes natural language from products of variables. */
final class Prose {
    private static final Pattern WORDS = Pattern.compile("[A-Za-z]{3,}|[^\\PL\\p{Latin}\\p{Greek}\\p{Common}]"
            + "|(?i)(?:^|[^A-Za-z])(?:is|it|of|to|in|no|we|he|so|or|an|at|as|by|on|if|my|up|us|do|be|me"
            + "|cm|mm|km|kg|mg|ml|ft|oz|lb|mi|hr|am|pm)(?:[^A-Za-z]|$)");

    private static final Pattern COMMANDS =
            Pattern.compile("\\\\(?:text|mathrm|textbf|mbox|operatorname|begin|end)\\s*\\{[^{}]*}|\\\\[A-Za-z]+");

    private Prose() {}

    /** Returns whether the text has words outside LaTeX commands. */
    static boolean isIn(String text) {
        return WORDS.matcher(COMMANDS.matcher(text).replaceAll(" ")).find();
    }
}
