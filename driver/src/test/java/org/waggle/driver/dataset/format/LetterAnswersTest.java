package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.AutoMap;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Schema;

/** Quizzes whose choices are letters themselves, such as blood groups. */
class LetterAnswersTest {
    private static final String LIST = "'choices':['B','O','A']";
    private static final String NUMBERED = "'option1':'B','option2':'O','option3':'A'";
    private static final String LETTERED = "'option_a':'B','option_b':'O','option_c':'A'";

    private static JsonNode row(String choices, String answer) throws IOException {
        return new ObjectMapper()
                .readTree("{'question':'q',%s,'answer':'%s'}"
                        .formatted(choices, answer)
                        .replace('\'', '"'));
    }

    /** Returns the letter that the answer A becomes in a table with one other answer. */
    private static String readBeside(String other, String choices) throws BadRow, IOException {
        Schema schema = new Schema().add(row(choices, other)).add(row(choices, "A"));
        AutoMap<String> detected = new AutoMap<>();
        detected.putAll(DatasetFormats.roles(schema, "data"));
        return new RowProblem(Settings.of(detected), true, true)
                .of(row(choices, "A"))
                .answer();
    }

    @ParameterizedTest
    @ValueSource(strings = {LIST, NUMBERED, LETTERED})
    void aLetterThatNoChoiceIsLabelledWithShowsThatAllAnswersAreTexts(String choices) throws Exception {
        assertThat(readBeside("O", choices)).isEqualTo("C");
    }

    @ParameterizedTest
    @ValueSource(strings = {LIST, NUMBERED, "'option_a':'B','option_b':'C','option_c':'A'"})
    void aLetterThatMayMeanTwoChoicesIsRefused(String choices) {
        assertThatThrownBy(() -> readBeside("B", choices))
                .isInstanceOf(BadRow.class)
                .hasMessageContaining("the position of one choice and the text of another");
    }

    @Test
    void aStrayAnswerDoesNotTurnPositionsIntoTexts() throws Exception {
        String choices = "'choices':['1','2','3','4']";
        ObjectNode indexed = ((ObjectNode) row(choices, "")).put("answer", 2);
        AutoMap<String> detected = new AutoMap<>();
        detected.putAll(
                DatasetFormats.roles(new Schema().add(row(choices, "99")).add(indexed), "data"));

        assertThat(new RowProblem(Settings.of(detected), true, true).of(indexed).answer())
                .isEqualTo("C");
    }

    @Test
    void anEmptyChoiceDoesNotShiftTheAnswer() throws Exception {
        String gap = "'option1':'Red','option2':null,'option3':'Blue','option4':'Green'";
        String whole = gap.replace("null", "'Tan'");
        AutoMap<String> detected = new AutoMap<>();
        detected.putAll(DatasetFormats.roles(new Schema().add(row(whole, "1")).add(row(whole, "4")), "data"));
        RowProblem reader = new RowProblem(Settings.of(detected), true, true);

        assertThat(reader.of(row(gap, "3")).prompt()).contains("B. Blue");
        assertThat(reader.of(row(gap, "3")).answer()).isEqualTo("B");
        assertThat(reader.of(row(gap, "D")).answer()).isEqualTo("C");
        assertThatThrownBy(() -> reader.of(row(gap, "2"))).hasMessageContaining("one of the 3 choices");
    }

    @Test
    void aLetterIsOtherwiseALabel() throws Exception {
        assertThat(readBeside("C", LETTERED)).isEqualTo("A");
        assertThat(readBeside("C", "'option1':'oak','option2':'tin','option3':'ash'"))
                .isEqualTo("A");
    }
}
