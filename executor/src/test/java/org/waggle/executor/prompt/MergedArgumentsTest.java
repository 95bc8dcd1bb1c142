package org.waggle.executor.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.storage.Json;

class MergedArgumentsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        integer | "5"  | 5
        integer | 5.0  | 5
        boolean | "true" | true
        integer | "A7" | "A7"
        integer | 5.5  | 5.5
        number  | 5.0  | 5.0
        string  | "5"  | "5"
        """)
    void anArgumentGetsTheTypeOfItsParameter(String type, String stored, String trained) throws IOException {
        ObjectNode chat = (ObjectNode) Json.parse("""
            {"tools": [{"name": "find", "parameters": {"properties": {"id": {"type": "%s"}}}}],
             "messages": [{"role": "assistant", "tool_calls": [{"name": "find", "arguments": {"id": %s}}]}]}
            """.formatted(type, stored));

        MergedArguments.separate(chat);

        assertThat(chat.at("/messages/0/tool_calls/0/arguments/id")).hasToString(trained);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"properties": {"a": {"type": "integer"}}}               | false | {"a":2.0,"b":null}   | {"a":2}
        {"anyOf": [{"$ref": "#/$defs/row"}, {"type": "null"}]}   | false | {"a":2.0,"b":null}   | {"a":2}
        {"type": "array", "items": {"$ref": "#/$defs/row"}}      | false | [{"a":"2","b":null}] | [{"a":2}]
        {"properties": {"a": {"type": ["string", "null"]}}}      | true  | {"a":null}           | {"a":null}
        {"properties": {"a": {"type": "string", "nullable": false}}} | false | {"a":null}       | {}
        {"type": "object"}                                       | false | {"a":null}           | {"a":null}
        {"type": "object"}                                       | true  | {"a":null}           | {}
        """)
    void nestedValuesFollowTheirSchemaOrElseTheSignsOfFilling(
            String schema, boolean isFilled, String stored, String trained) throws IOException {
        ObjectNode chat =
                (ObjectNode) Json.parse("""
            {"tools": [{"name": "find", "parameters": {"properties": {"filter": %s},
                        "$defs": {"row": {"properties": {"a": {"type": "integer"}, "b": {"type": "string"}}}}}}],
             "messages": [{"role": "user"%s},
                          {"role": "assistant", "tool_calls": [{"name": "find", "arguments": {"filter": %s}}]}]}
            """.formatted(schema, isFilled ? ", \"tool_calls\": null" : "", stored));

        MergedArguments.separate(chat);

        assertThat(chat.at("/messages/1/tool_calls/0/arguments/filter")).hasToString(trained);
    }
}
