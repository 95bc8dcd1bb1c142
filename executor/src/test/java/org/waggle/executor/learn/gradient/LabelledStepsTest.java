package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Where labelled steps end, and what labels look like. */
class LabelledStepsTest {
    private static int[] ends(String separator, String text) {
        CharacterTokenizer characters = new CharacterTokenizer("0123456789+=;\n");
        try (Tokenizer tokenizer = Tokenizer.of(characters.rules(), characters.config(99))) {
            int[] tokens = tokenizer.encodeSequence(text);
            return new ReasoningSteps(separator).ends(tokenizer, tokens);
        }
    }

    @Test
    void aStepEndsBeforeItsSeparatorAndTheLastOneWithTheReply() {
        assertThat(ends(";", "1+1=2;23")).containsExactly(5, 8);
        assertThat(ends("\n", "1+1=2;23")).containsExactly(8);
        assertThat(ends("", "1;2")).containsExactly(3);
    }

    @Test
    void blankStepsAreNone() {
        assertThat(ends(";", ";1;;2;")).containsExactly(2, 6);
        assertThat(new ReasoningSteps(";").count(";;")).isEqualTo(1);
        assertThat(ends(";", ";;")).containsExactly(2);
    }

    @Test
    void labelsAreTruthsNumbersOrAListOfThem() {
        assertThat(Labels.parse("True")).containsExactly(1);
        assertThat(Labels.parse(" 0.25 ")).containsExactly(0.25);
        assertThat(Labels.parse("[true, 0, 1.0, False]")).containsExactly(1, 0, 1, 0);
    }

    @Test
    void wordsAreLabels() {
        assertThat(Labels.parse("yes")).containsExactly(1);
        assertThat(Labels.parse("Bad")).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "maybe", "2", "-1", "NaN", "[]", "[1, 2]", "[1", "[null]"})
    void otherLabelsAreRefused(String text) {
        assertThatThrownBy(() -> Labels.parse(text))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageStartingWith("Invalid label: " + text + " (must");
    }
}
