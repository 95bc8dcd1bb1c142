package org.waggle.executor.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** LFM2's first chat template lists the tools, but leaves calls to the assistant's text. */
class PythonicCallsTest {
    private static final Tokenizer TOKENIZER = Tokenizer.open(Path.of("src/test/resources/golden/models/llama-tied"));
    private static final String TEMPLATE =
            "List of tools: {{ tools | tojson }}{% for m in messages %}<|im_start|>{{ m.content }}{% endfor %}";
    private static final Chat OPENING = new Chat("""
        {"messages": [{"role": "user", "content": "Find it."}], "tools": [{"name": "find"}, {"name": "now"}]}""");

    private final Prompts prompts = new Prompts(
            TOKENIZER, ChatTemplate.of(Map.of(ChatTemplate.FILE, TEMPLATE)), new PromptRecipe.Chat("", Map.of()));

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @Test
    void callsAreWrittenAsAPythonListAndReadBack() {
        Action action = new Action(
                "",
                List.of(
                        new ToolCall("find", "{\"a\":\"it's \\\"x\\\"\",\"b\":true,\"c\":[1,2.5],\"d\":null}"),
                        new ToolCall("now", "{}")));
        ObjectNode chat = Chats.tree(OPENING);
        chat.withArray(Chats.MESSAGES).add(Chats.message(action));
        String written =
                "<|tool_call_start|>[find(a=\"it's \\\"x\\\"\", b=True, c=[1, 2.5], d=None), now()]<|tool_call_end|>";

        assertThat(prompts.text(new Problem("", "", new Chat(chat.toString()), "", Map.of())))
                .endsWith("Find it.<|im_start|>" + written);
        assertThat(new EpisodeFormat(prompts, OPENING).action(written)).isEqualTo(action);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"now()<|tool_call_end|>", "[now()<|tool_call_end|>", "[now()]", "[now(1)]<|tool_call_end|>"})
    void aMalformedListIsReportedWithItsForm(String rest) {
        String text = "<|tool_call_start|>" + rest;

        assertThat(new EpisodeFormat(prompts, OPENING).action(text))
                .isEqualTo(
                        new Action(text, List.of(ToolCall.malformed("the tool call must be [NAME(key=value, ...)]"))));
    }
}
