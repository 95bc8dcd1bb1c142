package org.waggle.executor.rollout.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Draw;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.policy.OpenPolicy;

/** Expected values are from {@code generate} of transformers 5.27.1, with {@code repetition_penalty=1.3}. */
class RepetitionPenaltyTest {
    private static final int[] PROMPT = {1, 50, 51, 52, 300, 50};
    private static final int[] SLOT = {0};

    @AutoClose
    private static final OpenPolicy POLICY = new ModelLoader(new Storage(new Configuration()))
            .read("src/test/resources/golden/models/llama-tied", ModelChoice.NEWEST)
            .open(OptionalInt.empty(), 1)
            .with(new LogitRules(Integer.MAX_VALUE, 1.3, List.of(), List.of()));

    /** Without the penalty, 346 comes four times, and then only 123. */
    @Test
    void greedyTokensAreThoseOfTransformers() {
        SamplingSettings greedy = new SamplingSettings(0, 0, 1, 0, 10);
        try (DecodingSession session = seated()) {
            assertThat(IntStream.range(0, 10)
                            .map(any -> session.step(SLOT, new float[1], greedy).tokens()[0]))
                    .containsExactly(346, 123, 123, 123, 182, 182, 182, 182, 139, 139);
        }
    }

    /** Token 50 is in the prompt twice, and the logit of 300 is negative. */
    @ParameterizedTest
    @CsvSource({"0.1127844, 50, -6.147966", "0.1197689, 52, -5.395552", "0.7087117, 300, -9.069093"})
    void aPromptsTokenIsPenalizedOnceAndBeforeTheTemperature(float uniform, int token, float logp) {
        try (DecodingSession session = seated()) {
            Draw draw = session.step(SLOT, new float[] {uniform}, new SamplingSettings(0.7, 0, 1, 0, 1));

            assertThat(draw.tokens()).containsExactly(token);
            assertThat(draw.logpSampled()[0]).isCloseTo(logp, within(1e-4f));
        }
    }

    private static DecodingSession seated() {
        DecodingSession session = POLICY.decoding(1, 20);
        try (DecodingSession.Prefix prefix = session.prefill(List.of(PROMPT))) {
            session.seat(prefix, SLOT, SLOT);
        }
        return session;
    }
}
