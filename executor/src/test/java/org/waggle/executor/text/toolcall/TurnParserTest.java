package org.waggle.executor.text.toolcall;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.executor.LinearTime;

class TurnParserTest {
    private static final CallSyntax TAGGED = TaggedJson.ONE_CALL;
    private static final String CALL = "{\"name\": \"add\", \"arguments\": {\"a\": 1}}";
    private static final ToolCall ADD = new ToolCall("add", "{\"a\":1}");
    private static final JsonNode TOOLS = tools("{\"type\": \"integer\"}");
    private static final List<String> PIECES = List.of(("<tool_call>~</tool_call>~" + CALL
                    + "~\"~'~\\~\\u00~\n~{~}~[~]~(~)~\"name\"~:~=~,~;~é😀~ ~f~1~<think>~</think>~[THINK]~<function=f>"
                    + "~</parameter> f~<tool_call>f<arg_key>a</arg_key><arg_value>~</arg_value> f"
                    + "~<parameter=a>~</function>~[TOOL_CALLS]~[ARGS]~[CALL_ID]~<|tool_call|>~<|python_tag|>~f.call("
                    + "~<|tool_call_start|>[~]<|tool_call_end|>~<|tool_call>call:f{a:~<|\"|>~ to=f~<|channel|>~<|message|>"
                    + "~<function_calls>~</function_calls>~<start_function_call>call:f{a:~<end_function_call>~{\"name\"")
            .split("~", -1));

    private static JsonNode tools(String schema) {
        return JsonCalls.parse("[{\"name\": \"add\", \"parameters\": {\"properties\": {\"a\": %s}}}]".formatted(schema))
                .orElseThrow();
    }

    private static Action parse(CallSyntax syntax, String text) {
        return new TurnParser(syntax, TOOLS).parse("", text).action();
    }

    private static String tagged(String json) {
        return "<tool_call>\n" + json + "\n</tool_call>";
    }

    private static String xml(String name, String value) {
        return tagged("<function=%s>\n<parameter=a>\n%s\n</parameter>\n</function>".formatted(name, value));
    }

    private static String randomText(Seed seed) {
        return IntStream.range(0, (int) seed.below(12))
                .mapToObj(i -> PIECES.get((int) seed.at(i).below(PIECES.size())))
                .collect(Collectors.joining());
    }

    @Test
    void taggedCallsAreTakenOutOfTheText() {
        assertThat(parse(TAGGED, "Adding.\n" + tagged(CALL) + "\n" + tagged("{\"name\": \"now\"}")))
                .isEqualTo(new Action("Adding.", List.of(ADD, new ToolCall("now", "{}"))));
        assertThat(parse(TAGGED, CALL)).isEqualTo(new Action(CALL));
        assertThat(parse(new TaggedJson(true), tagged("[%s, %s]".formatted(CALL, CALL)))
                        .calls())
                .containsExactly(ADD, ADD);
    }

    @Test
    void llamasCallsEndTheTurn() {
        String call = CALL.replace("arguments", "parameters");
        CallSyntax llama = new BareJson();
        assertThat(parse(llama, "<|python_tag|>" + call + "; " + call)).isEqualTo(new Action("", List.of(ADD, ADD)));
        assertThat(parse(llama, "Adding. " + call)).isEqualTo(new Action("Adding.", List.of(ADD)));
        assertThat(parse(llama, "<|python_tag|>add.call(a=\"1\")").calls()).containsExactly(ADD);
        assertThat(parse(llama, "I called " + call + " and got 2.").calls()).isEmpty();
        assertThat(parse(llama, "{\"name\": \"Ada\"}").calls()).isEmpty();
        assertThat(parse(llama, call + "}").calls()).containsExactly(ToolCall.malformed(JsonCalls.INVALID));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[TOOL_CALLS] [{\"name\": \"add\", \"arguments\": {\"a\": 1}, \"id\": \"abc123XYZ\"}]",
                "[TOOL_CALLS]add[CALL_ID]abc123XYZ[ARGS]{\"a\": 1}"
            })
    void mistralsCallsKeepTheirIds(String text) {
        assertThat(new TurnParser(new MistralCalls(), TOOLS).parse("", text + "[TOOL_CALLS]add[ARGS]{\"a\": 1}"))
                .isEqualTo(new TurnParser.Parsed(new Action("", List.of(ADD, ADD)), List.of("abc123XYZ", "")));
    }

    @Test
    void glmsCallsMayHaveLineBreaksBetweenTheirTagsOrNoArguments() {
        String call = "<tool_call>add\n<arg_key>a</arg_key>\n<arg_value>1</arg_value>\n</tool_call>";
        assertThat(parse(new GlmCalls(), "Adding." + call + "<tool_call>now</tool_call>"))
                .isEqualTo(new Action("Adding.", List.of(ADD, new ToolCall("now", "{}"))));
    }

    @Test
    void callsInTheReasoningAreText() {
        String reasoning = "<think>Maybe " + tagged(CALL);
        assertThat(parse(TAGGED, reasoning).calls()).isEmpty();
        assertThat(parse(TAGGED, reasoning + "</think>\n" + tagged(CALL)))
                .isEqualTo(new Action(reasoning + "</think>", List.of(ADD)));
        TurnParser parser = new TurnParser(TAGGED, TOOLS);
        assertThat(parser.parse("<think>\n", tagged(CALL)).action().calls()).isEmpty();
        assertThat(parser.parse("<think>\n", tagged(CALL) + "</think>" + tagged(CALL))
                        .action()
                        .calls())
                .containsExactly(ADD);
    }

    @Test
    void aClosingTagWithoutABlockIsNoReasoning() {
        assertThat(parse(TAGGED, tagged("{\"name\": \"find\", \"arguments\": {\"gene\": \"a </think> b\"}}")))
                .isEqualTo(new Action("", List.of(new ToolCall("find", "{\"gene\":\"a </think> b\"}"))));
        assertThat(Reasoning.split("", "a</think> b")).isEqualTo(new Reasoning("", "a</think> b"));
        assertThat(Reasoning.split("<think>\n", "a</think> b")).isEqualTo(new Reasoning("a", "b"));
        assertThat(Reasoning.split("", "[THINK] cut off")).isEqualTo(new Reasoning("cut off", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"$ref": "#/$defs/Point"}                              | {"x": 1} | {"x":1}
        {"anyOf": [{"$ref": "#/$defs/Loop"}, {"type": "null"}]} | 2        | 2
        {"$ref": "#/$defs/Absent"}                             | 2        | "2"
        {"allOf": [{"type": "integer"}]}                       | 3        | 3
        {"enum": [1, 2.5]}                                     | 2.5      | 2.5
        {"enum": ["1", "2"]}                                   | 2        | "2"
        {"const": true}                                        | True     | true
        """)
    void typesMayBeReferencedOrImplied(String schema, String text, String expected) {
        JsonNode tools = JsonCalls.parse("""
            [{"name": "add", "parameters": {"properties": {"a": %s}, "$defs": {
              "Point": {"type": "object"}, "Loop": {"oneOf": [{"$ref": "#/$defs/Loop"}, {"type": "integer"}]}}}}]
            """.formatted(schema)).orElseThrow();
        assertThat(new TurnParser(new XmlCalls(), tools)
                        .parse("", xml("add", text))
                        .action()
                        .calls())
                .containsExactly(new ToolCall("add", "{\"a\":%s}".formatted(expected)));
    }

    @Test
    void aNumberTooLargeForADoubleStaysANumber() {
        assertThat(parse(TAGGED, tagged(CALL.replace("1", "[1e400, -1e400, 0.5]")))
                        .calls())
                .containsExactly(new ToolCall("add", "{\"a\":[1e999,-1e999,0.5]}"));
    }

    /** The expected values are those of transformers' {@code ResponseParser}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"type": "integer"}                                  | 3      | 3        | 3
        {"type": "integer"}                                  | 3.0    | 3        | 3
        {"type": "integer"}                                  | 3.5    | "3.5"    | "3.5"
        {"type": "number"}                                   | 1.5    | 1.5      | 1.5
        {"type": "number"}                                   | 1e3    | 1000     | 1000
        {"type": "number"}                                   | nan    | "nan"    | "nan"
        {"type": "boolean"}                                  | False  | false    | false
        {"type": "array"}                                    | [1, 2] | [1,2]    | [1,2]
        {"type": "string"}                                   | 007    | "007"    | "007"
        {"type": "integer", "nullable": true}                | None   | null     | null
        {"type": ["string", "integer"]}                      | 3      | "3"      | 3
        {"anyOf": [{"type": "null"}, {"type": "object"}]}    | {}     | {}       | {}
        {}                                                   | 3      | "3"      | "3"
        """)
    void argumentsTakeTheSchemasTypes(String schema, String text, String quoted, String unquoted) {
        String json = tagged("{\"name\": \"add\", \"arguments\": {\"a\": \"%s\"}}".formatted(text));
        assertThat(new TurnParser(TAGGED, tools(schema))
                        .parse("", json)
                        .action()
                        .calls())
                .containsExactly(new ToolCall("add", "{\"a\":%s}".formatted(quoted)));
        assertThat(new TurnParser(new XmlCalls(), tools(schema))
                        .parse("", xml("add", text))
                        .action()
                        .calls())
                .containsExactly(new ToolCall("add", "{\"a\":%s}".formatted(unquoted)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        0 ~ <tool_call>{"name": "add", </tool_call>
        0 ~ <tool_call>{"name": "add"}
        0 ~ <tool_call>[1]</tool_call>
        0 ~ <tool_call>{"name": "add", "arguments": [1]}</tool_call>
        1 ~ <tool_call>{"name": "add"}</tool_call>
        1 ~ <tool_call><function=add><parameter=a>1</function></tool_call>
        1 ~ <tool_call><function=add><parameter=a>1</parameter>
        2 ~ [TOOL_CALLS]add[ARGS]{"a":
        2 ~ [TOOL_CALLS]
        3 ~ <|tool_call|>[{"name": "add"}, 1]
        4 ~ <function_calls>add(1)</function_calls>
        5 ~ <start_function_call>call:add{a:<escape>1}<end_function_call>
        6 ~ <|tool_call>call:add{a:<|"|>1}<tool_call|>
        7 ~ <|tool_call_start|>add(a=1)<|tool_call_end|>
        8 ~ <|channel|>commentary to=functions.add<|message|>{"a":
        9 ~ <tool_call>{"name": "add"}</tool_call>
        9 ~ <tool_call>add<arg_key>a</arg_key>1</tool_call>
        9 ~ <tool_call>add<arg_key>a</arg_key><arg_value>1</tool_call>
        9 ~ <tool_call>add
        """)
    void aMalformedCallStaysInTheText(int syntax, String text) {
        Action action = parse(CallSyntax.all().get(syntax), text);
        assertThat(action.text()).isEqualTo(text);
        assertThat(action.calls())
                .singleElement()
                .satisfies(call -> assertThat(call.error()).contains("the tool call"));
    }

    @Test
    void anyArgumentSurvivesEverySyntax() {
        UnaryOperator<String> json = text -> Json.line(Map.of("name", "echo", "arguments", Map.of("a", text)));
        Map<CallSyntax, UnaryOperator<String>> writers = new HashMap<>(Map.of(
                TAGGED,
                text -> tagged(json.apply(text)),
                new XmlCalls(),
                text -> xml("echo", text),
                new MistralCalls(),
                text -> "[TOOL_CALLS]echo[ARGS]" + Json.line(Map.of("a", text)),
                new MarkedJson(),
                text -> "<|tool_call|>[" + json.apply(text) + "]<|/tool_call|>",
                PythonicCalls.LINES,
                text -> "<function_calls>echo(a=" + Json.line(text) + ")</function_calls>",
                PythonicCalls.LIST,
                text -> "<|tool_call_start|>[echo(a=" + Json.line(text) + ")]<|tool_call_end|>",
                GemmaCalls.GEMMA4,
                text -> "<|tool_call>call:echo{a:<|\"|>" + text + "<|\"|>}<tool_call|>",
                GemmaCalls.FUNCTION_GEMMA,
                text -> "<start_function_call>call:echo{a:<escape>" + text + "<escape>}<end_function_call>",
                new HarmonyCalls(),
                text -> "<|channel|>commentary to=functions.echo<|message|>" + Json.line(Map.of("a", text)),
                new BareJson(),
                json));
        writers.put(
                new GlmCalls(),
                text -> "<tool_call>echo<arg_key>a</arg_key><arg_value>" + text + "</arg_value></tool_call>");
        assertThat(writers).containsOnlyKeys(CallSyntax.all());
        for (int i = 0; i < 1000; i++) {
            // The XML syntax cannot quote the end of a call, nor Gemma 4's its own quotation mark.
            String text = randomText(new Seed(i)).replace("</function>", "").replace("<|\"|>", "");
            ToolCall call = new ToolCall("echo", Json.line(Map.of("a", text)));
            writers.forEach((syntax, writer) -> assertThat(parse(syntax, writer.apply(text) + writer.apply(text)))
                    .as("%s in %s", text, syntax)
                    .isEqualTo(new Action("", List.of(call, call))));
        }
    }

    @Test
    @Tag("slow")
    void anyTextParsesAndOnlyCallsLeaveIt() {
        for (int i = 0; i < 3000; i++) {
            String text = randomText(new Seed(i));
            for (CallSyntax syntax : CallSyntax.all()) {
                Action action = parse(syntax, text);
                assertThat(Chats.message(action).has("tool_calls")
                                || text.strip().equals(action.text().strip()))
                        .as("%s in %s", text, syntax)
                        .isTrue();
            }
        }
    }

    @Test
    @Tag("slow")
    void repeatedMarkersTakeLinearTime() {
        for (String piece : PIECES) {
            LinearTime.assertUpTo(200_000, length -> {
                String text = "<function_calls>f(a=" + piece.repeat(length / piece.length());
                CallSyntax.all()
                        .forEach(
                                syntax -> assertThat(parse(syntax, text).text()).startsWith("<function_calls>"));
            });
        }
    }
}
