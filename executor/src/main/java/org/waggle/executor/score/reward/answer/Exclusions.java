package org.waggle.executor.score.reward.answer;

import com.google.re2j.Pattern;

/** Numbers that a text denies or gives only as a bound: {@code it cannot be 12}, {@code less than 12}. */
public final class Exclusions {
    private static final String OPENING = "(?:[\\s*_\"'($€£¥₹]|\\\\[(\\[$]|\\\\boxed\\{|})*$";
    private static final String DENIAL =
            "(?:\\b(?:not|cannot|never|neither|nor|instead of|(?:rather|other) than|anything but|different from)|(?:is|are|was|ca|could|does|wo|would|should)n['’]t|≠|\\s!=|\\\\neq?)"
                    + "(?: (?:just|only|exactly|possibly|quite|be|equal|to|the))*|\\bis not:";
    private static final String STRICT =
            "(?:less|fewer|more|greater|smaller|larger|bigger|higher|lower) than(?: or equal to)?";

    /**
     * Phrases that mark a number as a mere bound only after a verb such as "is". In {@code she needs at least 12
     * buses}, 12 is the answer.
     */
    private static final String LOOSE =
            "(?:at (?:least|most)|up to|over|under|above|below|(?:not? )?" + STRICT + "|[<>]=?|[≤≥]|\\\\[lg]eq?)";

    private static final String ADVERB = "(?:(?:[a-z]+ly|just|well|much|a (?:bit|little)|some(?:thing|where)) )?";
    private static final Pattern BEFORE =
            Pattern.compile("(?i)(?:%s|\\b%s|\\bexceeds|(?:^|(?:\\b(?:is|are|was|be)|['’]s|answer:)[ *]+)%s%s)%s"
                    .formatted(DENIAL, STRICT, ADVERB, LOOSE, OPENING));

    /**
     * Matches preceding text that rules out a boxed value. It matches fewer bounds than for plain numbers, because a
     * boxed bound is often the answer: {@code x must be greater than \boxed{12}}.
     */
    private static final Pattern BEFORE_BOX =
            Pattern.compile("(?i)(?:%s|\\b(?:it|answer|result)(?: is|['’]s| must be|:) %s%s)%s"
                    .formatted(DENIAL, ADVERB, LOOSE, OPENING));

    private static final String CLOSING = "(?i)^(?:[$*}%]|\\\\\\))* ";
    private static final String ENDING = "[ *}]*(?:[.!\\n]|$)";
    private static final Pattern AFTER = Pattern.compile(
            CLOSING
                    + "(?:is (?:wrong|incorrect|too (?:high|low|large|small))|(?:is not|isn['’]t|can(?:not|['’]t) be) (?:correct|right|the answer))");

    /** A bound that ends a sentence needs no "is" before it, since most languages' verbs are not translated. */
    private static final Pattern FINAL = Pattern.compile(CLOSING + "or (?:more|less)" + ENDING);

    /** A sentence that states what is needed or allowed, where the bound is the answer. */
    private static final Pattern DEMAND = Pattern.compile(
            "(?i)\\b(?:must|should|can|need(?:s|ed)?|require[sd]?|m(?:in|ax)imum|ha(?:s|ve|d) to) [^.!?\\n]*$");

    /**
     * Matches a bound after a number that counts as {@code at least} before it would, but not {@code or more simply}.
     */
    private static final Pattern TRAILING = Pattern.compile(CLOSING
            + "(?:or (?:more|less)(?:$|[^a-z ]| [^a-z]| [a-z]*[a-xz]\\b)|(?:at (?:least|most)|and (?:above|below|up|over|under))"
            + ENDING
            + ")");

    /** Characters read on each side of a number. */
    private static final int CONTEXT = 40;

    private Exclusions() {}

    /**
     * Returns whether the text denies the number or formula between two character offsets, or gives it only as a bound.
     */
    public static boolean excludes(String text, int start, int end) {
        return surrounds(BEFORE, text, start, end);
    }

    /** Returns whether the text denies the boxed value between two character offsets, or gives it only as a bound. */
    public static boolean excludesBox(String text, int start, int end) {
        return surrounds(BEFORE_BOX, text, start, end);
    }

    private static boolean surrounds(Pattern before, String text, int start, int end) {
        String preceding = text.substring(Math.max(0, start - CONTEXT), start);
        String following = text.substring(end, Math.min(text.length(), end + CONTEXT));
        return before.matcher(preceding).find()
                || AFTER.matcher(following).lookingAt()
                || (FINAL.matcher(following).lookingAt()
                        && !DEMAND.matcher(preceding).find())
                || (TRAILING.matcher(following).lookingAt()
                        && before.matcher(preceding
                                        .replaceFirst(OPENING, " at least ")
                                        .stripLeading())
                                .find());
    }
}
