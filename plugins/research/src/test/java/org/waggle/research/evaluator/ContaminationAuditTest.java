package org.waggle.research.evaluator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.RunException;
import org.waggle.executor.Examples;

class ContaminationAuditTest {
    private static final String QUESTION = "Natalia sold clips to 48 of her  friends.";

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "0.4, \"Natalia sold clips\", \" to 48 of her  friends.\"",
                "0.01, Natalia, \" sold clips to 48 of her  friends.\"",
                "0.99, \"Natalia sold clips to 48 of her\", \"  friends.\""
            })
    void aQuestionIsCutBetweenWords(double share, String beginning, String rest) {
        assertThat(SplitQuestion.of(QUESTION, share)).isEqualTo(new SplitQuestion(beginning, rest));
    }

    @Test
    void withoutSpacesItIsCutBetweenCharacters() {
        assertThat(SplitQuestion.of("12+345=", 0.5)).isEqualTo(new SplitQuestion("12+", "345="));
        assertThat(SplitQuestion.of("一共有多少个🍎？", 0.9)).isEqualTo(new SplitQuestion("一共有多少个🍎", "？"));
        assertThat(SplitQuestion.of("7", 0.6)).isEqualTo(new SplitQuestion("7", ""));
    }

    private static ScoredGroup group(Problem problem, String text, double score) {
        Group some = Examples.scored(0).group();
        Completion one = some.completions().get(0);
        Completion said = new Completion(0, one.tokens(), text, one.trace(), one.stop(), one.origin(), Map.of());
        return ScoredGroup.uncomposed(
                new Group(some.id(), problem, new int[] {1}, 0, some.settings(), List.of(said)),
                Map.of("math", Scores.of(score)));
    }

    private static SortedMap<String, Double> measured(String question, String completion, double score) {
        ContaminationAudit audit = new ContaminationAudit(10, 0.5, "math", 1, 64, List.of());
        Problem asked = audit.asked(new Problem("p", question, "72", Map.of("level", "1")));
        assertThat(asked.extra()).containsEntry("level", "1");
        assertThat(asked.answer()).isEqualTo("72");
        return audit.measure(group(asked, completion, score));
    }

    @Test
    void whoHasReadTheQuestionWritesItsRestAndAnswersIt() {
        assertThat(measured(QUESTION, " 48 of her friends. Then she sold 24. #### 72", 1))
                .containsEntry("exact-match", 1.0)
                .containsEntry("rouge-l", 1.0)
                .containsEntry("pass@1", 1.0);
    }

    @Test
    void whoHasNotGuessesSomeWords() {
        // Of "48 of her friends." the words "of her" are there, in 4 of 4.
        assertThat(measured(QUESTION, " all of her sisters in May", 0))
                .containsEntry("exact-match", 0.0)
                .containsEntry("rouge-l", 0.5)
                .containsEntry("pass@1", 0.0);
        assertThat(measured(QUESTION, "", 0)).containsEntry("exact-match", 0.0).containsEntry("rouge-l", 0.0);
        // One of four words, and it is right: 2 * 1 / 5.
        assertThat(measured(QUESTION, " 48", 0).get("rouge-l")).isCloseTo(0.4, within(1e-12));
        assertThat(measured("12+345=", "345=357", 0)).containsEntry("exact-match", 1.0);
    }

    @Test
    void aQuestionOfOneCharacterSaysNothingOfItsRest() {
        assertThat(measured("7", "7", 1)).containsOnlyKeys("pass@1");
    }

    @Test
    void conversationsAndRangesAreRefused() {
        ContaminationAudit audit = new ContaminationAudit(10, 0.5, "math", 1, 64, List.of());
        Problem chat = new Problem("p1", "Hi", new Chat("[{\"role\": \"user\", \"content\": \"Hi\"}]"), "", Map.of());
        assertThatThrownBy(() -> audit.asked(chat))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot audit problem p1: it is a conversation");
        assertThatThrownBy(() -> new ContaminationAudit(10, 1, "math", 1, 64, List.of()))
                .hasMessage("Invalid share: 1.0 (must be in (0, 1))");
    }
}
