package org.waggle.code;

import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the program of a reply whose functions or classes are tested.
 *
 * @param tested names that the program may define
 * @param starter the code that the prompt asks to complete; may be empty
 */
record Definitions(Set<String> tested, String starter) {
    private static final Pattern DEFINITION =
            Pattern.compile("(?mU)^(?:(?:async +)?def +|class +|(?=\\w++ *= *lambda))(\\w+)");
    private static final Pattern TOP_LEVEL_LINE = Pattern.compile("\n(?=[^\\s#])");

    String in(Reply reply) {
        return reply.lastBlock(code -> defines(code, tested::contains))
                .map(reply::withNeeded)
                .or(() -> reply.lastBlock(this::continuesStarter).map(this::completedStarter))
                .or(() -> reply.lastBlock(code -> defines(code, name -> true)))
                .orElseGet(reply::firstBlock);
    }

    /** Returns whether some code has a top-level function or class with a wanted name. */
    static boolean defines(String code, Predicate<String> isWanted) {
        return names(code).anyMatch(isWanted);
    }

    /** Returns the names of the top-level functions and classes. */
    static Stream<String> names(String code) {
        return DEFINITION.matcher(Reply.dedent(code)).results().map(definition -> definition.group(1));
    }

    private boolean continuesStarter(String code) {
        return !starter.isEmpty()
                && code.lines()
                        .dropWhile(String::isBlank)
                        .limit(1)
                        .anyMatch(line -> Character.isWhitespace(line.charAt(0)));
    }

    /**
     * A base model goes on after the function, so the body ends at the next top-level line, as in HumanEval's paper.
     */
    private String completedStarter(String body) {
        return starter.stripTrailing() + "\n" + TOP_LEVEL_LINE.split(body, 2)[0];
    }
}
