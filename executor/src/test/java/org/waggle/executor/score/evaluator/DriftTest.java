package org.waggle.executor.score.evaluator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.executor.Examples;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.learn.gradient.InitialLogProbs;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.RandomWeights;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.policy.WeightPieces;

class DriftTest {
    private static final Drift DRIFT = new Drift(new MeanScore(1, 3, Examples.CHANNEL, Examples.SAMPLING));
    private static final TextShape SHAPE = new LlamaConfig(10, 8, 8, 1, 2, 2, 4, 32, 10_000, 1e-5, false).shape();

    /** Completions of 1, 2 and 3 tokens, each with probability 1 under the policy. */
    private static final ScoredGroup SCORED = Examples.scored(0, 1, 0.5);

    private static Policy initial(double deviation) {
        return SHAPE.open(
                ComputeSettings.cpu(1, 8),
                new WeightPieces(
                        new RandomWeights(SHAPE, deviation, new Seed(1)),
                        SHAPE.layout().size(),
                        Precision.FLOAT32));
    }

    private static Map<String, Double> measured(Policy initial, double temperature) {
        Group plain = SCORED.group();
        Group group = new Group(
                plain.id(),
                plain.problem(),
                plain.promptTokens(),
                0,
                new SamplingSettings(temperature, 0, 1, 0, 8),
                plain.completions());
        ModelSpec spec = DummyModel.of(SHAPE).spec();
        OpenPolicy opened = new OpenPolicy(spec, initial, TokenizerCache.prompts(spec), Optional.empty());
        return DRIFT.measure(ScoredGroup.uncomposed(
                new InitialLogProbs(opened, 2).addedTo(List.of(group)).get(0), SCORED.channels()));
    }

    private static double totalLogp(Policy initial, double temperature) {
        List<int[]> completions =
                SCORED.group().completions().stream().map(Completion::tokens).toList();
        TokenBatch batch =
                TokenBatch.of(List.of(new TokenBatch.Family(SCORED.group().promptTokens(), completions)));
        double sum = 0;
        for (float logp : initial.score(batch, temperature).logp()) {
            sum += logp;
        }
        return sum;
    }

    @Test
    void perplexityUnderAUniformModelIsTheVocabularySize() {
        try (Policy uniform = initial(0)) {
            Map<String, Double> measured = measured(uniform, 1);
            assertThat(measured).containsEntry("mean-score", 0.5);
            assertThat(measured.get("perplexity")).isCloseTo(10, within(1e-5));
            assertThat(measured.get("sequence-kl")).isCloseTo(2 * Math.log(10), within(1e-5));
        }
    }

    @Test
    void theSamplingTemperatureAppliesToTheKlButNotToThePerplexity() {
        try (Policy initial = initial(0.3)) {
            Map<String, Double> measured = measured(initial, 0.5);
            assertThat(measured.get("perplexity")).isCloseTo(Math.exp(-totalLogp(initial, 1) / 6), within(1e-4));
            assertThat(measured.get("sequence-kl")).isCloseTo(-totalLogp(initial, 0.5) / 3, within(1e-4));
        }
    }

    @Test
    void groupingByColumnKeepsTheInitialModelAndTheGeometricMean() {
        ByColumn grouped = new ByColumn("kind", List.of("a"), DRIFT);
        assertThat(grouped.usesInitialModel()).isTrue();
        assertThat(grouped.metrics())
                .filteredOn(grouped::usesGeometricMean)
                .containsExactlyInAnyOrder("perplexity", "a/perplexity");
        assertThat(grouped.metrics().first()).isEqualTo("mean-score");
    }
}
