package org.waggle.executor;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
import org.waggle.common.data.ValueTargets;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TokenArrays;

/** Small groups with given texts or rewards. */
public final class Examples {
    /** Name of the only reward channel. */
    public static final String CHANNEL = "exact";

    /** Plain sampling of up to 8 tokens. */
    public static final SamplingSettings SAMPLING = new SamplingSettings(1, 0, 1, 0, 8);

    /** The problem 1+1. */
    public static final Problem PROBLEM = new Problem("1+1", "1+1=", "2", Map.of());

    /** The second of five steps. */
    public static final StepContext CONTEXT = new StepContext(2, 5, new Seed(3));

    private Examples() {}

    /** Returns a completion of {@code sample + 1} tokens. */
    public static Completion completion(int sample, String text) {
        int length = sample + 1;
        TokenTrace trace = TokenTrace.sampled(new float[length], new float[length], new float[length])
                .with(new float[length + 1]);
        return new Completion(
                sample, new int[length], text, trace, StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
    }

    /** A group of completions of a problem. */
    public static Group group(Problem problem, String... texts) {
        List<Completion> completions = IntStream.range(0, texts.length)
                .mapToObj(i -> completion(i, texts[i]))
                .toList();
        return new Group(new GroupId(1, 0, 0), problem, new int[] {1}, 0, SAMPLING, completions);
    }

    /** A scored group with one channel that is the reward. */
    public static ScoredGroup scored(double... rewards) {
        String[] texts = Stream.generate(() -> "2").limit(rewards.length).toArray(String[]::new);
        SortedMap<String, Scores> channels = new TreeMap<>(Map.of(CHANNEL, Scores.of(rewards)));
        return new ScoredGroup(group(PROBLEM, texts), channels, rewards);
    }

    /** The summary of a scored group. */
    public static GroupSummary summary(double... rewards) {
        return scored(rewards).summary();
    }

    /** Completions of 1 and 3 tokens with rewards 0 and 1. */
    public static ScoredGroup withEntropies(float first, float... second) {
        ScoredGroup scored = scored(0, 1);
        List<Completion> completions = List.of(traced(0, first), traced(1, second));
        return new ScoredGroup(scored.group().with(completions), scored.channels(), scored.rewards());
    }

    private static Completion traced(int sample, float... entropies) {
        TokenTrace trace = TokenTrace.sampled(new float[entropies.length], new float[entropies.length], entropies);
        return new Completion(
                sample, new int[entropies.length], "", trace, StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
    }

    /** Returns a sequence without value outputs, a critic or a teacher. */
    public static TokenArrays tokenArrays(
            float[] logp, float[] oldLogp, float[] refLogp, float[] entropy, float[] advantage, boolean[] trained) {
        return new TokenArrays(
                logp, oldLogp, refLogp, entropy, advantage, trained, new float[0][], ValueTargets.NONE, new float[0]);
    }

    /** Returns a group without a prompt, dropped completions or logged metrics. */
    public static GroupSummary groupSummary(GroupId id, String problem, List<SampleSummary> samples) {
        return new GroupSummary(id, problem, samples, 0, LoggedMetrics.NONE, 0);
    }
}
