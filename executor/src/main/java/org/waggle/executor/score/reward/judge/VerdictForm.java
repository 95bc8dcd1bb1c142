package org.waggle.executor.score.reward.judge;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** The format of an LLM judge's verdict, and its mapping to a score. */
public sealed interface VerdictForm extends Component {
    /** Describes the format for the judge's prompt. */
    String formatInstruction();

    /** Returns a verdict's score in [0, 1]; empty if the text is not a valid verdict. */
    OptionalDouble score(String verdict);

    /** Returns the verdict closest to a score in [0, 1]. */
    String verdict(double score);

    @Doc("A binary verdict: yes scores 1, no scores 0.")
    record YesNo() implements VerdictForm {
        @Override
        public String formatInstruction() {
            return "yes or no";
        }

        @Override
        public OptionalDouble score(String verdict) {
            return switch (verdict.toLowerCase(Locale.ROOT)) {
                case "yes" -> OptionalDouble.of(1);
                case "no" -> OptionalDouble.of(0);
                default -> OptionalDouble.empty();
            };
        }

        @Override
        public String verdict(double score) {
            return score < 0.5 ? "no" : "yes";
        }
    }

    /**
     * An integer grade g, which scores {@code (g - from) / (to - from)}.
     *
     * @param from the worst grade
     * @param to the best grade
     */
    @Doc("An integer grade, scaled linearly to [0, 1].")
    record Grade(
            @Default("1") @Doc("Lowest grade, >= 0.") int from,

            @Default("10") @Doc("Highest grade, > from and <= 1000.")
            int to)
            implements VerdictForm {
        private static final Pattern NUMBER =
                Pattern.compile("(?i)([0-9]{1,4}(?:\\.[0-9]{1,4})?)(?: ?(?:/|out of) ?([0-9]{1,4}))?");

        public Grade {
            Check.that(from >= 0, "from", from, "must be >= 0");
            Check.that(to > from && to <= 1000, "to", to, "must be above from " + from + " and at most 1000");
        }

        @Override
        public String formatInstruction() {
            return "a whole number from %d (worst) to %d (best)".formatted(from, to);
        }

        @Override
        public OptionalDouble score(String verdict) {
            Matcher number = NUMBER.matcher(verdict);
            // 4/5 is on another scale than the one requested, unless the best grade is 5.
            if (!number.matches() || (number.group(2) != null && Integer.parseInt(number.group(2)) != to)) {
                return OptionalDouble.empty();
            }
            double grade = Double.parseDouble(number.group(1));
            return grade < from || grade > to
                    ? OptionalDouble.empty()
                    : OptionalDouble.of((grade - from) / (to - from));
        }

        @Override
        public String verdict(double score) {
            return Long.toString(from + Math.round(score * (to - from)));
        }
    }
}
