package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.TrlTokens;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Rows with weights, tools and listed steps, on a ChatML model. JSON is written with single quotes. */
class ChatRowsTest {
    private static final Tokenizer TOKENIZER = Tokenizer.open(Path.of("src/test/resources/golden/models/qwen3"));
    private static final String PLAIN =
            "{% for m in messages %}<|im_start|>{{ m.role }}:{{ m.content + '' }}<|im_end|>{{ '\\n' }}{% endfor %}"
                    + "{% if add_generation_prompt %}<|im_start|>assistant:{% endif %}";
    private static final String TOOLS = "{{ tools | tojson if tools is not none }}"
            + PLAIN.replace(
                    "<|im_end|>",
                    "{% for c in m.tool_calls or [] %}{{ c.function.name }}{{ c.function.arguments | tojson }}{% endfor %}<|im_end|>");
    private static final String CALL =
            "{'role':'assistant','content':null,'tool_calls':[{'function':{'name':'lamp','arguments':'{\\'on\\':1}'}}]}";
    private static final String RESULT = "{'role':'tool','content':'lit'}";
    private static final String TURN = "{'role':'assistant','content':'No.'},{'role':'user','content':'Do.'}";

    private static Prompts prompts(String template, ToolFormat format) {
        return new Prompts(
                TOKENIZER,
                ChatTemplate.of(Map.of(ChatTemplate.FILE, template)),
                new PromptRecipe.Chat("", Map.of(), format));
    }

    private static Prompts prompts(String template) {
        return prompts(template, ToolFormat.TEMPLATE);
    }

    private static Problem problem(String history, Map<String, String> extra) {
        String chat =
                "{'tools':[{'name':'lamp'}],'messages':[{'role':'system','content':'Help.'},{'role':'user','content':'lamp on'},%s]}"
                        .formatted(history);
        Map<String, String> json = new TreeMap<>(extra);
        json.replaceAll((key, value) -> value.replace('\'', '"'));
        return new Problem("id", "Do.", new Chat(chat.replace('\'', '"')), "", json);
    }

    private static String trained(TrainingSequence sequence) {
        return TOKENIZER
                .decodeVerbatim(IntStream.range(0, sequence.tokens().length)
                        .filter(i -> sequence.trained()[i])
                        .map(i -> sequence.tokens()[i])
                        .toArray())
                .replace("<|im_end|>", "$")
                .replace('"', '\'');
    }

    private static String sft(Prompts prompts, Problem problem, String completion) {
        prompts.validate(problem);
        return trained(new CompletionEncoder(prompts).conversation(problem, completion));
    }

    @Test
    void weightZeroMasksAnyTurnButNotAll() {
        String masked = TURN.replace("'No.'", "'No.','weight':0");
        Map<String, String> last = Map.of(ReservedExtra.REPLY, "{'role':'assistant','content':'Ok.','weight':0.0}");

        assertThat(sft(prompts(PLAIN), problem(TURN, Map.of()), "Ok.")).isEqualTo("No.$Ok.$");
        assertThat(sft(prompts(PLAIN), problem(masked, Map.of()), "Ok.")).isEqualTo("Ok.$");
        assertThat(sft(prompts(PLAIN), problem(TURN, last), "Ok.")).isEqualTo("No.$");
        assertThatThrownBy(() -> sft(prompts(PLAIN), problem(masked, last), "Ok."))
                .hasMessageContaining("no assistant turn with a weight above 0");
        assertThatThrownBy(() -> prompts(PLAIN).validate(problem(masked.replace(":0", ":0.5"), Map.of())))
                .hasMessage("Invalid weight of message 3: 0.5 (must be 0 or 1)");
    }

    @Test
    void aCompletionOfSeveralMessagesIsTrainedWithoutItsPromptAndToolResults() {
        Problem problem = problem(
                TURN,
                Map.of(
                        ReservedExtra.TRAINED,
                        ReservedExtra.COMPLETION_ONLY,
                        ReservedExtra.REPLY,
                        "[%s,%s,{'role':'assistant','content':'Ok.'}]".formatted(CALL, RESULT)));

        assertThat(sft(prompts(TOOLS), problem, "Ok.")).isEqualTo("lamp{'on': 1}$Ok.$");
    }

    @Test
    void aDocumentIsTrainedWholeWithoutTheTemplateAndEndsOnce() {
        for (String text : List.of("A fern.", "A fern.<|im_end|>")) {
            Problem document = new Problem("id", text, "", Map.of(ReservedExtra.TRAINED, ReservedExtra.WHOLE_TEXT));
            assertThat(sft(prompts(PLAIN), document, "")).isEqualTo(" fern.$");
        }
    }

    @Test
    void argumentsAreParsedUnlessTheTemplatePastesThemAsText() {
        Problem problem = problem(CALL + "," + RESULT, Map.of());
        Problem legacy =
                problem("{'role':'assistant','function_call':{'name':'lamp','arguments':''}}," + RESULT, Map.of());

        assertThat(sft(prompts(TOOLS), problem, "Ok.")).isEqualTo("lamp{'on': 1}$Ok.$");
        assertThat(sft(prompts(TOOLS), legacy, "Ok.")).isEqualTo("lamp{}$Ok.$");
        for (String pasted : List.of("arguments", "arguments + ''")) {
            assertThat(sft(prompts(TOOLS.replace("arguments | tojson", pasted)), problem, "Ok."))
                    .isEqualTo("lamp{'on':1}$Ok.$");
        }
        assertThatThrownBy(() -> prompts(TOOLS).validate(problem(CALL.replace(":1}", ":1} x"), Map.of())))
                .hasMessageStartingWith("Invalid tool call arguments of message 3: ");
    }

    @Test
    void toolTurnsThatTheTemplateOmitsAreRefusedAnywhere() {
        Problem earlier = problem(CALL + "," + RESULT, Map.of());

        assertThatThrownBy(() -> prompts(PLAIN).validate(earlier))
                .hasMessageContainingAll("the tool call of message 3", "prompts.tool-format");
        for (String key : List.of(ReservedExtra.REPLY, ReservedExtra.CHOSEN, ReservedExtra.REJECTED)) {
            assertThatThrownBy(() -> prompts(PLAIN).validate(problem(TURN, Map.of(key, CALL))))
                    .hasMessageContaining("the tool call of message 5");
        }
        assertThatThrownBy(() -> prompts(TOOLS.replace("in messages", "in messages if m.role != 'tool'"))
                        .validate(earlier))
                .hasMessageContaining("the tool result of message 4");
    }

    @Test
    void aNonstandardRoleMustAffectTheRenderedText() {
        Problem problem = problem("{'role':'critic','content':'lit'}", Map.of());
        String omitting = PLAIN.replace("in messages", "in messages if m.role != 'critic'");

        assertThat(sft(prompts(PLAIN), problem, "Ok.")).isEqualTo("Ok.$");
        assertThat(sft(prompts("{{ 'on' if messages[2].content == 'lit' }}" + omitting), problem, "Ok."))
                .isEqualTo("Ok.$");
        assertThatThrownBy(() -> prompts(omitting).validate(problem))
                .hasMessageStartingWith("Cannot render the role 'critic': the model's chat template leaves");
    }

    @Test
    void otherFamiliesToolTurnsAreConvertedUnlessTheTemplateReadsThem() {
        Prompts standard =
                prompts(TOOLS.replace("in messages", "in messages if m.role in 'system user assistant tool'"));
        Prompts glm = prompts(PLAIN.replace("{{ m.content", "{{ m.metadata }}:{{ m.content"));
        String expected = standard.text(problem(CALL + "," + RESULT, Map.of()));

        for (String role : List.of("observation", "tool_response", "function_response")) {
            Problem problem = problem(
                    "{'role':'assistant','metadata':'lamp','content':'{\\'on\\':1}'}," + RESULT.replace("tool", role),
                    Map.of());

            assertThat(standard.text(problem)).isEqualTo(expected);
            assertThat(sft(standard, problem, "Ok.")).isEqualTo("lamp{'on': 1}$Ok.$");
            assertThat(glm.text(problem)).contains("assistant:lamp:{\"on\":1}", role + "::lit");
            ObjectNode chat = Chats.tree(problem.chat());
            var asTrl = new TrlTokens(standard, chat).whole(chat.path(Chats.MESSAGES), chat.arrayNode());
            assertThat(TOKENIZER.decodeVerbatim(asTrl.ids()) + "<|im_start|>assistant:")
                    .isEqualTo(expected);
        }
    }

    @Test
    void aGlmCallInTheLastTurnIsTrainedWithItsNameOrRefused() {
        String call = "{'role':'assistant','metadata':'lamp','content':'%s'}";
        Problem json = problem(TURN, Map.of(ReservedExtra.REPLY, call.formatted("{\\'on\\':1}")));
        Problem python =
                problem(TURN, Map.of(ReservedExtra.REPLY, call.formatted("```python\\ntool_call(on=1)\\n```")));

        assertThat(sft(prompts(TOOLS), json, "{\"on\":1}")).isEqualTo("No.$lamp{'on': 1}$");
        assertThatThrownBy(() -> prompts(TOOLS).validate(python))
                .hasMessageStartingWith("Invalid tool call arguments of message 5: ");
    }

    @Test
    void taggedResultsGetOnePairOfTags() {
        String two = "<tool_response>\nlit\n</tool_response>\n<tool_response>\nhot\n</tool_response>";
        Problem problem = problem(CALL + "," + RESULT.replace("lit", two.replace("\n", "\\n") + "\\n"), Map.of());

        assertThat(prompts(PLAIN, ToolFormat.HERMES).text(problem)).contains("user:" + two + "<|im_end|>");
        assertThat(prompts(TOOLS).text(problem)).contains("tool:" + two + "\n<|im_end|>");
    }

    @Test
    void omittedDefinitionsInsideAMessageAreReported() {
        for (String tools : List.of("[{'function':{'name':'lamp'}}]", "'[{\\'name\\':\\'lamp\\'}]'")) {
            String chat = "{'messages':[{'role':'system','content':'','tools':%s},{'role':'user','content':'Do.'}]}"
                    .formatted(tools);
            Problem problem = new Problem("id", "Do.", new Chat(chat.replace('\'', '"')), "", Map.of());

            assertThat(prompts(TOOLS).omitted(problem))
                    .containsExactly("the tool definitions inside a message (move them to the column tools)");
            assertThat(prompts("{{ messages[0].tools }}" + PLAIN).omitted(problem))
                    .isEmpty();
        }
    }

    @Test
    void omittedDefinitionsAndReasoningAreReported() {
        Problem problem =
                problem(TURN, Map.of(ReservedExtra.REPLY, "{'role':'assistant','content':'Ok.','thinking':'Hm.'}"));

        assertThat(prompts(PLAIN).omitted(problem))
                .map(part -> part.replaceFirst(" \\(.*", ""))
                .containsExactly("the tool definitions", "the completion's reasoning");
        assertThat(prompts(TOOLS.replace("m.content", "m.thinking ~ m.content")).omitted(problem))
                .isEmpty();
        assertThat(prompts(TOOLS.replace("m.content + ''", "m.content if not m.tool_calls"))
                        .omitted(problem(CALL.replace("null", "'Sure.'"), Map.of())))
                .singleElement()
                .asString()
                .startsWith("the text beside a tool call");
    }

    @Test
    void aTemplateThatExpectsCallsAsTextGetsThemInItsModelsSyntax() {
        Problem problem = problem(CALL + "," + RESULT, Map.of());
        String granite = "<|start_of_role|>{{ tools | tojson }}" + PLAIN;
        String phi = "{{ messages[0].tools }}<|/tool|>" + PLAIN;
        String calls = "<|tool_call|>[{'name': 'lamp', 'arguments': {'on': 1}}]";

        assertThat(sft(prompts(granite), problem, "Ok.")).isEqualTo(calls + "$Ok.$");
        assertThat(sft(prompts(phi), problem, "Ok.")).isEqualTo(calls + "<|/tool_call|>$Ok.$");
        assertThat(prompts(phi).text(problem(TURN, Map.of()))).startsWith("[{\"name\": \"lamp\"}]<|/tool|>");
        assertThat(prompts(phi, ToolFormat.TEMPLATE_JSON).text(problem(TURN, Map.of())))
                .startsWith("<|/tool|>");
    }

    @Test
    void aToolFormatWritesToolsIntoTheMessages() {
        Problem problem = problem(String.join(",", CALL, RESULT, RESULT), Map.of());
        Prompts hermes = prompts(PLAIN, ToolFormat.HERMES);

        assertThat(sft(hermes, problem, "Ok."))
                .isEqualTo("<tool_call>\n{'name': 'lamp', 'arguments': {'on': 1}}\n</tool_call>$Ok.$");
        assertThat(hermes.text(problem))
                .contains(
                        "system:Help.\n\n",
                        "<tools>\n{\"name\": \"lamp\"}\n</tools>",
                        "user:<tool_response>\nlit\n</tool_response>\n<tool_response>");
        assertThat(sft(prompts(PLAIN, ToolFormat.LLAMA3_JSON), problem, "Ok."))
                .isEqualTo("{'name': 'lamp', 'parameters': {'on': 1}}$Ok.$");
    }

    @Test
    void aPairKeepsItsToolCallsAndTheTemplatesTailIfItsRowDoes() {
        Map<String, String> extra =
                new TreeMap<>(Map.of(ReservedExtra.CHOSEN, CALL, ReservedExtra.REJECTED, CALL.replace(":1", ":0")));
        CompletionEncoder encoder = new CompletionEncoder(prompts(TOOLS));

        assertThat(encoder.pair(problem(TURN, extra), new Preference("", "")))
                .map(ChatRowsTest::trained)
                .containsExactly("lamp{'on': 1}$", "lamp{'on': 0}$");
        extra.put(ReservedExtra.TEMPLATE_TAIL, "true");
        assertThat(encoder.pair(problem(TURN, extra), new Preference("", "")))
                .map(ChatRowsTest::trained)
                .containsExactly("lamp{'on': 1}$\n", "lamp{'on': 0}$\n");
    }

    @Test
    void listedStepsMayRepeatAndContainTheSeparator() {
        int[] tokens = TOKENIZER.encode("x\n1\n2\n2\n2");

        assertThat(IntStream.of(ReasoningSteps.locate(TOKENIZER, tokens, List.of("1\n2", "2", "2")))
                        .mapToObj(end -> TOKENIZER.decode(Arrays.copyOf(tokens, end))))
                .containsExactly("x\n1\n2", "x\n1\n2\n2", "x\n1\n2\n2\n2");
    }
}
