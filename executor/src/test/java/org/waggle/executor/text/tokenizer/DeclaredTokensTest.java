package org.waggle.executor.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tokens that stand beside {@code tokenizer.json}. That file has the ids 0 to 398, of which 0, 1 and 2 are special; the
 * ids of texts are those that transformers 5.27.1 gives.
 */
class DeclaredTokensTest {
    private static final Path RULES = Path.of("src/test/resources/golden/models/llama-tied/tokenizer.json");
    private static final String END = "\"eos_token\": \"<|im_end|>\"";

    private static Tokenizer tokenizer(String config, String... others) throws IOException {
        Map<String, String> files = new TreeMap<>(
                Map.of(Tokenizer.RULES_FILE, Files.readString(RULES), Tokenizer.CONFIG_FILE, "{" + config + "}"));
        for (int i = 0; i < others.length; i += 2) {
            files.put(others[i], others[i + 1]);
        }
        return Tokenizer.of(files);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"special\": true                                          | 90 223 399 223 91",
                "\"special\": true, \"lstrip\": true                        | 90 399 223 91",
                "\"special\": true, \"rstrip\": true                        | 90 223 399 91",
                "\"special\": false, \"normalized\": true, \"lstrip\": true | 90 399 223 91",
            })
    void aTokenOfTheConfigurationIsOneWithItsSettings(String settings, String ids) throws IOException {
        String added = ", \"added_tokens_decoder\": {\"399\": {\"content\": \"<call>\", " + settings + "}}";
        try (Tokenizer tokenizer = tokenizer(END + added)) {
            assertThat(tokenizer.encode("x <call> y")).containsExactly(numbers(ids));
        }
    }

    @Test
    void tokensGetTheirIdsInTheOrderOfThoseTheyAreSaidToHave() throws IOException {
        String added = ", \"added_tokens_decoder\": {\"500\": {\"content\": \"<b>\"}, \"450\": {\"content\": \"<a>\"}}";
        try (Tokenizer tokenizer = tokenizer(END + added)) {
            assertThat(tokenizer.encode("<a><b>")).containsExactly(399, 400);
        }
        try (Tokenizer tokenizer = tokenizer(END, "added_tokens.json", "{\"<b>\": 400, \"<a>\": 399}")) {
            assertThat(tokenizer.encode("<a><b>")).containsExactly(399, 400);
        }
    }

    @Test
    void specialTokensThatNoFileNumbersAreAdded() throws IOException {
        String further = ", \"pad_token\": \"<a>\", \"bos_token\": \"<b>\", \"additional_special_tokens\": [\"<c>\"]";
        try (Tokenizer tokenizer = tokenizer(END + further, Tokenizer.MODEL_FILE, "{\"vocab_size\": 402}")) {
            assertThat(tokenizer.encode("<a><b><c>")).containsExactly(400, 399, 401);
            assertThat(tokenizer.padding()).isEqualTo(400);
            assertThat(tokenizer.decode(new int[] {399, 401})).isEmpty();
        }
    }

    @Test
    void olderFoldersNameTheirEndInAFileOfItsOwn() throws IOException {
        String map = "{\"eos_token\": {\"content\": \"<|im_end|>\", \"lstrip\": false}}";
        try (Tokenizer tokenizer = tokenizer("\"eos_token\": \"<|endoftext|>\"", "special_tokens_map.json", map)) {
            assertThat(tokenizer.endOfSequence()).isEqualTo(2);
        }
        String newer = "\"eos_token\": \"<|endoftext|>\", \"added_tokens_decoder\": {}";
        try (Tokenizer tokenizer = tokenizer(newer, "special_tokens_map.json", map)) {
            assertThat(tokenizer.endOfSequence()).isZero();
        }
    }

    @Test
    void anEndThatTheModelDoesNotKnowIsMissing() {
        assertThatThrownBy(() -> tokenizer("\"eos_token\": \"</s>\"", Tokenizer.MODEL_FILE, "{\"vocab_size\": 399}")
                        .endOfSequence())
                .hasMessage("Missing value: eos_token in tokenizer_config.json, or its id in tokenizer.json");
        assertThatThrownBy(() -> tokenizer(END + ", \"added_tokens_decoder\": {\"a\": {\"content\": \"b\"}}"))
                .hasMessage("Invalid added_tokens_decoder of tokenizer_config.json: a (must be ids)");
    }

    @Test
    void withoutAGenerationConfigurationTheModelsSaysWhatEnds() throws IOException {
        String model = "{\"vocab_size\": 399, \"eos_token_id\": [2, 46]}";
        try (Tokenizer tokenizer = tokenizer(END, Tokenizer.MODEL_FILE, model)) {
            assertThat(tokenizer.ends()).containsExactly(2, 46);
        }
        try (Tokenizer tokenizer =
                tokenizer(END, Tokenizer.MODEL_FILE, model, Tokenizer.GENERATION_FILE, "{\"eos_token_id\": 0}")) {
            assertThat(tokenizer.ends()).containsExactly(0, 2);
        }
    }

    @Test
    void llamasClassesSayWhatStandsAroundAText() throws IOException {
        String keys = END + ", \"bos_token\": \"<|im_start|>\", \"add_bos_token\": true, \"add_eos_token\": false";
        try (Tokenizer tokenizer = tokenizer(keys + ", \"tokenizer_class\": \"LlamaTokenizerFast\"")) {
            assertThat(tokenizer.encodeSequence("x")).containsExactly(1, 90);
            assertThat(tokenizer.encode("x")).containsExactly(90);
        }
        try (Tokenizer tokenizer = tokenizer(keys + ", \"tokenizer_class\": \"PreTrainedTokenizerFast\"")) {
            assertThat(tokenizer.encodeSequence("x")).containsExactly(90);
        }
    }

    @Test
    void oldConversionsOfLlamasTokenizerFindTheEndBehindAWord() throws IOException {
        String rules = """
                {"added_tokens": [{"id": 1, "content": "</s>", "single_word": false, "lstrip": false, "rstrip": false,
                                   "normalized": true, "special": true}],
                 "normalizer": {"type": "Prepend", "prepend": "_"},
                 "model": {"type": "BPE", "vocab": {"a": 0, "</s>": 1, "_": 2, "<": 3, "/": 4, "s": 5, ">": 6}, "merges": []}}""";
        String config = "{\"eos_token\": \"</s>\", \"tokenizer_class\": \"LlamaTokenizer\"}";
        try (Tokenizer tokenizer = Tokenizer.of(rules, config)) {
            assertThat(tokenizer.encode("a</s>")).containsExactly(2, 0, 1);
        }
    }

    private static int[] numbers(String text) {
        return Arrays.stream(text.split(" ")).mapToInt(Integer::parseInt).toArray();
    }
}
