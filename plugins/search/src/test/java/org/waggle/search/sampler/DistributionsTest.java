package org.waggle.search.sampler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.rollout.sampler.PlainSampler;

/** The samplers against distributions that are enumerated over three tokens. */
class DistributionsTest {
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, 3);
    private static final SortedMap<String, Double> POLICY = ToyRollout.enumerated();
    private static final int SAMPLES = 4000;
    private static final double LAMBDA = 1.2;

    private static double reward(String letters) {
        return letters.chars().filter(letter -> letter == 'b').count() - (letters.startsWith("c") ? 0.5 : 0);
    }

    private static ToyRollout rollout(int samples) {
        return new ToyRollout(samples, completion -> reward(completion.text()));
    }

    /**
     * Pearson's χ² test at four standard deviations. Completions that are expected fewer than five times are one class.
     */
    private static void assertFollows(List<String> samples, ToDoubleFunction<String> weight) {
        double scale =
                samples.size() / POLICY.keySet().stream().mapToDouble(weight).sum();
        Collection<List<String>> classes = POLICY.keySet().stream()
                .filter(letters -> weight.applyAsDouble(letters) > 0)
                .collect(Collectors.groupingBy(letters -> scale * weight.applyAsDouble(letters) < 5 ? "rare" : letters))
                .values();
        double statistic = classes.stream()
                .mapToDouble(members -> {
                    double expected =
                            scale * members.stream().mapToDouble(weight).sum();
                    return Math.pow(
                                    (double) samples.stream()
                                                    .filter(members::contains)
                                                    .count()
                                            - expected,
                                    2)
                            / expected;
                })
                .sum();

        assertThat(samples).allMatch(letters -> weight.applyAsDouble(letters) > 0);
        assertThat(statistic).isLessThan(classes.size() - 1 + 4 * Math.sqrt(2.0 * (classes.size() - 1)));
    }

    private static double probability(String letters) {
        return Objects.requireNonNull(POLICY.get(letters));
    }

    private static double tilted(String letters) {
        return probability(letters) * Math.exp(LAMBDA * reward(letters));
    }

    @ParameterizedTest
    @CsvSource({"DIFFERENCE, false", "DIFFERENCE, true", "MAX, false", "SUM, true"})
    @Tag("slow")
    void fkSteeringSamplesTheTiltedDistribution(FkSteering.Potential potential, boolean adaptive) {
        assertFollows(
                rollout(SAMPLES / 4).run(new FkSteering(64, LAMBDA, 1, potential, adaptive, false, "", SETTINGS)),
                DistributionsTest::tilted);
    }

    @Test
    void vasWithTheExactSoftValueSamplesTheTiltedDistribution() {
        ToyRollout rollout = new ToyRollout(SAMPLES, completion -> {
            String prefix = ToyRollout.letters(completion.tokens());
            Set<String> ends = POLICY.subMap(prefix, prefix + "z").keySet();
            return Math.log(ends.stream().mapToDouble(DistributionsTest::tilted).sum()
                            / ends.stream()
                                    .mapToDouble(DistributionsTest::probability)
                                    .sum())
                    / LAMBDA;
        });

        assertFollows(rollout.run(new ValueAugmented(LAMBDA, 4, "", SETTINGS)), DistributionsTest::tilted);
        assertThat(rollout.costs.get("reward_calls"))
                .isEqualTo(4 * Objects.requireNonNull(rollout.costs.get("tokens")));
    }

    /** After c the two most likely tokens are a and b, with the values 0 and 1; the others count as 0.5. */
    @Test
    void vasGivesUnscoredTokensTheMeanValue() {
        List<String> first = rollout(SAMPLES).run(new ValueAugmented(2, 2, "", new SamplingSettings(1, 0, 1, 0, 1)));

        double expected = 0.13 / (0.45 / Math.E + 0.35 * Math.E + 0.13 + 0.07);
        assertThat((double) Collections.frequency(first, "c") / SAMPLES).isCloseTo(expected, within(0.015));
    }

    /** With F the reward's distribution function, the best of n has the reward r with probability F(r)ⁿ − F(r−)ⁿ. */
    @Test
    void bestOfNFollowsTheOrderStatistic() {
        ToyRollout rollout = rollout(SAMPLES);

        assertFollows(rollout.run(new BestOfN(3, "", SETTINGS)), letters -> {
            double below = mass(other -> reward(other) < reward(letters));
            double equal = mass(other -> reward(other) == reward(letters));
            return (Math.pow(below + equal, 3) - Math.pow(below, 3)) * probability(letters) / equal;
        });
        assertThat(rollout.costs).containsEntry("reward_calls", 3.0 * SAMPLES);
    }

    private static double mass(Predicate<String> among) {
        return POLICY.keySet().stream()
                .filter(among)
                .mapToDouble(DistributionsTest::probability)
                .sum();
    }

    @Test
    void theMajorityIsTheMostLikelyAnswerEvenIfMostHaveNone() {
        List<String> voted = rollout(20).run(new MajorityVote(201, "^([bc])", SETTINGS));

        assertThat(voted).hasSize(20).allMatch(letters -> letters.startsWith("b"));
    }

    @Test
    void labelsAreSampledInThePolicysProportionsAtEachToken() {
        Map<String, Double> expected =
                Map.of("ad", 0.45 / 0.8 * 0.1 / 0.25, "abd", 0.45 / 0.8 * 0.15 / 0.25, "bcd", 0.35 / 0.8);

        assertFollows(
                rollout(SAMPLES).run(new LabelSampler(List.of("a", "ab", "bc"), SETTINGS)),
                letters -> expected.getOrDefault(letters, 0.0));
    }

    @Test
    void aBeamForEachLabelRanksExactlyAndOneBeamIsGreedy() {
        List<String> ranked = POLICY.keySet().stream()
                .filter(letters -> letters.matches(".+d"))
                .sorted(Comparator.comparingDouble(letters -> -probability(letters)))
                .toList();
        List<String> labels = ranked.stream()
                .map(letters -> letters.replace("d", ""))
                .sorted()
                .toList();

        assertThat(rollout(labels.size()).run(new LabelBeams(labels, 16, SETTINGS)))
                .isEqualTo(ranked);
        assertThat(rollout(1).run(new LabelBeams(labels, 1, SETTINGS))).containsExactly("aad");
        assertThat(rollout(3).run(new LabelBeams(labels, 3, SETTINGS)))
                .doesNotHaveDuplicates()
                .isSubsetOf(ranked);
    }

    static List<Sampler> singleCandidates() {
        return List.of(
                new BestOfN(1, "", SETTINGS),
                new MajorityVote(1, ".", SETTINGS),
                new FkSteering(1, 10, 1, FkSteering.Potential.MAX, false, false, "", SETTINGS),
                new ValueAugmented(0, 2, "", SETTINGS),
                new EarlyRejection(1, 1, 1, "", "", SETTINGS),
                new Prefixes(List.of(""), true, "", SETTINGS, false));
    }

    @ParameterizedTest
    @MethodSource("singleCandidates")
    void oneCandidateWithoutBiasIsPlainSampling(Sampler sampler) {
        assertThat(rollout(200).run(sampler)).isEqualTo(rollout(200).run(new PlainSampler(SETTINGS)));
    }

    @Test
    void forksComputeNoPromptAgain() {
        ToyRollout rollout = rollout(4);

        rollout.run(new FkSteering(16, 10, 1, FkSteering.Potential.MAX, false, true, "", SETTINGS));

        assertThat(rollout.prefilled).isEqualTo(ToyRollout.PROMPT.length());
    }
}
