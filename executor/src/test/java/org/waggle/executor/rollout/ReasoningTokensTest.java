package org.waggle.executor.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.executor.text.tokenizer.Tokenizer;

class ReasoningTokensTest {
    /** The think tags are special tokens, which decoding removes; the other tags are ordinary ones. */
    private static final Tokenizer TOKENIZER = Tokenizer.of(
            """
            {"added_tokens": [
               {"id": 0, "content": "<eos>", "special": true, %1$s},
               {"id": 4, "content": "<think>", "special": true, %1$s},
               {"id": 5, "content": "</think>", "special": true, %1$s},
               {"id": 6, "content": "[THINK]", "special": false, %1$s},
               {"id": 7, "content": "[/THINK]", "special": false, %1$s},
               {"id": 8, "content": "<Reasoning>", "special": false, %1$s}],
             "decoder": {"type": "Fuse"},
             "model": {"type": "BPE", "vocab": {"<eos>": 0, "7": 1, "?": 2, "`": 3}, "merges": []}}
            """.formatted("\"single_word\": false, \"lstrip\": false, \"rstrip\": false, \"normalized\": false"),
            "{\"eos_token\": \"<eos>\"}");

    @ParameterizedTest
    @CsvSource({
        "?, 7, false",
        "?, <think>7, true",
        "?, <think>7</think>7, false",
        "?<think>, 7, true",
        "?<think>, 7</think>7, false",
        "?<think></think>, 7, false",
        "<think>?, 7, false",
        "?[THINK], 7, true",
        "?[THINK], 7[/THINK]7, false",
        "?, [THINK]7[/THINK]7[THINK], true",
        "?, <Reasoning>7, true",
        "?, 7`[THINK]`, false"
    })
    void theTokensDecideWhetherTheReasoningIsUnfinished(String prompt, String turn, boolean isUnfinished) {
        Completion completion = OpenedTags.noted(prompt, List.of(sampled(turn))).get(0);

        assertThat(ReasoningTokens.noted(TOKENIZER, TOKENIZER.encode(prompt), completion)
                        .endsInReasoning())
                .isEqualTo(isUnfinished);
    }

    @Test
    void nothingIsStoredIfTheTextTells() {
        assertThat(ReasoningTokens.noted(TOKENIZER, TOKENIZER.encode("?"), sampled("[THINK]7"))
                        .extra())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"?<think>7</think>?, false", "?7?<think>, true"})
    void onlyTheLastTurnOfAnEpisodeCounts(String earlier, boolean isUnfinished) {
        Completion episode = sampled("7")
                .after(TOKENIZER.encode(earlier))
                .with(Completion.EPISODE, "{}")
                .with(Completion.OPENED, "<think>");

        assertThat(ReasoningTokens.noted(TOKENIZER, new int[0], episode).endsInReasoning())
                .isEqualTo(isUnfinished);
    }

    private static Completion sampled(String turn) {
        int[] tokens = TOKENIZER.encode(turn);
        float[] zeros = new float[tokens.length];
        TokenTrace trace = TokenTrace.sampled(zeros, zeros, zeros);
        return new Completion(0, tokens, TOKENIZER.decode(tokens), trace, StopReason.LENGTH, Origin.PROMPT, Map.of());
    }
}
