package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MathTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        She has 3, by rule 99.           | 99
        So it is \\boxed{\\frac{1}{x+2}}. | 1 / (x + 2)
        -\\sqrt{2}                       | -sqrt(2)
        [0, 1)                           | [0, 1)
        ["7", "8"]                       | 7 or 8
        """)
    void aGroundTruthIsShownAsTheRewardParsesIt(String groundTruth, String shown) {
        assertThat(MathText.ofGroundTruth(groundTruth)).isEqualTo(shown);
    }
}
