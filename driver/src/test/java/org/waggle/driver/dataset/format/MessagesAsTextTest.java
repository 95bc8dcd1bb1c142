package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;

class MessagesAsTextTest {
    @Test
    void aConversationIsReadAsNumPyPrintsIt() throws BadRow, IOException {
        String cell = """
            [{'role': 'user', 'content': "None's {a} {b}\\xa0\\\\x41 $1", 'tool_calls': None}
             {'role': 'assistant', 'content': '', 'tool_calls': array([{'name': 'f', 'arguments': {'on': True}}],
                   dtype=object)}   ]""";

        assertThat(read(cell)).isEqualTo(Json.parse("""
            [{"role": "user", "content": "None's {a} {b}\\u00a0\\\\x41 $1", "tool_calls": null},
             {"role": "assistant", "content": "", "tool_calls": [{"name": "f", "arguments": {"on": true}}]}]"""));
    }

    @Test
    void aLongMessageWithManyEscapesIsRead() throws BadRow {
        JsonNode messages = read("[{'role': 'user', 'content': '%s'}]".formatted("a\\n".repeat(100_000)));

        assertThat(messages.at("/0/content").asText()).isEqualTo("a\n".repeat(100_000));
    }

    @Test
    void anAbbreviatedArrayIsRefused() {
        assertThatThrownBy(() -> read("[{'role': 'user', 'content': 'a'} ... {'role': 'user', 'content': 'z'}]"))
                .hasMessageContaining("save nested data as JSONL");
    }

    @Test
    void callsAsTextMayBeBlankOrASingleOne() throws BadRow {
        JsonNode messages = read("""
            [{'role': 'user', 'content': 'a', 'tool_calls': ''}, {'role': 'user', 'content': 'b', 'tool_calls': 'null'},
             {'role': 'assistant', 'content': '', 'tool_calls': '{"name": "f"}'}]""");

        assertThat(messages.findValues("tool_calls")).singleElement().hasToString("[{\"name\":\"f\"}]");
    }

    private static JsonNode read(String cell) throws BadRow {
        return RowMessages.of(Json.tree(Map.of("prompt", cell)), "prompt");
    }
}
