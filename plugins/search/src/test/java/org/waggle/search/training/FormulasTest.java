package org.waggle.search.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.contract.ComponentContract;
import org.waggle.search.SearchPlugin;
import org.waggle.search.sampler.AdaptiveCompute;
import org.waggle.search.sampler.LabelBeams;
import org.waggle.search.sampler.SelfQuestion;

/** Hand-worked cases, and the contract of all components. */
class FormulasTest {
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, 4);
    private static final Evaluator EVALUATOR =
            new SearchEvaluator(new LabelBeams(List.of("x", "y", "z"), 3, SETTINGS), 1, 3, List.of(1, 2), "rank", 1);

    @Nested
    class Registered extends ComponentContract {
        @Override
        protected Plugin plugin() {
            return new SearchPlugin();
        }

        @Override
        protected List<Component> components() {
            return List.of(
                    new LambdaReturn(0.9),
                    new RankingReward(),
                    new ValueReward("value", Precision.FLOAT32, 1, Quantization.AUTO),
                    EVALUATOR,
                    new AdaptiveCompute(4, 0.9, true, 0, 0.5, new SelfQuestion("Again?", "Yes", "No"), SETTINGS));
        }
    }

    private static Group group(String answer) {
        List<Completion> ranked = IntStream.range(0, 3)
                .mapToObj(rank -> new Completion(
                        rank,
                        new int[1],
                        "xyz".substring(rank, rank + 1),
                        TokenTrace.untrained(1),
                        StopReason.END_OF_SEQUENCE,
                        Origin.PROMPT,
                        Map.of()))
                .toList();
        return new Group(new GroupId(1, 0, 0), new Problem("", "", answer, Map.of()), new int[1], 0, SETTINGS, ranked);
    }

    private static Scores scores(Group group) {
        return new RankingReward().score(group, StepContext.single(new Seed(0)));
    }

    /** The discounts are 1, 0.6309 and 0.5. */
    @Test
    void wrongItemsCostByTheirRankOnlyIfTheAnswerIsAmongThem() {
        assertThat(scores(group("y")).values())
                .containsExactly(new double[] {-1 / 2.1309, 1, -0.5 / 2.1309}, within(1e-4));
        assertThat(scores(group("w")).values()).containsOnly(0);
    }

    @Test
    void hitsAndNdcgCountTheFirstCorrectRank() {
        Group group = group("y");

        SortedMap<String, Double> measured =
                EVALUATOR.measure(ScoredGroup.uncomposed(group, new TreeMap<>(Map.of("rank", scores(group)))));

        assertThat(measured.keySet()).isEqualTo(EVALUATOR.metrics());
        assertThat(measured)
                .containsEntry("hit@1", 0.0)
                .containsEntry("ndcg@1", 0.0)
                .containsEntry("hit@2", 1.0)
                .containsEntry("pass@1", 1 / 3.0);
        assertThat(measured.get("ndcg@2")).isCloseTo(0.6309, within(1e-4));
    }

    /** The values are 0.5, 0.75 and 0.5, so at λ = 0.5 the targets are 0.75, 0.75 and the label 1. */
    @Test
    void aValueMovesTowardsItsLambdaReturn() {
        float[] three = new float[3];
        TokenArrays sequence = new TokenArrays(
                three,
                three,
                three,
                three,
                new float[] {0, 0, 1},
                new boolean[] {false, false, true},
                new float[][] {{9, 0, (float) Math.log(3), 0}},
                ValueTargets.NONE,
                new float[0]);

        ItemLoss loss = new LambdaReturn(0.5)
                .loss(
                        new TrainingItem(new GroupId(1, 0, 0), new int[1], List.of(), 1, 1),
                        List.of(sequence),
                        new BatchTotals(2, 2, 2, 4));

        assertThat(loss.derivatives().get(0).values()[0])
                .containsExactly(new float[] {0, -0.25f / 6, 0, -0.5f / 6}, within(1e-7f));
        assertThat(loss.loss())
                .isCloseTo((2 * Math.log(2) - 0.75 * Math.log(0.75) - 0.25 * Math.log(0.25)) / 6, within(1e-7));
    }
}
