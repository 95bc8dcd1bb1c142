package org.waggle.executor.score.reward;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Remark;

/**
 * Encodes the scores that an ensemble's members gave one completion. They are stored as a JSON array in the remark (the
 * note logged with a score), where SQL can read them.
 */
public final class MemberScores {
    private static final Pattern NUMBER = Pattern.compile("-?\\d+\\.\\d+(E-?\\d+)?");

    private MemberScores() {}

    /** Encodes the ensemble members' finite scores, [members], as a remark that holds a JSON array. */
    public static Remark remark(double[] scores) {
        return new Remark(Arrays.toString(scores), "");
    }

    /** Returns the scores in a remark, [members]; empty if it is not an ensemble's. */
    public static double[] of(Remark remark) {
        String words = remark.words();
        if (!words.startsWith("[") || !words.endsWith("]")) {
            return new double[0];
        }
        String[] numbers = words.substring(1, words.length() - 1).split(", ", -1);
        return Stream.of(numbers).allMatch(NUMBER.asMatchPredicate())
                ? Stream.of(numbers).mapToDouble(Double::parseDouble).toArray()
                : new double[0];
    }
}
