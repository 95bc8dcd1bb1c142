package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Relation;
import org.waggle.executor.score.reward.math.MathExpression.Symbol;

/** Assembles multi-part answers such as {@code x = 3 and y = 4}, so that no single part is taken as the answer. */
final class Parts {
    private static final int LONGEST_JOINT = 60;

    /** A separator such as a comma or "and", with any surrounding formula delimiters. */
    private static final Pattern JOINT = Pattern.compile(
            "%1$s*([,;]|and\\b|or\\b|remainder\\b|\\\\text\\{\\s*(?:and|or)\\s*})((?:and\\b|or\\b|%1$s)*(?:[A-Za-z](?:\\s*=\\s*|\\s+is\\s+))?)"
                    .formatted("(?:\\$|\\*|\\\\[()\\[\\],;:! ]|\\\\q?quad|\\s)"));

    /** Text that must follow a list item, so that {@code Of the 10, 4 are red} is not a list. */
    private static final Pattern END_OF_ITEM = Pattern.compile("^[*\"')]*\\s*(?:[.,;!?\\n]|and\\b|or\\b|$)");

    /** The first unit of a compound quantity such as {@code 3 hours 20 minutes}. */
    static final Pattern LARGER_UNIT = Pattern.compile(
            "\\s*(?:years?|months?|weeks?|days?|hours?|hrs?|h|minutes?|mins?|feet|foot|ft|yards?|pounds?|lbs?"
                    + "|gallons?|kg|km|m)(?:,? and|,)?\\s+");

    private static final Pattern SMALLER_UNIT = Pattern.compile(
            "^\\s*(?:months?|weeks?|days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|inch|inches|in|feet|ounces?"
                    + "|oz|quarts?|pints?|grams?|g|m|cm)\\b");

    /**
     * Matches the rest of a list of counted things after its first number, such as the text after 12 in {@code 12
     * apples and 3 pears.} or {@code 12 apples, 5 plums and 3 pears}.
     */
    private static final Pattern THINGS = Pattern.compile("^(?:\\s+[A-Za-z]+){1,2}"
            + "(?:,? and\\s+%1$s\\s+[A-Za-z]+[\\s*]*(?:[.!?\\n]|$)|,\\s+%1$s(?:\\s+[A-Za-z]+){1,2},? and\\s+%1$s)"
                    .formatted("[$*]*[0-9][0-9.,]*"));

    private static final Pattern NAME = Pattern.compile("(?:^|[^A-Za-z])([A-Za-z])(?:\\s*=|\\s+is)\\s*$");
    private static final int LONGEST_NAME = 10;

    /** An intermediate equation, such as the first in {@code 2x = 10 and x = 5}. */
    private static final Pattern STEP = Pattern.compile("[0-9][A-Za-z]\\s*=\\s*$");

    private final String text;

    private Parts(String text) {
        this.text = text;
    }

    /** Returns the last parseable candidate, combined with earlier parts of the same answer. */
    static Optional<MathExpression> last(String text, List<Candidate> candidates) {
        return new Parts(text).answer(candidates, Candidate.LAST);
    }

    /** Returns the first parseable candidate, combined with later parts of the same answer. */
    static Optional<MathExpression> first(String text, List<Candidate> candidates) {
        return new Parts(text).answer(candidates, Candidate.FIRST);
    }

    private Optional<MathExpression> answer(List<Candidate> candidates, Comparator<Candidate> order) {
        List<Candidate> parts = new ArrayList<>();
        List<MathExpression> values = new ArrayList<>();
        boolean isListed = false;
        for (Candidate next : (Iterable<Candidate>) candidates.stream().sorted(order)::iterator) {
            Candidate before = parts.isEmpty() ? next : parts.get(parts.size() - 1);
            boolean isOverlapping = next.start() < before.end() && before.start() < next.end();
            if (!parts.isEmpty() && isOverlapping) {
                continue;
            }
            if (!parts.isEmpty() && isJoined(before, next)) {
                isListed = true;
            } else if (!parts.isEmpty() && !Hedges.join(text, before, next)) {
                break;
            }
            next.value().get().ifPresent(value -> {
                parts.add(next);
                values.add(value);
            });
        }
        // Repeating the same answer is not hedging.
        boolean isRepeated =
                !isListed && values.stream().skip(1).allMatch(value -> Equivalence.agree(values.get(0), value));
        if (values.size() <= 1 || isRepeated) {
            return values.stream().findFirst();
        }
        return Optional.of(together(parts, values));
    }

    private boolean isJoined(Candidate one, Candidate other) {
        Candidate first = one.start() < other.start() ? one : other;
        Candidate second = one.start() < other.start() ? other : one;
        if (second.start() - first.end() > LONGEST_JOINT
                || STEP.matcher(before(first)).find()) {
            return false;
        }
        Matcher joint = JOINT.matcher(text.substring(first.end(), second.start()));
        if (!joint.matches()) {
            return isBeside(first, second);
        }
        boolean isCommaAlone =
                ",;".contains(joint.group(1)) && requireNonNull(joint.group(2)).isBlank();
        return !isCommaAlone
                || (isLatex(first) && isLatex(second))
                || END_OF_ITEM.matcher(textAfter(second)).find();
    }

    /** Returns whether two candidates form a compound quantity or a list of counted things. */
    private boolean isBeside(Candidate first, Candidate second) {
        return (LARGER_UNIT.matches(text.substring(first.end(), second.start()))
                        && SMALLER_UNIT.matcher(textAfter(second)).find())
                || THINGS.matcher(text.substring(first.end(), Math.min(text.length(), first.end() + 2 * LONGEST_JOINT)))
                        .find();
    }

    private boolean isLatex(Candidate candidate) {
        return "\\$".indexOf(text.charAt(candidate.start())) >= 0
                && "$)]}".indexOf(text.charAt(candidate.end() - 1)) >= 0;
    }

    private String before(Candidate candidate) {
        return text.substring(Math.max(0, candidate.start() - LONGEST_NAME), candidate.start());
    }

    private String textAfter(Candidate candidate) {
        return text.substring(candidate.end(), Math.min(text.length(), candidate.end() + LONGEST_NAME));
    }

    private MathExpression together(List<Candidate> parts, List<MathExpression> values) {
        List<MathExpression> items = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            int index = parts.get(0).start() < parts.get(1).start() ? i : parts.size() - 1 - i;
            flat(named(parts.get(index), values.get(index))).forEach(items::add);
        }
        return new Items(Items.LIST, items);
    }

    private MathExpression named(Candidate part, MathExpression value) {
        Matcher name = NAME.matcher(before(part));
        return name.find()
                ? new Relation(List.of(new Symbol(requireNonNull(name.group(1))), value), List.of("="))
                : value;
    }

    private static Stream<MathExpression> flat(MathExpression expression) {
        return expression instanceof Items items && items.brackets().equals(Items.LIST)
                ? items.items().stream()
                : Stream.of(expression);
    }
}
