package org.waggle.executor.score.reward.math;

import com.google.re2j.Pattern;

/** Recognizes the text between two answers that are offered as alternatives, rather than one correcting the other. */
final class Hedges {
    private static final String MARKUP = "(?:[\\s$*.,;:?!()|/•—–-]|\\\\[()\\[\\],;:! \\\\]|\\\\q?quad)";
    private static final String DOUBT =
            "(?:maybe|perhaps|possibly|probably|alternatively|otherwise|or else|(?:could|might|may)(?: also| well)? be|can also be)";
    private static final String FILLER =
            "(?:" + MARKUP + "|\\b(?:or|but|though|it|it['’]s|is|the answer|even|also)\\b)*";
    private static final Pattern NUMBERS =
            Pattern.compile("(?i)(?: [a-z]+(?:[,.]| or))?%1$s(?:%2$s%1$s)+".formatted(FILLER, DOUBT));
    private static final Pattern BOXES = Pattern.compile(
            "(?is)%s*|.*\\b(?:or|%s|another possib[a-z]+(?: answer)?)\\b%s".formatted(MARKUP, DOUBT, FILLER));
    private static final Pattern CORRECTION =
            Pattern.compile("(?i)\\b(?:wait|wrong|mistake|incorrect|actually|oops|sorry|correction)\\b");

    /** Maximum number of characters between two answers that count as alternatives. */
    private static final int FARTHEST = 120;

    private Hedges() {}

    /** Returns whether the text offers two candidate answers, given in either order, as alternatives to each other. */
    static boolean join(String text, Candidate one, Candidate other) {
        int from = Math.min(one.end(), other.end());
        int to = Math.max(one.start(), other.start());
        if (to < from || to - from > FARTHEST) {
            return false;
        }
        String between = text.substring(from, to);
        return (Boxes.beginsAt(text, to) ? BOXES : NUMBERS).matches(between)
                && !CORRECTION.matcher(between).find();
    }
}
