package org.waggle.executor.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.executor.tokenizer.CallSyntax.BARE;
import static org.waggle.executor.tokenizer.CallSyntax.TAGGED;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;

class CallSyntaxTest {
    private static final String CALL = "{\"name\": \"add\", \"arguments\": {\"a\": 1}}";
    private static final ToolCall ADD = new ToolCall("add", "{\"a\":1}");
    private static final List<String> PIECES =
            List.of("<tool_call>", "</tool_call>", CALL, "\"", "\\", "\n", "{", "}", "\"name\"", ":", "é😀", " ", "[");

    private static String tagged(String json) {
        return "<tool_call>\n" + json + "\n</tool_call>";
    }

    private static String randomText(Seed seed) {
        return IntStream.range(0, (int) seed.below(12))
                .mapToObj(i -> PIECES.get((int) seed.at(i).below(PIECES.size())))
                .collect(Collectors.joining());
    }

    @Test
    void taggedCallsAreTakenOutOfTheText() {
        assertThat(TAGGED.parse("Adding.\n" + tagged(CALL) + "\n" + tagged("{\"name\": \"now\"}")))
                .isEqualTo(new Action("Adding.", List.of(ADD, new ToolCall("now", "{}"))));
        assertThat(TAGGED.parse(CALL)).isEqualTo(new Action(CALL));
    }

    @Test
    void llamasCallIsTheWholeTurn() {
        String call = CALL.replace("arguments", "parameters");
        assertThat(BARE.parse("<|python_tag|>" + call)).isEqualTo(new Action("", List.of(ADD)));
        assertThat(BARE.parse("{\"name\": \"Ada\"}").calls()).isEmpty();
    }

    @Test
    void callsInTheReasoningAreText() {
        String reasoning = "<think>Maybe " + tagged(CALL);
        assertThat(TAGGED.parse(reasoning).calls()).isEmpty();
        assertThat(TAGGED.parse(reasoning + "</think>\n" + tagged(CALL)))
                .isEqualTo(new Action(reasoning + "</think>", List.of(ADD)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<tool_call>{\"name\": \"add\", </tool_call>",
                "<tool_call>{\"name\": \"add\"}",
                "<tool_call>[1]</tool_call>",
                "<tool_call>{\"name\": \"add\", \"arguments\": [1]}</tool_call>"
            })
    void aMalformedCallStaysInTheText(String text) {
        Action action = TAGGED.parse(text);
        assertThat(action.text()).isEqualTo(text);
        assertThat(action.calls())
                .singleElement()
                .satisfies(call -> assertThat(call.error()).contains("the tool call"));
    }

    @Test
    void anyArgumentSurvivesAndAnyTextParses() {
        for (int i = 0; i < 2000; i++) {
            String text = randomText(new Seed(i));
            String arguments = Json.line(Map.of("text", text));
            assertThat(TAGGED.parse(tagged("{\"name\": \"echo\", \"arguments\": %s}".formatted(arguments))))
                    .isEqualTo(new Action("", List.of(new ToolCall("echo", arguments))));
            for (CallSyntax syntax : CallSyntax.values()) {
                Action action = syntax.parse(text);
                assertThat(Chats.message(action).has("tool_calls")
                                || text.strip().equals(action.text().strip()))
                        .as(text)
                        .isTrue();
            }
        }
    }
}
