package org.waggle.driver.cli.inference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.storage.Json;

class TypedActionsTest {
    private final TypedActions actions;

    TypedActionsTest() throws JsonProcessingException {
        actions = new TypedActions(Json.parse("""
            [{"function": {"name": "query", "parameters": {"properties": {"sql": {"type": "string"}}}}},
             {"name": "find", "parameters": {"properties": {"n": {"type": "integer"}, "zip": {"type": "string"}}}}]\
            """));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        query SELECT a, b FROM t WHERE c='x'  | query | {"sql":"SELECT a, b FROM t WHERE c='x'"}
        query (SELECT 1)                      | query | {"sql":"(SELECT 1)"}
        query("a")                            | query | {"sql":"a"}
        query(sql="a, \\"b\\"")               | query | {"sql":"a, \\"b\\""}
        find(n=7, zip=10115)                  | find  | {"n":7,"zip":"10115"}
        find(zip='a, b',)                     | find  | {"zip":"a, b"}
        find {"n": [1, 2]}                    | find  | {"n":[1,2]}
        find                                  | find  | {}
        nope(x=true)                          | nope  | {"x":true}
        <tool_call>{"name": "find"}</tool_call> | find | {}
        find {"n": "3", "zip": "007"}         | find  | {"n":3,"zip":"007"}
        <tool_call>{"name": "find", "arguments": {"n": "3"}}</tool_call>             | find | {"n":3}
        <tool_call>{"name": "find", "arguments": {"zip": "a </think> b"}}</tool_call> | find | {"zip":"a </think> b"}
        <tool_call><function=find><parameter=n>3</parameter></function></tool_call>  | find | {"n":3}
        [TOOL_CALLS]find[ARGS]{"n": 3}        | find  | {"n":3}
        """)
    void callsAreParsed(String typed, String name, String arguments) {
        assertThat(actions.parse(typed)).isEqualTo(new Action("", List.of(new ToolCall(name, arguments))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"find 7", "find(n=1, 2)", "find {n: 1}", "find(n=1"})
    void aMistypedCallIsMalformed(String typed) {
        assertThat(actions.parse(typed).calls())
                .singleElement()
                .satisfies(call -> assertThat(call.error()).contains("must be NAME(key=value, ...)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "42", "queryless", " query is done", "It is 7 (seven)"})
    void otherTextIsAnAnswer(String typed) {
        assertThat(actions.parse(typed)).isEqualTo(new Action(typed));
    }

    @Test
    void withoutToolsEverythingIsText() throws JsonProcessingException {
        assertThat(new TypedActions(Json.parse("[]")).parse("take(key)")).isEqualTo(new Action("take(key)"));
    }

    @Test
    void theArgumentsOfAnyTextAreAJsonObject() throws JsonProcessingException {
        List<String> pieces =
                List.of("query", "find", "(", ")", "{", "}", "\"", "'", "\\", ",", "=", " ", "n", "1", "\n");
        for (int i = 0; i < 3000; i++) {
            Seed seed = new Seed(i);
            String typed = IntStream.range(0, 1 + i % 9)
                    .mapToObj(place -> pieces.get((int) seed.at(place).below(place == 0 ? 2 : pieces.size())))
                    .collect(Collectors.joining());
            for (ToolCall call : actions.parse(typed).calls()) {
                assertThat(Json.parse(call.arguments()).isObject()).as(typed).isTrue();
            }
        }
    }
}
