package org.waggle.search.sampler;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Origin;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.Branches;
import org.waggle.search.branch.Search;
import org.waggle.search.branch.SearchBatch;

/**
 * Makes the training examples of {@link AdaptiveCompute}. A candidate, whole or cut at a random token, is followed by
 * the question, and by "keep" if its reward is at least that of a second sample. That answer is trained on. Its loss
 * alone degrades the completions, so a candidate is also imitated if it wins, or ties with a high enough reward: two
 * wrong samples tie as well. The text of the result is the whole candidate's.
 */
@Doc("For training adaptive-compute: a completion or its beginning, the question whether to start over, and the"
        + " answer that the reward of a second sample gives.")
public record SelfEvaluationExamples(
        @Default("0.5") @Doc("Share of the completions that are cut at a random token, in [0, 1].")
        double truncated,

        @Default("1")
        @Doc("A completion is imitated if it beats the second sample, or ties with at least this reward. Set it to"
                + " the reward of a correct answer.")
        double minTieReward,

        @Default("{}") @Doc("How the policy evaluates a candidate.")
        SelfQuestion question,

        String channel,
        @Default("{}") @Doc(SETTINGS) SamplingSettings settings)
        implements RewardGuidedSampler {
    public SelfEvaluationExamples {
        Check.that(truncated >= 0 && truncated <= 1, "truncated", truncated, "must be in [0, 1]");
        Check.that(Double.isFinite(minTieReward), "min-tie-reward", minTieReward, "must be finite");
        GuidedSampler.requireVariety(settings, 2);
    }

    @Override
    public void sample(Rollout rollout) {
        SearchBatch batch = new SearchBatch(rollout, settings);
        batch.runForEachSample(
                2,
                (pair, sample) ->
                        Search.inTurn(pair, () -> generate(pair, sample), () -> label(rollout, batch, pair, sample)));
    }

    private void generate(Branches pair, int sample) {
        IntStream.range(0, 2).forEach(i -> pair.get(i).sample(settings, pair.seed(sample, i), any -> false));
    }

    /** The answer is forced in a search of its own, which gives it its log-probability. */
    private void label(Rollout rollout, SearchBatch batch, Branches pair, int sample) {
        double[] rewards = pair.score(pair.all());
        boolean isKept = rewards[0] >= rewards[1];
        boolean isImitated = rewards[0] > rewards[1] || (isKept && rewards[0] >= minTieReward);
        Completion candidate = pair.get(0).completion();
        SelfQuestion.Encoded encoded =
                question.encoded(rollout.text(), pair.request().problem());
        Seed seed = pair.request().seed().at(sample).at("cut");
        int whole = candidate.length() - (candidate.stop() == StopReason.END_OF_SEQUENCE ? 1 : 0);
        int length = whole > 0 && seed.uniform() < truncated
                ? 1 + (int) seed.at("length").below(whole)
                : whole;
        int[] before = concat(Arrays.copyOf(candidate.tokens(), length), encoded.question());
        // The question starts with an end token. Unless a sampled one is trained on, the policy forgets to stop.
        int sampled = length == whole
                        && whole < candidate.length()
                        && before[whole] == candidate.tokens()[whole]
                ? whole + 1
                : length;
        TokenTrace shown = TokenTrace.concat(
                List.of(first(candidate.trace(), sampled, isImitated), TokenTrace.untrained(before.length - sampled)));
        Bias answer = Bias.allowing(isKept ? encoded.keep() : encoded.restart());
        batch.add(pair.requestIndex(), concat(pair.request().prompt(), before), 1, branches -> {
            Branch forced = branches.get(0);
            return Search.inTurn(
                    branches,
                    () -> forced.sample(settings, seed, () -> answer, any -> true),
                    () -> branches.finish(sample, example(candidate, before, shown, forced.completion())));
        });
    }

    private static Completion example(Completion candidate, int[] before, TokenTrace shown, Completion answer) {
        return new Completion(
                0,
                concat(before, answer.tokens()),
                candidate.text(),
                TokenTrace.concat(List.of(shown, answer.trace())),
                candidate.stop(),
                Origin.PROMPT,
                Map.of());
    }

    private static TokenTrace first(TokenTrace trace, int length, boolean isTrained) {
        boolean[] trained = new boolean[length];
        Arrays.fill(trained, isTrained);
        return new TokenTrace(
                Arrays.copyOf(trace.logpSampled(), length),
                Arrays.copyOf(trace.logpPolicy(), length),
                Arrays.copyOf(trace.entropy(), length),
                trained);
    }

    private static int[] concat(int[] first, int[] second) {
        return IntStream.concat(IntStream.of(first), IntStream.of(second)).toArray();
    }

    @Override
    public int slotsNeeded() {
        return 2;
    }

    @Override
    public int reservedTokens() {
        return question.maxTokens();
    }
}
