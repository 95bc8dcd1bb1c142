package org.waggle.research.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.executor.Examples;

class OfReferenceTest {
    private static final Group GROUP = Examples.scored(0, 1, 2, 3).group();

    @Test
    void theReplyOfTheProblemIsJudgedAsACompletionOfIt() {
        Reward length = (group, context) -> Scores.of(group.completions().stream()
                .mapToDouble(completion -> completion.text().length())
                .toArray());
        // The answer of the examples' problem is 2.
        assertThat(new OfReference(length, "answer")
                        .score(GROUP, Examples.CONTEXT)
                        .values())
                .containsExactly(1, 1, 1, 1);
        assertThat(new OfReference(length, "model_reply").neededColumns(Set.of("answer", "model_reply")))
                .contains("model_reply");
        assertThatThrownBy(() -> new OfReference(length, "reply").score(GROUP, Examples.CONTEXT))
                .hasMessageStartingWith("Missing value: reply of problem 1+1");
    }
}
