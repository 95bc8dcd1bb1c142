package org.waggle.executor.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.ToolCall;
import org.waggle.executor.text.toolcall.CallSyntax;
import org.waggle.executor.text.toolcall.TurnParser;

/** In these texts, a word in square brackets stands for the special token of that name. */
class HarmonyTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> NAMES =
            List.of("start", "channel", "constrain", "message", "end", "call", "return");
    private static final Tokenizer TOKENIZER = tokenizer();
    private static final String THOUGHT = "[channel]analysis[message]Hm.[end][start]assistant";
    private static final String ANSWERED = THOUGHT + "[channel]final[message]7[return]";

    private static Tokenizer tokenizer() {
        try {
            ObjectNode rules =
                    (ObjectNode) JSON.readTree(new File("src/test/resources/golden/models/llama-tied/tokenizer.json"));
            int id = rules.path("model").path("vocab").size();
            for (String name : NAMES) {
                ObjectNode token = rules.path("added_tokens").get(0).deepCopy();
                rules.withArray("added_tokens").add(token.put("id", id++).put("content", "<|" + name + "|>"));
            }
            return Tokenizer.of(rules.toString(), "{\"eos_token\": \"<|return|>\"}");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int[] tokens(String text) {
        return TOKENIZER.encode(text.replaceAll("\\[(\\w+)]", "<|$1|>"));
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            [channel]final[message]7[return]; 7
            [channel]analysis[message]Hm.[end][start]assistant[channel]final[message]7[return]; <think>Hm.</think>7
            [channel]analysis[message]a[end][start]assistant[channel]analysis[message]b[return]; <think>a~b
            [channel]commentary[message]Wait.[end][start]assistant[channel]final[message]7; Wait.~7
            [channel]analysis[message]Hm.[channel]final[message]7; <think>Hm.</think>7
            [channel]final [constrain]json[message]{}[return]; {}
            the rest of a prefill[return]; the rest of a prefill
            [channel]final[message]7[end]8; 7~8
            """)
    void analysisBecomesAReasoningBlockAndOtherChannelsTheAnswer(String turn, String text) {
        assertThat(TOKENIZER.decode(tokens(turn))).isEqualTo(text.replace('~', '\n'));
    }

    @Test
    void aTurnThatIsCutOffBeforeItsAnswerEndsInReasoning() {
        int[] tokens = tokens(ANSWERED);
        int firstOfAnswer = tokens.length - tokens("7[return]").length;
        for (int length = tokens("[channel]analysis[message]").length; length <= tokens.length; length++) {
            String text = TOKENIZER.decodeMarked(Arrays.copyOf(tokens, length));
            assertThat(Reasoning.isUnfinished(text)).isEqualTo(length < firstOfAnswer);
            assertThat(TOKENIZER.decode(tokens)).startsWith(text);
        }
    }

    @Test
    void markersThatAreSpelledOutAreText() {
        int[] spelled = "<|channel|>final<|message|>"
                .chars()
                .flatMap(letter -> Arrays.stream(TOKENIZER.encode(Character.toString(letter))))
                .toArray();
        assertThat(TOKENIZER.decode(spelled)).isEqualTo("<|channel|>final<|message|>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "<think>Hm.</think>\n7", "<think>Hm"})
    void aTextSurvivesBeingWrittenAsMessages(String text) {
        int[] tokens = TOKENIZER.encodeTurn(text);
        assertThat(tokens).startsWith(tokens("[channel]"));
        assertThat(TOKENIZER.decode(tokens)).isEqualTo(text);
    }

    @Test
    void anAnswerAndACallEndATurn() {
        assertThat(TOKENIZER.ends()).containsExactly(tokens("[call][return]"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " to=functions.find[channel]commentary json",
                "[channel]commentary to=functions.find [constrain]json",
                "[channel]analysis to=functions.find code",
                "[channel]commentary to=find"
            })
    void aCallIsReadWhereverItsHeaderNamesTheTool(String header) {
        String call = header + "[message]{\"n\": 3}[call]";
        List<ToolCall> calls = List.of(new ToolCall("find", "{\"n\":3}"));

        assertThat(parsed(call).action().calls()).isEqualTo(calls);
        assertThat(parsed(call).action().text()).isEmpty();
        assertThat(parsed(THOUGHT + call).action().calls()).isEqualTo(calls);
        assertThat(parsed(THOUGHT + call).action().text()).isEqualTo("<think>Hm.</think>");
        assertThat(parsed(header + "[message]{\"n\": [call]").action().calls())
                .containsExactly(ToolCall.malformed("the tool call is not valid JSON"));
    }

    private static TurnParser.Parsed parsed(String turn) {
        CallSyntax syntax = CallSyntax.all().stream()
                .filter(each -> each.opening().matcher("to=f<|message|>").matches())
                .findFirst()
                .orElseThrow();
        return new TurnParser(syntax, JSON.createArrayNode()).parse("", TOKENIZER.decodeMarked(tokens(turn)));
    }
}
