package org.waggle.executor.score.reward.answer;

import static org.waggle.executor.score.reward.answer.AnswerWords.any;
import static org.waggle.executor.score.reward.answer.AnswerWords.inAnyCase;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Translates the words that announce, join or deny a value into English, so that one set of rules reads every language.
 * A word is translated only next to a value. All repetitions are bounded, because policy output is untrusted.
 */
final class Translation {
    private static final String OPENING = "[\\s*_\"'(\\[]{0,8}+";
    private static final String LETTER = "(?:[A-J]{1,4}(?![\\p{IsLatin}]))";
    private static final String BEFORE_LETTER = "(?=" + OPENING + "(?:\\$|\\\\[a-z]{1,8}\\{){0,2}" + LETTER + ")";
    private static final String BEFORE_VALUE = "(?=" + OPENING
            + "(?:[-+]?[€£¥₹]?\\.?[0-9]|-?\\$\\S|-?\\\\(?:boxed|[dt]?frac|sqrt|[(\\[])|[a-z] ?=|" + LETTER + "))";

    private static final String AFTER_VALUE = "(?<=[0-9A-J}$)%])";
    private static final String LINKS = "(?:[\\s*_]{0,4}+(?:" + inAnyCase("link") + "|[:=\\]—]|-(?= ))){0,6}?";

    /** The unit of the first of two values, which is dropped, since the rules know only English units. */
    private static final String UNIT = "(?: ?[\\p{L}\\p{M}]{1,12}?)??,? ?";

    /** The unit between a number and its bound. Japanese particles and commas end the phrase instead. */
    private static final String COUNTED = "(?: ?[\\p{L}\\p{M}&&[^\\p{IsHiragana}]]{1,12}?|つ)?? ?";

    private static final List<Rule> RULES = List.of(
            new Rule("\\[?" + inAnyCase("answer") + LINKS + BEFORE_VALUE, " answer is "),
            new Rule(any("choice") + LINKS + BEFORE_LETTER, " answer is "),
            new Rule(AFTER_VALUE + UNIT + any("or") + " ?" + BEFORE_VALUE, " or "),
            new Rule(AFTER_VALUE + UNIT + any("and") + " ?" + BEFORE_VALUE, " and "),
            new Rule("\\\\text\\{ ?(?:" + any("or") + "|" + any("and") + ") ?}", ","),
            new Rule(any("not") + " ?" + BEFORE_VALUE, " is not "),
            // These two keep their words, or a bound would equal a ground truth that is the opposite bound.
            new Rule(any("bound") + " ?" + BEFORE_VALUE, " $0 less than "),
            new Rule("(?<=[0-9][$%*)\\\\]{0,3})" + COUNTED + any("beyond"), " is wrong $0"),
            new Rule(afterNumber("least"), " or more"),
            new Rule(afterNumber("most"), " or less"),
            new Rule(AFTER_VALUE + " ?" + any("wrong"), " is wrong "),
            // A change of script ends a word.
            new Rule("(?<=%1$s)(?=[-(\\w$\\\\])|(?<=[\\w$)%%])(?=%1$s)".formatted(Characters.FOREIGN), " "));

    private record Rule(Pattern phrase, String english) {
        Rule(String phrase, String english) {
            this(Pattern.compile(phrase), english);
        }
    }

    private Translation() {}

    /** Matches a bound with the verb that follows it, so that a sentence which ends there does so in English too. */
    private static String afterNumber(String role) {
        String bound = COUNTED + "(?!" + any("unit") + ")" + inAnyCase(role);
        return "(?<=[0-9][}$%%*)\\\\]{0,4})(?:%1$s| ?\\\\text\\{%1$s ?})(?: ?%2$s)?".formatted(bound, any("link"));
    }

    /** Translates a result of {@link Characters#inAscii}. */
    static String inEnglish(String text) {
        String translated = text;
        for (Rule rule : RULES) {
            translated = rule.phrase().matcher(translated).replaceAll(rule.english());
        }
        return translated;
    }
}
