package org.waggle.testbeds.letter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;

class LetterValuesTest {
    private static List<Preference> pairs(double labelNoise) {
        LetterValues task = new LetterValues(labelNoise, 1e-9, 1, 0.1);
        Problem problem = task.problem(new Seed(1), Split.TRAIN, 0);
        return IntStream.range(0, 2000)
                .mapToObj(i -> task.preference(problem, new Seed(i)))
                .toList();
    }

    private static boolean isWrong(Preference pair) {
        return GoldValues.score(pair.chosen()) < GoldValues.score(pair.rejected());
    }

    @Test
    void aLetterCountsOnceAndAnotherLengthCosts() {
        // h is at index 7, and 77 mod 26 = 25; then follow 24 to 20.
        assertThat(GoldValues.score("hovcjq")).isEqualTo(4.8);
        assertThat(GoldValues.score("hhhhhh")).isEqualTo(1);
        assertThat(GoldValues.score("aaaa")).isEqualTo(-3);
    }

    @Test
    void completionsHaveOneLengthAndZipfDistributedLetters() {
        List<String> texts = pairs(0.5).stream().map(Preference::chosen).toList();

        assertThat(texts).allMatch(text -> text.matches("[a-z]{6}"));
        // 1 / (1 + 1/2 + … + 1/26) = 0.259, with a standard error of 0.004.
        assertThat(String.join("", texts).replaceAll("[^a]", "").length() / 12000.0)
                .isCloseTo(0.259, within(0.015));
    }

    @Test
    void coldLabelsAreWrongOnlyWhereNoiseFlipsThem() {
        assertThat(pairs(0)).noneMatch(LetterValuesTest::isWrong);
        assertThat(pairs(0.2).stream().filter(LetterValuesTest::isWrong).count() / 2000.0)
                .isCloseTo(0.2, within(0.03));
    }

    @Test
    void aTemperatureOfZeroIsRefused() {
        assertThatThrownBy(() -> new LetterValues(0, 0, 1, 0.1))
                .hasMessage("Invalid label-temperature: 0.0 (must be > 0)");
    }
}
