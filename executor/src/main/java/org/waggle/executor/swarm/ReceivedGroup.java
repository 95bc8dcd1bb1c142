package org.waggle.executor.swarm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.data.SharedGroup.SharedCompletion;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.RunException;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.ContextLengthCheck;
import org.waggle.executor.rollout.ReasoningTokens;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Tokenizes a shared group with the receiver's tokenizer. A completion that ended with the sender's EOS token ends with
 * the receiver's. {@link ExternalScoring} adds the log-probabilities later.
 *
 * @param model the receiver
 * @param settings the receiver's sampling settings, which limit the completion length
 * @param lengthFactor maximum length of an external completion, as a multiple of the receiver's {@code maxTokens}
 */
record ReceivedGroup(ModelSpec model, SamplingSettings settings, double lengthFactor) {
    /** Returns the tokenized group, with NaN for log-probabilities and entropies. */
    Group group(Prompts prompts, GroupId id, SharedGroup shared) throws RejectedException {
        RejectedException.unless(!shared.completions().isEmpty(), Rejection.EMPTY, "no completion");
        RejectedException.unless(!ProblemImages.any(shared.problem()), Rejection.PROMPT, "its prompt has images");
        int[] prompt = prompt(prompts, shared);
        int longest =
                (int) Math.min(lengthFactor * settings.maxTokens(), model.text().maxPositions() - prompt.length);
        List<Completion> completions = new ArrayList<>();
        for (SharedCompletion completion : shared.completions()) {
            Completion received = completion(prompts.tokenizer(), shared, completion, completions.size());
            RejectedException.unless(
                    received.length() <= longest,
                    Rejection.TOO_LONG,
                    "%d tokens (at most %d)".formatted(received.length(), longest));
            completions.add(received);
        }
        return ReasoningTokens.noted(
                model, new Group(id, shared.problem(), prompt, shared.policyVersion(), settings, completions));
    }

    private int[] prompt(Prompts prompts, SharedGroup shared) throws RejectedException {
        try {
            return new ContextLengthCheck(model, settings).tokens(prompts, shared.problem());
        } catch (RunException e) {
            throw new RejectedException(Rejection.PROMPT, String.valueOf(e.getMessage()));
        }
    }

    private Completion completion(Tokenizer tokenizer, SharedGroup group, SharedCompletion shared, int sample)
            throws RejectedException {
        int[] tokens = tokens(tokenizer, shared);
        RejectedException.unless(tokens.length > 0, Rejection.EMPTY, "an empty completion");
        float[] unknown = new float[tokens.length];
        Arrays.fill(unknown, Float.NaN);
        return new Completion(
                sample,
                tokens,
                shared.text(),
                TokenTrace.sampled(unknown, unknown, unknown),
                shared.stop(),
                Origin.PROMPT,
                origin(group, shared));
    }

    /**
     * Tokenizes a completion. Rejects text that does not round-trip, since parts of it may be read as special tokens.
     */
    private static int[] tokens(Tokenizer tokenizer, SharedCompletion shared) throws RejectedException {
        int[] said = encoded(tokenizer, shared.text());
        RejectedException.unless(
                tokenizer.decodeTagged(said).equals(shared.text()),
                Rejection.NOT_ENCODABLE,
                "the text changes when tokenized and decoded");
        if (shared.stop() != StopReason.END_OF_SEQUENCE) {
            return said;
        }
        int[] ended = Arrays.copyOf(said, said.length + 1);
        ended[said.length] = tokenizer.endOfSequence();
        return ended;
    }

    private static int[] encoded(Tokenizer tokenizer, String text) throws RejectedException {
        try {
            return text.isEmpty() ? new int[0] : tokenizer.encodeTurn(text);
        } catch (RunException e) {
            throw new RejectedException(Rejection.NOT_ENCODABLE, String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, String> origin(SharedGroup group, SharedCompletion shared) {
        Map<String, String> origin = new TreeMap<>();
        origin.put(OffPolicyCorrection.SENDER, group.sender());
        origin.put(OffPolicyCorrection.ROUND, String.valueOf(group.round()));
        shared.logp().ifPresent(logp -> origin.put(OffPolicyCorrection.LOGP, String.valueOf(logp)));
        return origin;
    }
}
