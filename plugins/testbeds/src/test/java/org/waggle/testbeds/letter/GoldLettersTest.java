package org.waggle.testbeds.letter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.executor.score.reward.Judged;

class GoldLettersTest {
    private static double score(String pairs, String reply) {
        return Judged.by(new GoldLetters(), new Problem("p1", "cf=", "", Map.of("pairs", pairs)), reply);
    }

    @Test
    void wantedPairsCountAndLettersOffTheLengthCost() {
        assertThat(score("cd fg", "cdfgcdfg")).isEqualTo(4);
        assertThat(score("cd fg", " cdxxxfgx\n")).isEqualTo(2);
        // One of two pairs, and two letters more or less than 8.
        assertThat(score("cd fg", "cdabea")).isCloseTo(1 - 1.2, within(1e-12));
        assertThat(score("cd fg", "cdabeaiuxo")).isCloseTo(1 - 1.2, within(1e-12));
        assertThat(score("cd fg", "")).isCloseTo(-4.8, within(1e-12));
    }

    @Test
    void aPairThatOccursFourTimesCostsOneWantedOrNot() {
        assertThat(score("cd fg", "cdcdcdcd")).isEqualTo(4 - 1);
        assertThat(score("cd fg", "cdcdcdfg")).isEqualTo(4);
        // xx occurs five times in six letters.
        assertThat(score("cd fg", "xxxxxxcd")).isEqualTo(1 - 1);
    }

    @Test
    void aProblemWithoutPairsIsRefused() {
        assertThatThrownBy(() -> score("cdf", "cd"))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid pairs: 'cdf' of problem p1 (must be pairs of letters, such as cd fg)");
    }

    @Test
    void aRepeatedPairIsRefused() {
        assertThatThrownBy(() -> score("cd cd", "cd"))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid pairs: 'cd cd' of problem p1 (must not repeat a pair)");
    }
}
