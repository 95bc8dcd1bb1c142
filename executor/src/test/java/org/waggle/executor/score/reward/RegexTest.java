package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Regex.Extent;

class RegexTest {
    @Test
    void theWholeCompletionOrAPartOfItMatches() {
        assertThat(Judged.by(new Regex("[0-9]+", Extent.WHOLE, UnfinishedReasoning.ZERO), "12", "a12", "12\n", ""))
                .containsExactly(1, 0, 0, 0);
        assertThat(Judged.by(new Regex("[0-9]+", Extent.PART, UnfinishedReasoning.ZERO), "12", "a12", "12\n", ""))
                .containsExactly(1, 1, 1, 0);
        assertThat(Judged.by(new Regex("(?s)a.*b", Extent.WHOLE, UnfinishedReasoning.ZERO), "a\nb"))
                .containsExactly(1);
    }

    @Test
    void textsThatWouldKeepABacktrackingMatcherBusyForeverAreDoneAtOnce() {
        assertThat(Judged.by(new Regex("(a+)+b", Extent.WHOLE, UnfinishedReasoning.ZERO), "a".repeat(100_000)))
                .containsExactly(0);
    }

    @Test
    void anExpressionThatIsNoneIsRefused() {
        assertThatThrownBy(() -> new Regex("(a", Extent.PART, UnfinishedReasoning.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid pattern: (a (must be an RE2 regular expression: missing closing ))");
        assertThatThrownBy(() -> new Regex("(a)\\1", Extent.PART, UnfinishedReasoning.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid pattern: (a)\\1 (must be an RE2 regular expression: invalid escape sequence)");
    }
}
