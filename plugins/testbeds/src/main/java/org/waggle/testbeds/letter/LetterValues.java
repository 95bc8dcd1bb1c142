package org.waggle.testbeds.letter;

import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.testbeds.SampledTask;

/**
 * Preferences between strings of six letters, each of which has a hidden value, as words have a sentiment. Letters
 * follow Zipf's law, so a reward model learns the frequent ones early and stays uncertain of the rare ones. All
 * completions have the same length, and the prompt, three random letters, does not affect the reward. With the gold
 * reward r* of {@link GoldValues}:
 *
 * <pre>P(y1 over y2) = σ((r*(y1) - r*(y2)) / label-temperature)</pre>
 *
 * <p>A problem's answer is a typical demonstration, not the best completion.
 */
@Doc("Synthetic preference data over strings of equal length, which a tiny reward model learns in seconds. The"
        + " gold-values reward is the ground truth.")
public record LetterValues(
        @Default("0") @Doc("Fraction of preference labels to flip, in [0, 1].")
        double labelNoise,

        @Default("0.25")
        @Doc("Temperature of the Bradley-Terry labels, > 0. Lower values follow the gold reward more closely.")
        double labelTemperature,

        long heldOut,

        @Default("0.1") @Doc("Fraction of prompts to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    private static final int PROMPT_LETTERS = 3;
    private static final double[] FREQUENCIES = IntStream.rangeClosed(1, GoldValues.ALPHABET)
            .mapToDouble(rank -> 1.0 / rank)
            .toArray();

    public LetterValues {
        Check.that(labelNoise >= 0 && labelNoise <= 1, "label-noise", labelNoise, "must be in [0, 1]");
        Check.that(labelTemperature > 0, "label-temperature", labelTemperature, "must be > 0");
        SampledTask.check(heldOut, heldOutShare, 0);
    }

    @Override
    public String draws() {
        return "letter-values";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        String prompt = question(
                seed,
                split,
                draw -> Optional.of(
                        letters(PROMPT_LETTERS, i -> (int) draw.at(i).below(GoldValues.ALPHABET))));
        return new Problem(prompt, prompt + "=", typical(seed.at("answer")), Map.of());
    }

    @Override
    public String completion(Problem problem, Seed seed) {
        return typical(seed);
    }

    private static String typical(Seed seed) {
        return letters(GoldValues.LENGTH, i -> seed.at(i).among(FREQUENCIES));
    }

    private static String letters(int count, IntUnaryOperator indexAt) {
        return IntStream.range(0, count)
                .mapToObj(i -> Character.toString('a' + indexAt.applyAsInt(i)))
                .collect(Collectors.joining());
    }

    @Override
    public boolean hasPreferences() {
        return true;
    }

    @Override
    public Preference preference(Problem problem, Seed seed) {
        String first = typical(seed.at("first"));
        String second = typical(seed.at("second"));
        return Annotator.label(
                first,
                second,
                (GoldValues.score(first) - GoldValues.score(second)) / labelTemperature,
                labelNoise,
                seed);
    }
}
