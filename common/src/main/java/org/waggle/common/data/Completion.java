package org.waggle.common.data;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One sampled completion, with the sampling data that cannot be recomputed later.
 *
 * @param sample index within its group, from 0
 * @param tokens token ids, including EOS if it was sampled, [tokens]
 * @param text decoded text without special tokens, cut before any stop string, although rewards get the tags among
 *     both; the tokens are not cut, because the policy trains on them
 * @param trace per-token log-probabilities, entropies and loss mask
 * @param stop why it ended
 * @param origin where in a tree of samples it began
 * @param extra metadata sorted by name, such as a sampler's own columns, {@link #OPENED} and {@link #GRADIENT_NORM}
 * @param attachments non-text output by name; see {@link Attachment#OUTPUT}
 */
public record Completion(
        int sample,
        int[] tokens,
        String text,
        TokenTrace trace,
        StopReason stop,
        Origin origin,
        Map<String, String> extra,
        Map<String, Attachment> attachments) {
    /**
     * Name in {@code extra} of any opening tags at the end of the prompt, such as {@code <think>}. The chat templates
     * of reasoning models open them, so the completion only closes them.
     */
    public static final String OPENED = "opened";

    /**
     * Name in {@code extra} of {@link #endsInReasoning}, as {@code true} or {@code false}. Present only if the text and
     * {@link #OPENED} suggest the opposite, as when the tags are special tokens.
     */
    public static final String ENDS_IN_REASONING = "ends_in_reasoning";

    /**
     * Name in {@code extra} of a single turn with its tool calls rewritten from the model's syntax into that of Hermes.
     * Present if it was sampled for a row with tools, and empty if it has no calls, or a malformed one.
     */
    public static final String WITH_CALLS = "with_calls";

    /** Name in {@code extra} of {@link SampleSummary#gradientNorm}, where an allocator uses it. */
    public static final String GRADIENT_NORM = "gradient_norm";

    /**
     * Name in {@code extra} of the completion's log-probability under the initial model at temperature 1, in nats.
     * Present if an evaluator uses it.
     */
    public static final String INITIAL_LOGP = "initial_logp";

    /**
     * Name in {@code extra} of log π(y|x) − log π₀(y|x) at the sampling temperature, in nats, where π₀ is the initial
     * model. Present if an evaluator uses it.
     */
    public static final String INITIAL_LOG_RATIO = "initial_log_ratio";

    /**
     * Name in {@code attachments} of log π − log π_ref for each token at the sampling temperature, in nats, as floats.
     * Present if the advantage estimator uses a reference policy.
     */
    public static final String REFERENCE_LOG_RATIOS = "reference_log_ratios";

    /** Name in {@code extra} of an episode's transcript; {@code Trajectory} reads it. */
    public static final String EPISODE = "episode";

    /** Name in {@code extra} of the reason why an episode failed; absent if it did not. */
    public static final String EPISODE_FAILURE = "episode_failure";

    /** Name in {@code extra} of {@link #turnRewards}, separated by commas. */
    public static final String TURN_REWARDS = "turn_rewards";

    /** Copies {@code extra} in the order of its names, and checks that the trace is as long as the tokens. */
    public Completion {
        extra = Collections.unmodifiableMap(new TreeMap<>(extra));
        attachments = attachments.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(attachments));
        if (trace.length() != tokens.length) {
            throw new IllegalArgumentException(
                    "Invalid trace: %d tokens (must be %d)".formatted(trace.length(), tokens.length));
        }
    }

    /** A completion that is only text. */
    public Completion(
            int sample,
            int[] tokens,
            String text,
            TokenTrace trace,
            StopReason stop,
            Origin origin,
            Map<String, String> extra) {
        this(sample, tokens, text, trace, stop, origin, extra, Map.of());
    }

    /** Returns the model's non-text output, such as an image; empty for a text completion. */
    public Optional<Attachment> output() {
        return Optional.ofNullable(attachments.get(Attachment.OUTPUT));
    }

    /** Returns a copy with the given sample index and origin (branch point and rollout round). */
    public Completion as(int index, Origin other) {
        return new Completion(index, tokens, text, trace, stop, other, extra, attachments);
    }

    /** Returns a copy with an entry added to {@code extra}. */
    public Completion with(String name, String value) {
        Map<String, String> more = new TreeMap<>(extra);
        more.put(name, value);
        return new Completion(sample, tokens, text, trace, stop, origin, more, attachments);
    }

    /** Returns this completion with another attachment. */
    public Completion attaching(String name, Attachment attachment) {
        Map<String, Attachment> more = new TreeMap<>(attachments);
        more.put(name, attachment);
        return new Completion(sample, tokens, text, trace, stop, origin, extra, more);
    }

    /** Returns a copy with another trace. */
    public Completion with(TokenTrace other) {
        return new Completion(sample, tokens, text, other, stop, origin, extra, attachments);
    }

    /** Returns a copy with {@code prefix} prepended to its tokens. The prefix is masked out of the loss. */
    public Completion after(int[] prefix) {
        int[] all = IntStream.concat(IntStream.of(prefix), IntStream.of(tokens)).toArray();
        TokenTrace longer = TokenTrace.concat(List.of(TokenTrace.untrained(prefix.length), trace));
        if (trace.values().length > 0) {
            float[] values = new float[all.length + 1];
            System.arraycopy(trace.values(), 0, values, prefix.length, trace.values().length);
            longer = longer.with(values);
        }
        return new Completion(sample, all, text, longer, stop, origin, extra, attachments);
    }

    /** Returns a copy whose text is only its {@link Reasoning#reply}. The tokens are unchanged. */
    public Completion reply() {
        return withText(Reasoning.reply(extra.getOrDefault(OPENED, ""), text));
    }

    /** Returns a copy with another text. The tokens are unchanged. */
    public Completion withText(String other) {
        return new Completion(sample, tokens, other, trace, stop, origin, extra, attachments);
    }

    /** Returns whether it ends inside a reasoning block, which it or its prompt opened. */
    public boolean endsInReasoning() {
        String known = extra.get(ENDS_IN_REASONING);
        return known == null
                ? Reasoning.isUnfinished(extra.getOrDefault(OPENED, "") + text)
                : Boolean.parseBoolean(known);
    }

    /** Returns a completion for which {@link #endsInReasoning} has the value that the whole turn shows. */
    public Completion withReasoningOf(String turn) {
        boolean isUnfinished = Reasoning.isUnfinished(turn);
        return isUnfinished == endsInReasoning() ? this : with(ENDS_IN_REASONING, String.valueOf(isUnfinished));
    }

    /** Returns the index of the first token that {@link #text} was decoded from; above 0 only in an episode. */
    public int textStart() {
        int start = extra.containsKey(EPISODE) ? length() : 0;
        while (start > 0 && trace.trained()[start - 1]) {
            start--;
        }
        return start;
    }

    /** Number of tokens, including an episode's observations. */
    public int length() {
        return tokens.length;
    }

    /** Returns the number of tokens without an episode's observations. */
    public int sampledLength() {
        return extra.containsKey(EPISODE) ? trace.trainedTokens() : length();
    }

    /** Returns the composed reward of each turn of a scored episode; empty if the composer provides none. */
    public double[] turnRewards() {
        return Stream.ofNullable(extra.get(TURN_REWARDS))
                .flatMap(rewards -> Stream.of(rewards.split(",")))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }
}
