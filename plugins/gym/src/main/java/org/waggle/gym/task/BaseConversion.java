package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** Generates {@code base_conversion} problems, such as converting 453 from base 15 to binary. */
@Doc("base_conversion: convert a number between bases. Short form: 453_15>2=.")
public record BaseConversion(
        @Doc("Minimum base, >= 2.") int minBase,
        @Doc("Maximum base, <= 36.") int maxBase,
        @Doc("Minimum number, >= 0.") long minValue,
        @Doc("Maximum number, <= 10^12.") long maxValue)
        implements GymGenerator {
    private static final long LARGEST = 1_000_000_000_000L;
    private static final String PROMPT = """
            Your task is to convert a number between two different bases.

            If the target base is > 10, use lowercase letters a-z for digits above 9.

            Now, convert the %s number %s to %s
            """;

    public BaseConversion {
        Check.that(minBase >= 2, "min-base", minBase, "must be >= 2");
        Check.that(maxBase > minBase && maxBase <= 36, "max-base", maxBase, "must be > min-base and <= 36");
        Check.that(minValue >= 0, "min-value", minValue, "must be >= 0");
        Check.that(maxValue > minValue && maxValue <= LARGEST, "max-value", maxValue, "must be > min-value, <= 10^12");
    }

    @Override
    public Optional<GymQuestion> draw(SequentialRandom random) {
        int from = random.from(minBase, maxBase);
        int other = random.from(minBase, maxBase - 1);
        int to = other < from ? other : other + 1;
        return Optional.of(question(random.from(minValue, maxValue), from, to));
    }

    static List<GymQuestion> remade(JsonNode metadata, String question) {
        int from = (int) GymJson.integer(metadata, "source_base", 2, 36);
        int to = (int) GymJson.integer(metadata, "target_base", 2, 36);
        return List.of(question(GymJson.integer(metadata, "decimal_value", 0, LARGEST), from, to));
    }

    private static GymQuestion question(long value, int from, int to) {
        String given = Long.toString(value, from);
        String wanted = Long.toString(value, to);
        String brief = "%s_%d>%d=".formatted(given, from, to);
        return new GymQuestion(
                GymKind.BASE_CONVERSION,
                brief,
                List.of(PROMPT.formatted(name(from), given, name(to))),
                brief,
                wanted,
                Map.of(
                        "decimal_value", value,
                        "source_base", from,
                        "target_base", to,
                        "source_repr", given,
                        "target_repr", wanted));
    }

    private static String name(int base) {
        return switch (base) {
            case 2 -> "binary";
            case 16 -> "hexadecimal";
            default -> "base-" + base;
        };
    }
}
