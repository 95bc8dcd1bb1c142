package org.waggle.executor.score.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.executor.score.reward.math.MathExpression.Relation;

/**
 * Tells answers such as {@code 5 g} and {@code 5 kg} apart, whose units the parser drops. It converts nothing, since
 * that would pay for repeating the quantity of a question that asks for a conversion.
 */
final class Measures {
    /** Spaces and markup between a number and its unit. */
    private static final String GAP = "(?:[ $*~}]|\\\\[)\\],;:! ]|\\\\pi|\\\\(?:text|textbf|mathrm|mbox)\\{)*";

    /** Matches the last digit of a number with its unit, one pattern for each unit. */
    private static final List<Pattern> UNITS = Stream.of(
                    "mg|milligrams?",
                    "g|grams?",
                    "kg|kilograms?",
                    "oz|ounces?",
                    "lbs?|pounds?",
                    "mm|millimet(?:er|re)s?",
                    "cm|centimet(?:er|re)s?",
                    "m|met(?:er|re)s?",
                    "km|kilomet(?:er|re)s?",
                    "inch|inches",
                    "ft|foot|feet",
                    "yds?|yards?",
                    "mi|miles?",
                    "ml|millilit(?:er|re)s?|cm}?(?:\\^\\{?3|³)",
                    "l|lit(?:er|re)s?",
                    "gal|gallons?",
                    "s|secs?|seconds?",
                    "mins?|minutes?",
                    "h|hrs?|hours?",
                    "days?",
                    "weeks?",
                    "months?",
                    "years?")
            .map(names -> Pattern.compile("(?i)[0-9]" + GAP + "(?:" + names + ")(?:[^\\pL]|$)"))
            .toList();

    private Measures() {}

    /** Returns whether the final answers of two texts both have known units, and share none. */
    static boolean conflict(String reference, String answer) {
        List<Pattern> wanted = of(reference);
        List<Pattern> given = wanted.isEmpty() ? List.of() : of(answer);
        return !given.isEmpty() && given.stream().noneMatch(wanted::contains);
    }

    /** A unit belongs to the final answer, and not to the working, if changing its numbers changes that answer. */
    private static List<Pattern> of(String text) {
        return UNITS.stream()
                .filter(unit -> unit.matcher(text).find() && !result(text).equals(result(changed(text, unit))))
                .toList();
    }

    private static String changed(String text, Pattern unit) {
        char[] changed = text.toCharArray();
        Matcher quantity = unit.matcher(text);
        while (quantity.find()) {
            changed[quantity.start()] = changed[quantity.start()] == '2' ? '3' : '2';
        }
        return new String(changed);
    }

    private static MathExpression result(String text) {
        MathExpression answer = AnswerFinder.find(text);
        return answer instanceof Relation relation && relation.isEquation() ? relation.last() : answer;
    }
}
