package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Json;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.math.MathAnswer;

class AcceptedAnswersTest {
    private static final Numeric NUMERIC = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);

    private static double[] scores(Reward reward, String answer, String... completions) {
        return reward.score(Examples.group(new Problem("7", "q", answer, Map.of()), completions), Examples.CONTEXT)
                .values();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[\"12\",\"15\"]",
                " ['12', ' 15', '']",
                "{\"target\":[\"12\",\"15\"]}",
                "['12'\n '15']",
                "['12', None, '15']",
                "{'target': array(['12', '15'], dtype=object)}"
            })
    void everyVerifierAcceptsAnyListedAnswer(String answer) {
        for (Reward reward : List.of(
                new ExactMatch(true, UnfinishedReasoning.ZERO, false),
                new MathAnswer(UnfinishedReasoning.ZERO),
                NUMERIC)) {
            assertThat(scores(reward, answer, "12", "15", "13", "")).containsExactly(1, 1, 0, 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"15625", "2\\sqrt{3}", "\\frac{\\pi}{3}", "(1,3)", "[1, 3]", "x^3", "\\text{Paris}"})
    void aFormulaMeansTheSameInsideAList(String formula) {
        assertThat(scores(
                        new MathAnswer(UnfinishedReasoning.ZERO),
                        Json.line(List.of(formula)),
                        "So \\boxed{" + formula + "}",
                        "\\boxed{3}"))
                .containsExactly(1, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1, 2]", "[1 2]", "[None]", "[0, 1)", "[]", "[\"a\", 1]", "[[\"a\"]]", "[\"a\"] or b"})
    void otherBracketsAreOneAnswer(String answer) {
        assertThat(AcceptedAnswers.of(answer)).containsExactly(answer);
    }

    @Test
    void onlyAnObjectWithNothingButATargetIsUnwrapped() {
        assertThat(AcceptedAnswers.of("{'target': 'Paris'}")).containsExactly("Paris");
        for (String whole : List.of("{'tags':['a']}", "{'city':'a'}", "{'target':['a'],'limit':2}", "{1, 3}", "{}")) {
            assertThat(AcceptedAnswers.of(whole)).containsExactly(whole);
        }
    }

    @Test
    void exactMatchRequiresTheListItselfByDefault() {
        String list = "[\"ash\",\"oak\"]";
        assertThat(scores(new ExactMatch(false, UnfinishedReasoning.ZERO, false), list, list, "ash"))
                .containsExactly(1, 0);
        assertThat(scores(new ExactMatch(true, UnfinishedReasoning.ZERO, false), list, list, "ash"))
                .containsExactly(1, 1);
    }

    @Test
    void numericValidatesEveryListedAnswer() {
        assertThatThrownBy(() -> NUMERIC.validate(new Problem("7", "q", "[\"2\",\"two\"]", Map.of())))
                .hasMessageStartingWith("Invalid answer: 'two' of problem 7");
    }
}
