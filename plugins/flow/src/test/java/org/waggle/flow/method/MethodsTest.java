package org.waggle.flow.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TokenArrays;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.image.Image;
import org.waggle.flow.reward.Brightness;
import org.waggle.flow.reward.Frames;
import org.waggle.flow.sampler.Granular;
import org.waggle.flow.schedule.Vectors;

/** The papers' formulas, on values worked out by hand. */
class MethodsTest {
    private static final GroupId ID = new GroupId(1, 0, 0);
    private static final Problem PROBLEM = new Problem("cat", "a cat", "", Map.of());
    private static final StepContext FIRST = StepContext.single(new Seed(0));

    private static Completion completion(int branch, String coarseRewards) {
        return new Completion(
                0,
                new int[1],
                "",
                TokenTrace.untrained(1),
                StopReason.END_OF_SEQUENCE,
                new Origin(-1, branch, 0),
                Map.of(Granular.COARSE_REWARDS, coarseRewards));
    }

    private static Group group(Completion... completions) {
        List<Completion> numbered = IntStream.range(0, completions.length)
                .mapToObj(i -> completions[i].as(i, completions[i].origin()))
                .toList();
        return new Group(ID, PROBLEM, new int[1], 0, new SamplingSettings(1, 0, 1, 0, 1), numbered);
    }

    private static List<GroupSummary> batch(double... rewards) {
        return List.of(new GroupSummary(
                ID,
                PROBLEM.id(),
                IntStream.range(0, rewards.length)
                        .mapToObj(i -> new SampleSummary(
                                i,
                                rewards[i],
                                new TreeMap<>(),
                                1,
                                1,
                                0,
                                0,
                                StopReason.END_OF_SEQUENCE,
                                i,
                                Double.NaN,
                                false))
                        .toList(),
                0,
                LoggedMetrics.NONE,
                0));
    }

    private static TrainingSequence sequence(int... tokens) {
        return new TrainingSequence(
                new int[1], tokens, new float[tokens.length], new float[tokens.length], trained(tokens.length));
    }

    /** The old and the reference log-probabilities are 0. */
    private static TokenArrays arrays(float[] logp, float[] advantage) {
        float[] zeros = new float[logp.length];
        return new TokenArrays(
                logp,
                zeros,
                zeros,
                zeros,
                advantage,
                trained(logp.length),
                new float[0][],
                ValueTargets.NONE,
                new float[0]);
    }

    private static boolean[] trained(int length) {
        boolean[] all = new boolean[length];
        Arrays.fill(all, true);
        return all;
    }

    @Test
    void granularAdvantagesSumTheZScoresOfEachStrideWithinABranch() {
        Group group = group(completion(0, "5"), completion(1, "9"), completion(0, "7"), completion(1, "1"));

        float[][] advantages = new GranularAdvantage()
                .estimate(new ScoredGroup(group, new TreeMap<>(), new double[] {1, 100, 3, 300}));

        assertThat(Vectors.of(4, i -> advantages[i][0])).containsExactly(new float[] {-2, 0, 2, 0}, within(1e-6f));
    }

    @Test
    void extremesAreJudgedAmongThePromptsRecentRewards() {
        Extremes selector = new Extremes(0.5, 1);
        StepContext second = FIRST.with(selector.stateAfter(batch(0, 0, 0, 0), FIRST));
        StepContext third = FIRST.with(selector.stateAfter(batch(4, 5, 6), second));

        assertThat(selector.select(batch(4, 5, 6), FIRST))
                .extracting(pick -> pick.samples()[0])
                .containsExactly(2, 0);
        assertThat(selector.select(batch(4, 5, 6), second))
                .extracting(pick -> pick.samples()[0])
                .containsExactly(2);
        assertThat(selector.select(batch(4, 5, 6), third))
                .extracting(pick -> pick.samples()[0])
                .containsExactly(2, 0);
    }

    @Test
    void aHierarchyAveragesTheChannelsOfALevelThatApply() {
        SortedMap<String, Scores> channels = new TreeMap<>(Map.of(
                "look",
                Scores.of(10),
                "cat",
                Scores.of(1),
                "dog",
                Scores.of(3),
                "hat",
                Scores.notApplicable(1),
                "on",
                Scores.notApplicable(1)));

        assertThat(new Hierarchical(List.of("cat", "dog", "hat"), List.of("on"))
                        .compose(group(completion(0, "")), channels, FIRST))
                .containsExactly(12);
    }

    @Test
    void theReferenceIsPreferredByTheSigmoidOfItsLead() {
        double preferred = IntStream.range(0, 2000)
                .mapToDouble(seed -> new ReferencePairs()
                        .select(batch(Math.log(3), 0), StepContext.single(new Seed(seed)))
                        .get(0)
                        .label())
                .average()
                .orElseThrow();

        assertThat(preferred).isCloseTo(0.75, within(0.03));
    }

    @Test
    void rpoAddsTheReferencesDenoisingLossToDpo() {
        TrainingItem pair = new TrainingItem(ID, new int[] {0, 1}, List.of(sequence(0), sequence(0)), 1, 1);
        List<TokenArrays> scores =
                List.of(arrays(new float[] {-1}, new float[1]), arrays(new float[] {-1.5f}, new float[1]));

        ItemLoss loss = new RpoLoss(2).loss(pair, scores, new BatchTotals(1, 2, 2, 1));

        double slope = 2 / (1 + Math.E);
        assertThat(loss.loss()).isCloseTo(1 + Math.log(1 + 1 / Math.E), within(1e-6));
        assertThat(loss.derivatives().get(0).logp()[0]).isCloseTo((float) (-1 - slope), within(1e-6f));
        assertThat(loss.derivatives().get(1).logp()[0]).isCloseTo((float) slope, within(1e-6f));
    }

    @Test
    void theTreeLossClipsLaterWhereTheAdvantageIsLarger() {
        TrainingItem item = new TrainingItem(ID, new int[1], List.of(sequence(0, 1, Chain.AUXILIARY_TOKEN)), 1, 1);
        float logRatio = (float) Math.log(1.25);
        TokenArrays scores = arrays(new float[] {logRatio, logRatio, -4}, new float[] {0.1f, 3, 3});

        ItemLoss loss = new TreeLoss(0.1, 0.3, 1, 0.5).loss(item, List.of(scores), new BatchTotals(1, 1, 1, 3));

        assertThat(loss.derivatives().get(0).logp()).containsExactly(new float[] {0, -3.75f, -0.5f}, within(1e-6f));
    }

    @Test
    void framesAreWeightedTowardsTheMiddle() {
        Frames reward = new Frames(new Brightness(), 3, Math.log(2));
        Image video = new Image(1, 6, 2, Vectors.of(12, i -> i < 4 ? 0.2 : 1));

        double score = reward.score(PROBLEM, List.of(video), new Seed(0))[0];

        assertThat(score).isCloseTo((0.2 / 2 + 1 + 1.0 / 2) / 3, within(1e-6));
        assertThat(Vectors.dot(reward.gradient(PROBLEM, video, new Seed(0)), video.values()))
                .isCloseTo(score, within(1e-6));
    }
}
