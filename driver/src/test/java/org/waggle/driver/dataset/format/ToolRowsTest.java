package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** The layouts of published tool datasets. Rows are JSON with single quotes. */
class ToolRowsTest {
    private static final String CALL = "{'name':'tide','arguments':{'port':'Cork'}}";
    private static final String WRAPPED = "{'type':'function','function':%s}".formatted(CALL);

    static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text.replace('\'', '"'));
    }

    static Map<String, String> roles(JsonNode row) {
        return DatasetFormats.roles(new Schema().add(row), "data");
    }

    static Problem problem(JsonNode row, boolean isSupervised) throws BadRow {
        return new RowProblem(Settings.of(roles(row)), true, isSupervised).of(row);
    }

    private static ObjectNode xlam() throws IOException {
        String tools = "[{'name':'tide','parameters':{'port':{'type':'str'},'days':{'type':'List[int], optional'}}}]";
        return ((ObjectNode) json("{'query':'Tide?'}"))
                .put("answers", json("[%s]".formatted(CALL)).toString())
                .put("tools", json(tools).toString());
    }

    @Test
    void xlamsAnswersAreTheGroundTruthAndTheSupervisedCalls() throws IOException, BadRow {
        Problem supervised = problem(xlam(), true);
        Problem sampled = problem(xlam(), false);

        assertThat(DatasetFormats.name(new Schema().add(xlam()), roles(xlam()))).isEqualTo("xLAM");
        assertThat(ReservedExtra.json(supervised, ReservedExtra.REPLY))
                .isEqualTo(json("{'role':'assistant','content':'','tool_calls':[%s]}".formatted(WRAPPED)));
        assertThat(json(sampled.answer())).containsExactly(json(CALL));
        assertThat(roles(json("{'query':'text','answers':'text','tools':'text'}")))
                .as("a table, of which only the types are known")
                .isEqualTo(roles(xlam()));
        assertThat(sampled.extra()).isEmpty();
        assertThat(sampled.chat()).isEqualTo(supervised.chat());
    }

    @Test
    void xlamsToolsBecomeJsonSchemasInTrainingAndInference() throws IOException, BadRow {
        Problem problem = problem(xlam(), true);

        assertThat(Chats.tree(problem.chat()).path("tools")).containsExactly(json("""
                {'type':'function','function':{'name':'tide','parameters':{'type':'object','required':['port'],
                 'properties':{'port':{'type':'string'},'days':{'type':'array','items':{'type':'integer'}}}}}}"""));
        assertThat(new InferenceRows("query", InferenceRows.promptInputs(roles(xlam())), true, new PromptRecipe.Plain())
                        .problem(xlam())
                        .chat())
                .isEqualTo(problem.chat());
        JsonNode standard = json("{'name':'f','parameters':{'type':'object','properties':{}}}");
        assertThat(Xlam.schema(standard)).isEqualTo(standard);
    }

    @ParameterizedTest
    @CsvSource({"tool_call, tool_response", "function_call, observation"})
    void callMessagesJoinTheAssistantsTurn(String callRole, String resultRole) throws IOException, BadRow {
        String call = "{'role':'%s','content':'%s'}".formatted(callRole, CALL.replace("'", "\\'"));
        JsonNode row = json("""
                {'messages':[{'role':'user','content':'Tide?'},{'role':'assistant','content':'Wait.'},%1$s,%1$s,
                 {'role':'%2$s','content':'3'},{'role':'%2$s','content':'1'},%1$s]}""".formatted(call, resultRole));

        Problem problem = problem(row, true);

        assertThat(Chats.tree(problem.chat()).path("messages")).isEqualTo(json("""
                [{'role':'user','content':'Tide?'},{'role':'assistant','content':'Wait.','tool_calls':[%1$s,%1$s]},
                 {'role':'tool','content':'3'},{'role':'tool','content':'1'}]""".formatted(WRAPPED)));
        assertThat(ReservedExtra.json(problem, ReservedExtra.REPLY).path("tool_calls"))
                .containsExactly(json(WRAPPED));
    }

    @Test
    void aGlmCallInTheLastTurnKeepsItsName() throws IOException, BadRow {
        String row = "{'messages':[{'role':'user','content':'Tide?'},%s]}";
        String call = "{'role':'assistant','metadata':'tide','content':'{}'}";

        assertThat(ReservedExtra.json(problem(json(row.formatted(call)), true), ReservedExtra.REPLY))
                .isEqualTo(json(call));
        for (String other : new String[] {"''", "null", "{'model':'m'}"}) {
            assertThat(problem(json(row.formatted(call.replace("'tide'", other))), true)
                            .extra())
                    .doesNotContainKey(ReservedExtra.REPLY);
        }
    }

    @Test
    void aMaskedCallStaysMasked() throws IOException, BadRow {
        JsonNode messages = RowMessages.conversation(
                json("[{'role':'assistant','content':'Wait.'},{'role':'tool_call','loss':false,'content':%s}]"
                        .formatted(CALL)),
                "messages");

        assertThat(messages).map(message -> message.path("weight").asInt(1)).containsExactly(1, 0);
    }

    @ParameterizedTest
    @CsvSource({"<tools>tide</tools>, false", "<tools>wind</tools>, true", "Use tide., true"})
    void toolsThatTheSystemMessageListsAreNotRepeated(String system, boolean isPassed) throws IOException, BadRow {
        JsonNode row = json("""
                {'conversations':[{'from':'system','value':'%s'},{'from':'human','value':'Tide?'}],
                 'tools':[{'type':'function','function':{'name':'tide'}}]}""".formatted(system));

        assertThat(Chats.tree(problem(row, false).chat()).has("tools")).isEqualTo(isPassed);
    }
}
