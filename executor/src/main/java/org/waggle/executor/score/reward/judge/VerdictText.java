package org.waggle.executor.score.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds where an LLM judge's response states its verdict, and strips labels and markup from it. A yes or a number that
 * merely occurs in the reasoning is never a candidate: a missing score is reported, while a wrong one is trained on.
 */
final class VerdictText {
    /** Words that introduce a verdict. */
    static final String LABEL = "(?:verdict|score|rating|grade|judge?ment|decision)s?";

    /** Only this many characters at the end of a line are searched, which bounds the time. */
    private static final int TAIL = 4000;

    private static final String SENTENCE = "(?:^|.*[.!?] )(?:(?:so|thus|hence|therefore|overall|in conclusion),? )?";
    private static final String QUALIFIER = "(?:(?:my|the) )?(?:(?:final|overall|total) )?";
    private static final String IS = "(?: is ?:?| ?[:：=]| [-–—] ) ?";

    private static final Pattern FILLER = pattern("```\\w*|[-*_=$\\s]*|\\\\[\\[\\]]|</\\w+>");
    private static final Pattern MARKUP =
            pattern("\\\\(?:boxed|text|textbf|mathbf|mathrm)\\b|\\\\[\\[\\]()]|</?(?:b|strong|answer|" + LABEL
                    + ")>|[*_`#$\"“”{}\\[\\]✅❌]|(?<!\\w)'|'(?!\\w)|^[-•] ");

    /**
     * Matches a verdict in MT-Bench's {@code [[…]]}, after Prometheus's {@code [RESULT]}, or in tags. These markers
     * need not start a sentence.
     */
    private static final Pattern MARKED =
            pattern("(?:\\[\\[([^\\[\\]]+)]]|\\[RESULT]([^\\[\\]]+)|<" + LABEL + ">([^<>]+)</\\w+>)");

    private static final Pattern LABELLED =
            pattern(SENTENCE + QUALIFIER + LABEL + "(?: \\(yes.{1,4}no\\))?" + IS + "(.+)");
    private static final Pattern NUMBERED = pattern("(?:reply|response) ([0-9]+) ?: ?(.+)");

    /**
     * Patterns for a verdict on the last line. "The answer is …" counts only with yes or no, because "The answer is 7"
     * is the judge's own solution.
     */
    private static final List<Pattern> LAST_LINE = List.of(
            LABELLED,
            pattern(SENTENCE + "(?:final answer|conclusion): ?(.+)"),
            pattern(SENTENCE + QUALIFIER + "(?:answer|result)" + IS + "((?:yes|no)(?:[,.] .+)?)"),
            pattern(SENTENCE
                    + "I(?: would|'d)? (?:rate|give|score) (?:it|(?:the|this) (?:reply|response|answer|solution)|this) (?:an? )?(?:"
                    + LABEL + " of )?(.+)"));

    /** A verdict with its reason in the same sentence, as small models write it. */
    private static final Pattern WITH_REASON = pattern("(yes|no|[0-9.]+/[0-9]+)(?:[,.!]| [-–—]| ?(?=\\()) ?(.+ .+)");

    private static final Pattern HEDGE = pattern(
            "\\b(?:yes|no|but|however|although|though|if|unless|except|wait|actually|maybe|partly|partially)\\b|[?]|/[0-9]");

    private VerdictText() {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    /**
     * Returns the texts that may be the verdict, each with commas between the verdicts of several completions.
     *
     * @param response the judge's text after its reasoning block
     * @param completions how many completions were judged together
     */
    static List<String> candidates(String response, int completions) {
        List<String> lines = response.lines()
                .map(String::strip)
                .filter(line -> !FILLER.matcher(line).matches())
                .toList();
        if (lines.isEmpty()) {
            return List.of();
        }
        return VerdictJson.candidates(
                        String.join("\n", lines).replaceFirst("`{1,3}$", "").strip())
                .map(values -> values.stream().map(VerdictText::plain).toList())
                .or(() -> openingParagraph(response, lines).map(List::of))
                .orElseGet(() -> inProse(lines, completions));
    }

    /**
     * Returns the response's first paragraph if it is only a yes or no, and the remaining text neither hedges nor
     * states a verdict. A bare number is not accepted, because it could be the judge's own solution to the problem.
     */
    private static Optional<String> openingParagraph(String response, List<String> lines) {
        String first = plain(lines.get(0));
        boolean isVerdict = first.matches("(?i)yes|no")
                && lines.size() > 1
                && response.strip()
                        .lines()
                        .skip(1)
                        .findFirst()
                        .filter(String::isBlank)
                        .isPresent()
                && lines.stream().skip(1).noneMatch(line -> HEDGE.matcher(line).find() || mayBeVerdict(line));
        return isVerdict ? Optional.of(first) : Optional.empty();
    }

    private static boolean mayBeVerdict(String line) {
        String bare = plain(line);
        return bare.chars().noneMatch(Character::isLetter)
                || marked(tail(line)).isPresent()
                || LAST_LINE.stream().anyMatch(form -> form.matcher(bare).matches());
    }

    private static List<String> inProse(List<String> lines, int completions) {
        String last = lines.get(lines.size() - 1);
        String bare = plain(last);
        Optional<String> stated = numbered(lines, completions)
                .or(() -> marked(tail(last)))
                .or(() -> LAST_LINE.stream()
                        .flatMap(form -> value(form, bare).stream())
                        .findFirst());
        if (stated.isPresent()) {
            return List.of(withoutReason(stated.get()));
        }
        if (lines.size() == 1) {
            return List.of(last.endsWith(".") && last.length() <= TAIL ? withoutReason(bare) : bare);
        }
        // A boxed number may be the problem's solution, so it must agree with every labelled verdict.
        if (last.contains("\\boxed") && bare.chars().anyMatch(Character::isDigit)) {
            return Stream.concat(
                            Stream.of(bare),
                            lines.stream()
                                    .flatMap(line -> value(LABELLED, plain(line)).stream())
                                    .map(VerdictText::withoutReason))
                    .toList();
        }
        // A last line without words is the final verdict, valid or not.
        boolean isVerdict = bare.replaceAll("(?i)yes|no|out of", "").chars().noneMatch(Character::isLetter);
        return List.of(isVerdict ? bare : heading(lines).orElse(bare));
    }

    /** Returns a labelled verdict on the first line, unless a later line has another. */
    private static Optional<String> heading(List<String> lines) {
        return value(LABELLED, plain(lines.get(0)))
                .filter(first -> lines.stream()
                        .flatMap(line -> value(LABELLED, plain(line)).stream())
                        .allMatch(first::equalsIgnoreCase))
                .map(VerdictText::withoutReason);
    }

    /** Returns the verdicts of final lines {@code Reply 1: 7}, {@code Reply 2: 3}, one for each completion. */
    private static Optional<String> numbered(List<String> lines, int completions) {
        if (completions == 1 || lines.size() < completions) {
            return Optional.empty();
        }
        List<String> verdicts = new ArrayList<>();
        for (String line : lines.subList(lines.size() - completions, lines.size())) {
            Matcher match = NUMBERED.matcher(plain(line));
            if (!match.matches() || !match.group(1).equals(String.valueOf(verdicts.size() + 1))) {
                return Optional.empty();
            }
            verdicts.add(match.group(2));
        }
        return Optional.of(String.join(",", verdicts));
    }

    /**
     * Returns the verdict inside a marker such as {@code [[7]]}, if the line's first such marker also ends the line.
     */
    private static Optional<String> marked(String line) {
        Matcher marker = MARKED.matcher(line);
        if (!marker.find() || !plain(line.substring(marker.end())).isEmpty()) {
            return Optional.empty();
        }
        return IntStream.rangeClosed(1, marker.groupCount())
                .mapToObj(marker::group)
                .filter(Objects::nonNull)
                .map(VerdictText::plain)
                .findFirst();
    }

    private static String withoutReason(String statement) {
        Matcher match = WITH_REASON.matcher(statement);
        return match.matches() && !HEDGE.matcher(match.group(2)).find() ? match.group(1) : statement;
    }

    private static Optional<String> value(Pattern form, String line) {
        Matcher match = form.matcher(line);
        return match.matches() ? Optional.of(match.group(1)) : Optional.empty();
    }

    /**
     * Strips markup and final punctuation from the searched part of a line. Markup becomes a space, so that
     * {@code [1][0]} is not read as 10.
     */
    private static String plain(String line) {
        return MARKUP.matcher(tail(line))
                .replaceAll(" ")
                .replaceAll("\\h+", " ")
                .replaceAll(" (?=[:,.!])", "")
                .strip()
                .replaceFirst("[.!。]$", "");
    }

    private static String tail(String line) {
        return line.length() <= TAIL ? line : "…" + line.substring(line.length() - TAIL);
    }
}
