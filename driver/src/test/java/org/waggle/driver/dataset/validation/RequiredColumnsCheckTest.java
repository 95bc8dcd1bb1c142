package org.waggle.driver.dataset.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.format.RowProblem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.Length;

class RequiredColumnsCheckTest {
    private static final RequiredColumns REPLY =
            new RequiredColumns(true, false, false, new TreeMap<>(), new TreeMap<>());
    private static final RequiredColumns PAIR =
            new RequiredColumns(false, true, false, new TreeMap<>(), new TreeMap<>());

    private static void check(Dataset settings, RequiredColumns required, String json, boolean heldOut)
            throws Exception {
        JsonNode row = new ObjectMapper().readTree(json.replace('\'', '"'));
        new RequiredColumnsCheck(settings, required).check(row, new RowProblem(settings, true, false).of(row), heldOut);
    }

    private static String reason(Dataset settings, RequiredColumns required, String json) {
        return catchThrowableOfType(BadRow.class, () -> check(settings, required, json, false))
                .reason();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            prompt   | completion | {'prompt': 'q', 'completion': null}                     | column 'completion' is null
            prompt   | completion | {'prompt': 'q', 'completion': ' '}                      | column 'completion' is empty
            prompt   | answer     | {'prompt': 'q', 'answer': ''}                           | column 'answer' is empty
            prompt   | answer     | {'prompt': 'q'}                                         | it has no column 'answer' (it has: prompt)
            messages | tools      | {'messages': [{'role': 'user', 'content': 'q'}]}        | the conversation doesn't end with an assistant message that has text
            """)
    void aReplyIsNeededToLearnFromIt(String question, String other, String row, String reason) {
        Dataset settings = Settings.of(Map.of(question, question, other, other));

        assertThat(reason(settings, REPLY, row)).isEqualTo(reason);
        assertThatCode(() -> check(settings, REPLY, row, true)).doesNotThrowAnyException();
        assertThatCode(() -> check(settings, PAIR, row, true)).doesNotThrowAnyException();
    }

    @Test
    void aPairNeedsBothRepliesRightAfterTheQuestion() {
        Dataset settings = Settings.of(Map.of("prompt", "p", "chosen", "c", "rejected", "r"));
        String turns = "[{'role': 'user', 'content': 'q'}, {'role': 'assistant', 'content': 'a'},"
                + " {'role': 'user', 'content': 'more'}, {'role': 'assistant', 'content': 'b'}]";

        assertThat(reason(settings, PAIR, "{'p': 'q', 'c': 'a', 'r': null}")).isEqualTo("column 'r' is null");
        assertThat(reason(settings, PAIR, "{'p': 'q', 'c': " + turns + ", 'r': 'b'}"))
                .isEqualTo("column 'c' has turns after the prompt that the other completion lacks");
        assertThatCode(() -> check(settings, PAIR, "{'p': 'more', 'c': " + turns + ", 'r': 'b'}", false))
                .doesNotThrowAnyException();
    }

    @Test
    void anAnswerIsNeededWhereARewardComparesWithIt() throws Exception {
        Dataset settings = Settings.of(Map.of("prompt", "p", "answer", "a"));

        assertThat(reason(
                        settings,
                        RequiredColumns.of(
                                settings, Map.of("right", new ExactMatch(false, UnfinishedReasoning.ZERO, false))),
                        "{'p': 'q', 'a': null}"))
                .isEqualTo("column 'a' is null (the reward right needs it)");
        check(
                settings,
                RequiredColumns.of(settings, Map.of("brief", new Length(0, 1, 9))),
                "{'p': 'q', 'a': null}",
                false);
        assertThat(reason(
                        settings,
                        RequiredColumns.of(
                                settings, Map.of("right", new ExactMatch(false, UnfinishedReasoning.ZERO, false))),
                        "{'p': 'q', 'a': ' '}"))
                .isEqualTo("column 'a' is empty (the reward right needs it)");
    }

    @Test
    void whatIsNullIsAbsentButAnEmptyTextIsNot() throws Exception {
        Dataset settings = Settings.of(Map.of("prompt", "p", "answer", "a", "tests", "t", "level", "l"));
        JsonNode row = new ObjectMapper().readTree("{\"p\": \"q\", \"a\": null, \"t\": \"\"}");
        JsonNode empty = new ObjectMapper().readTree("{\"p\": \"q\", \"a\": \"\", \"t\": 0, \"l\": false}");
        RequiredColumnsCheck needs = new RequiredColumnsCheck(settings, REPLY);

        assertThat(needs.absent(row, new RowProblem(settings, true, false).of(row)))
                .containsExactly("answer", "level");
        assertThat(needs.absent(empty, new RowProblem(settings, true, false).of(empty)))
                .isEmpty();
    }
}
