package org.waggle.curation.preference;

import static java.lang.Double.NaN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.curation.preference.Decision.Action;

class RulesTest {
    @ParameterizedTest
    @CsvSource({
        "-2,   1,   1,   FLIPPED,  1,   2",
        "-2,   NaN, 0.8, FLIPPED,  0.8, 2",
        // The members dispute it; it is not among the weakest; it is weak but not contradicted.
        "-2,   3,   1,   SOFTENED, 0.9, 0",
        "-0.5, 0,   1,   SOFTENED, 0.9, 0",
        "0.5,  0,   0.6, SOFTENED, 0.6, 0.5",
        "3,    9,   1,   KEPT,     1,   3"
    })
    @Tag("slow")
    void strengthDecides(
            double strength, double deviation, double own, Action action, double probability, double margin) {
        Decision decision = new StrengthRule(-1, 1).decide(new Evidence(strength, deviation, NaN, NaN, own, NaN));

        assertThat(decision.action()).isEqualTo(action);
        assertThat(decision.targets()).isEqualTo(Map.of("chosen_probability", probability, "chosen_margin", margin));
    }

    @ParameterizedTest
    @CsvSource({
        " 1,  1, NaN, KEPT,    false",
        " 1, -1,  1,  KEPT,    true",
        " 1, -1, -1,  DROPPED, true",
        " 1,  0, NaN, DROPPED, true",
        "-1, -1, NaN, FLIPPED, false",
        "-1,  1, -1,  FLIPPED, true",
        "-1,  1,  1,  DROPPED, true",
        " 0,  1,  1,  DROPPED, false"
    })
    void goldNeedsOneOtherVote(double gold, double strength, double judge, Action action, boolean needsJudge) {
        assertThat(new ConsistencyRule()
                        .decide(new Evidence(strength, NaN, gold, judge, 1, NaN))
                        .action())
                .isEqualTo(action);
        assertThat(ConsistencyRule.needsJudge(strength, gold)).isEqualTo(needsJudge);
    }

    @ParameterizedTest
    @CsvSource({"-7,-0.7778,0.7778,FLIPPED", "7,-0.7778,0.7778,KEPT", "9,1,1,KEPT", "0,0,0,SOFTENED"})
    void tiedStrengthsOfAJudgeAreDecidedBySign(int grades, double flip, double soften, Decision.Action expected) {
        Evidence pair = new Evidence(grades / 9.0, NaN, NaN, NaN, 1, NaN);
        assertThat(new StrengthRule(flip, soften).decide(pair).action()).isEqualTo(expected);
    }
}
