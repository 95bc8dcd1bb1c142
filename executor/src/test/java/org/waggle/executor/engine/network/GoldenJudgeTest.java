package org.waggle.executor.engine.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.executor.engine.GoldenTensors;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.decoding.GeneratingPolicy;

/** A classifier of transformers (LlamaForSequenceClassification with two labels): its values, and its gradient. */
class GoldenJudgeTest {
    private static final JsonNode GOLDEN = GoldenTensors.json("judge-llama.json");
    private static final GoldenTensors TENSORS = GoldenTensors.open("judge-llama.safetensors");
    private static final TextShape SHAPE = ModelConfig.read(GOLDEN.get("config").toString(), "config.json");

    private static GeneratingPolicy judge() {
        return TestPolicies.open(
                SHAPE,
                TestPolicies.ONE_THREAD,
                sink -> SHAPE.layout()
                        .parameters()
                        .forEach(parameter -> sink.fill(parameter.offset(), TENSORS.raw(parameter.name()))));
    }

    /** Each row with a token that would follow, so that its last one speaks. */
    private static TokenBatch batch() {
        List<int[]> rows = new ArrayList<>();
        for (JsonNode row : GOLDEN.get("rows")) {
            int[] tokens = new int[row.size() + 1];
            for (int i = 0; i < row.size(); i++) {
                tokens[i] = row.get(i).intValue();
            }
            rows.add(tokens);
        }
        int[] last = rows.stream().mapToInt(row -> row.length - 1).toArray();
        return TokenBatch.of(rows, last);
    }

    @Test
    void valuesAreTheLogitsOfTransformers() {
        assertThat(SHAPE.hasLmHead()).isFalse();
        assertThat(SHAPE.values()).isEqualTo(2);
        try (GeneratingPolicy judge = judge()) {
            float[][] values = judge.score(batch(), 1).values();
            for (int row = 0; row < GOLDEN.get("rows").size(); row++) {
                for (int value = 0; value < 2; value++) {
                    assertThat((double) values[value][row])
                            .isCloseTo(GOLDEN.get("logits").get(row).get(value).doubleValue(), within(2e-5));
                }
            }
        }
    }

    @Test
    void gradientsAreThoseOfTransformers() {
        try (GeneratingPolicy judge = judge();
                GradientAccumulator sum = judge.accumulator()) {
            int rows = GOLDEN.get("slopes").size();
            float[][] slopes = new float[2][rows];
            for (int row = 0; row < rows; row++) {
                slopes[0][row] = GOLDEN.get("slopes").get(row).get(0).floatValue();
                slopes[1][row] = GOLDEN.get("slopes").get(row).get(1).floatValue();
            }
            sum.add(batch(), 1, scores -> new TokenDerivatives(new float[rows], new float[rows], slopes));
            for (ParameterLayout.Parameter parameter : SHAPE.layout().parameters()) {
                float[] actual =
                        TestPolicies.floats(sum.slice(parameter.offset(), parameter.offset() + parameter.size()));
                float[] expected = TENSORS.floats("grad." + parameter.name());
                assertThat(actual).hasSameSizeAs(expected);
                for (int i = 0; i < actual.length; i++) {
                    assertThat(actual[i]).as(parameter.name()).isCloseTo(expected[i], within(1e-4f));
                }
            }
        }
    }
}
