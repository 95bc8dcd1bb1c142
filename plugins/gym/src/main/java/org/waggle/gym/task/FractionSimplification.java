package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

@Doc("fraction_simplification: reduce a proper fraction to lowest terms. Short form: 24/36=.")
public record FractionSimplification(
        @Doc("Minimum numerator and denominator of the answer, >= 1.")
        long minValue,

        @Doc("Maximum numerator and denominator of the answer, <= 10^6.")
        long maxValue,

        @Doc("Minimum common factor of numerator and denominator, >= 1.")
        long minFactor,

        @Doc("Maximum common factor, <= 10^6.") long maxFactor,
        @Doc("Allowed fraction notations.") List<Style> styles)
        implements GymGenerator {
    private static final long LARGEST = 1_000_000;

    /** How a fraction is written. */
    public enum Style {
        /** {@code 2/3}. */
        PLAIN("%d/%d"),
        /** {@code $2/3$}. */
        LATEX_INLINE("$%d/%d$"),
        /** {@code $\frac{2}{3}$}. */
        LATEX_FRAC("$\\frac{%d}{%d}$"),
        /** {@code $\dfrac{2}{3}$}. */
        LATEX_DFRAC("$\\dfrac{%d}{%d}$");

        private final String format;

        Style(String format) {
            this.format = format;
        }

        String written(long numerator, long denominator) {
            return format.formatted(numerator, denominator);
        }
    }

    public FractionSimplification {
        Check.that(minValue >= 1, "min-value", minValue, "must be >= 1");
        Check.that(maxValue > minValue && maxValue <= LARGEST, "max-value", maxValue, "must be > min-value, <= 10^6");
        Check.that(minFactor >= 1, "min-factor", minFactor, "must be >= 1");
        Check.that(
                maxFactor >= minFactor && maxFactor <= LARGEST,
                "max-factor",
                maxFactor,
                "must be >= min-factor, <= 10^6");
        Check.that(!styles.isEmpty(), "styles", styles, "must have at least one style");
        styles = List.copyOf(styles);
    }

    @Override
    public Optional<GymQuestion> draw(SequentialRandom random) {
        long one = random.from(minValue, maxValue);
        long other = random.from(minValue, maxValue);
        long common = gcd(one, other);
        long numerator = Math.min(one, other) / common;
        long denominator = Math.max(one, other) / common;
        long factor = random.from(minFactor, maxFactor);
        return numerator < minValue
                ? Optional.empty()
                : Optional.of(question(numerator, denominator, factor, random.of(styles)));
    }

    static List<GymQuestion> remade(JsonNode metadata, String question) {
        long max = LARGEST * LARGEST;
        long above = GymJson.integer(metadata, "numerator", 1, max);
        long below = GymJson.integer(metadata, "denominator", 1, max);
        long factor = gcd(above, below);
        Style style = Style.valueOf(GymJson.text(metadata, "style").toUpperCase(Locale.ROOT));
        return List.of(question(above / factor, below / factor, factor, style));
    }

    private static GymQuestion question(long numerator, long denominator, long factor, Style style) {
        String asked = style.written(numerator * factor, denominator * factor);
        return new GymQuestion(
                GymKind.FRACTION_SIMPLIFICATION,
                "%d/%d".formatted(numerator * factor, denominator * factor),
                List.of("Simplify the fraction " + asked
                        + " to its lowest terms. Give only the simplified fraction as your final answer."),
                asked + "=",
                style.written(numerator, denominator),
                Map.of(
                        "numerator",
                        numerator * factor,
                        "denominator",
                        denominator * factor,
                        "simplified_numerator",
                        numerator,
                        "simplified_denominator",
                        denominator,
                        "style",
                        style.name().toLowerCase(Locale.ROOT)));
    }

    private static long gcd(long a, long b) {
        return b == 0 ? a : gcd(b, a % b);
    }
}
