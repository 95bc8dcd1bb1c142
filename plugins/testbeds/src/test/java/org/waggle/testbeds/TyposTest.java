package org.waggle.testbeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;

class TyposTest {
    @ParameterizedTest
    @CsvSource({"a, b, 0", "b, c, 0.1", "c, a, 0.8"})
    void laterLettersAreMistypedMoreOften(String letter, String typo, double probability) {
        Typos task = new Typos("abc", 2, "{word}=", 0.8, 1, 0.5);
        Problem problem = new Problem("id", "", "a" + letter, Map.of());
        List<String> typed = IntStream.range(0, 4000)
                .mapToObj(draw -> task.demonstration(problem, new Seed(draw)))
                .toList();

        assertThat(typed).isSubsetOf("a" + letter, "a" + typo);
        assertThat(Collections.frequency(typed, "a" + typo) / 4000.0).isCloseTo(probability, within(0.02));
    }

    @Test
    void duplicateLettersAreRefused() {
        assertThatThrownBy(() -> new Typos("aba", 4, "{word}", 0.9, 1, 0.1))
                .hasMessageContaining("letters")
                .hasMessageContaining("without duplicates");
    }
}
