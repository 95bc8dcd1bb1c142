package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.schema.BadRow;

class ImplicitPromptTest {
    private static JsonNode texts(String chosen, String rejected) {
        return JsonNodeFactory.instance.objectNode().put("c", chosen).put("r", rejected);
    }

    /** Messages of the user and the assistant in turn. */
    private static JsonNode conversations(String[] chosen, String[] rejected) {
        ObjectNode row = JsonNodeFactory.instance.objectNode();
        for (String column : new String[] {"c", "r"}) {
            String[] said = column.equals("c") ? chosen : rejected;
            for (int i = 0; i < said.length; i++) {
                row.withArray(column)
                        .addObject()
                        .put("role", i % 2 == 0 ? "user" : "assistant")
                        .put("content", said[i]);
            }
        }
        return row;
    }

    private static Problem problem(JsonNode row) throws BadRow {
        return new RowProblem(Settings.of(Map.of("chosen", "c", "rejected", "r")), true, false).of(row);
    }

    private static String reason(JsonNode row) {
        return catchThrowableOfType(BadRow.class, () -> problem(row)).reason();
    }

    /** Expected values are what TRL's extract_prompt gives. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `H: 2+2?~~A: It is 4.` | `H: 2+2?~~A: Go away.` | `H: 2+2?~~A:`  | ` It is 4.` | ` Go away.`
            `The sky is blue.`     | `The sky is green.`    | `The sky is`   | ` blue.`    | ` green.`
            `A: I am`              | `A: I'm`               | `A: I`         | ` am`        | `'m`
            `A: Yes, so`           | `A: Yes`               | `A: Ye`        | `s, so`      | `s`
            `A: \uD83D\uDE00`      | `A: \uD83D\uDE01`      | `A:`           | ` \uD83D\uDE00` | ` \uD83D\uDE01`
            """)
    void textsAreCutWhereTheyDiffer(String chosen, String rejected, String text, String better, String worse)
            throws BadRow {
        ImplicitPrompt shared = ImplicitPrompt.of(texts(chosen, rejected), "c", "r");

        assertThat(shared.text()).isEqualTo(text);
        assertThat(shared.chosen()).isEqualTo(better);
        assertThat(shared.rejected()).isEqualTo(worse);
        assertThat(problem(texts(chosen, rejected)).extra()).containsEntry("trained-part", "continuation");
    }

    @Test
    void conversationsAreCutBeforeTheLastMessage() throws BadRow {
        Problem problem =
                problem(conversations(new String[] {"a", "b", "c", "good"}, new String[] {"a", "b", "c", "bad"}));

        assertThat(RowMessages.contents(problem.chat())).containsExactly("a", "b", "c");
        assertThat(problem.extra()).isEqualTo(Map.of("chosen", "good", "rejected", "bad"));
    }

    @Test
    void aConversationMayBeJsonInAColumnOfText() throws BadRow {
        JsonNode row = conversations(new String[] {"a", "good"}, new String[] {"a", "bad"});

        assertThat(problem(texts(row.get("c").toString(), row.get("r").toString()))
                        .extra())
                .containsEntry("chosen", "good");
    }

    @Test
    void pairsWithoutACommonPromptOrACompletionAreRefused() {
        assertThat(reason(texts("Foo", "Bar")))
                .startsWith("columns 'c' and 'r' have no common prefix to use as the implicit prompt");
        assertThat(reason(texts("Foo", "Foo"))).isEqualTo("columns 'c' and 'r' are identical");
        assertThat(reason(conversations(new String[] {"a", "b", "c", "d"}, new String[] {"x", "b", "c", "d"})))
                .isEqualTo("columns 'c' and 'r' have different prompts (must be equal up to an assistant turn)");
        assertThat(reason(conversations(new String[] {"a", "b"}, new String[] {"a", " "})))
                .isEqualTo("column 'r' ends with a message whose content is empty (must be text)");
    }
}
