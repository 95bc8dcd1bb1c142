package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.driver.dataset.format.ToolRowsTest.json;
import static org.waggle.driver.dataset.format.ToolRowsTest.problem;
import static org.waggle.driver.dataset.format.ToolRowsTest.roles;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Schema;

class MbppTest {
    private static final String ROW =
            "{%s:'Double it.','code':'f = 2','test_list':['assert f(1) == 2','assert f(2) == 4']}";

    @Test
    void thePromptShowsOnlyTheFirstTestInTrainingAndInference() throws IOException, BadRow {
        JsonNode row = json(ROW.formatted("'text'"));
        ObjectNode fromPandas = row.<ObjectNode>deepCopy().put("test_list", "['assert f(1) == 2', 'assert f(2) == 4']");

        assertThat(DatasetFormats.name(new Schema().add(row), roles(row))).isEqualTo("MBPP");
        assertThat(problem(row, true).extra()).containsEntry("completion", "f = 2");
        assertThat(List.of(
                        problem(row, false),
                        problem(fromPandas, false),
                        problem(json(ROW.formatted("'source_file':'a','prompt'")), false),
                        new InferenceRows(
                                        "text", InferenceRows.promptInputs(roles(row)), true, new PromptRecipe.Plain())
                                .problem(row)))
                .extracting(Problem::prompt)
                .containsOnly("Double it.\n\nassert f(1) == 2");
    }

    @Test
    void aPromptThatTheUserHasWrittenStaysAsItIs() throws IOException, BadRow {
        assertThat(problem(json(ROW.formatted("'text':'a','prompt'")), false).prompt())
                .isEqualTo("Double it.");
    }
}
