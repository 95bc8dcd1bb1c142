package org.waggle.executor.rollout.sampler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

class RewardTextTest {
    private static final Tokenizer TOKENIZER = Tokenizer.of(
            """
            {"added_tokens": [
               {"id": 0, "content": "</end>", "special": true, %1$s},
               {"id": 4, "content": "<think>", "special": true, %1$s},
               {"id": 5, "content": "</think>", "special": true, %1$s},
               {"id": 6, "content": "<pad>", "special": true, %1$s},
               {"id": 7, "content": "</answer>", "special": false, %1$s}],
             "decoder": {"type": "Fuse"},
             "model": {"type": "BPE", "vocab": {"</end>": 0, "7": 1, "3": 2, ".": 3}, "merges": []}}
            """.formatted("\"single_word\": false, \"lstrip\": false, \"rstrip\": false, \"normalized\": false"),
            "{\"eos_token\": \"</end>\"}");

    private static String read(String turn, String stop, Map<String, String> extra) {
        int[] tokens = TOKENIZER.encode(turn);
        float[] zeros = new float[tokens.length];
        String text = new StopStrings(List.of(stop)).cut(TOKENIZER.decode(tokens));
        Completion sampled = new Completion(
                0, tokens, text, TokenTrace.sampled(zeros, zeros, zeros), StopReason.LENGTH, Origin.PROMPT, Map.of());
        return RewardText.of(TOKENIZER, new Problem("p", "?", "", extra), List.of(stop), sampled)
                .text();
    }

    @ParameterizedTest
    @CsvSource({
        "<think>3</think><pad>7</end>, ., <think>3</think>7",
        "7</answer>., </answer>, 7</answer>",
        "<think>3</think>7.3, ., <think>3</think>7",
        "7<pad>, </answer>, 7"
    })
    void rewardsGetTagsButNoOtherSpecialTokenOrStopString(String turn, String stop, String text) {
        assertThat(read(turn, stop, Map.of())).isEqualTo(text);
    }

    @Test
    void rowsThatFollowTrlGetNoSpecialToken() {
        assertThat(read("<think>3</think>7</answer>", "</answer>", Map.of(ReservedExtra.UNESCAPED, "true")))
                .isEqualTo("37</answer>");
    }
}
