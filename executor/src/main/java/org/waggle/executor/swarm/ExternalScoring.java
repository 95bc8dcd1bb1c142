package org.waggle.executor.swarm;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.SequenceCost;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.gradient.MicroBatches;
import org.waggle.executor.policy.OpenPolicy;

/**
 * Computes the log-probabilities of external tokens under a node's policy on arrival, "as if the rollout was generated
 * by their policy regardless of how unlikely" (SAPO, arXiv:2509.08721, §3.2).
 *
 * @param temperature the node's sampling temperature; above 0
 * @param microBatchTokens maximum computed tokens per forward pass, unless a single sequence is longer
 */
public record ExternalScoring(double temperature, int microBatchTokens) implements Serializable {
    /** Returns the groups, in order, with the policy's log-probabilities and entropies. */
    public List<ScoredGroup> seen(OpenPolicy policy, List<ScoredGroup> groups) {
        return groups.stream().map(group -> seen(policy, group)).toList();
    }

    private ScoredGroup seen(OpenPolicy policy, ScoredGroup scored) {
        Group group = scored.group();
        int tokens = group.completions().stream().mapToInt(Completion::length).sum();
        FloatBuffer logps = FloatBuffer.allocate(tokens);
        FloatBuffer entropies = FloatBuffer.allocate(tokens);
        // Packing preserves the order of sequences that share a prompt.
        for (TokenBatch batch :
                new MicroBatches(microBatchTokens, sequence -> cost(policy, sequence)).packed(sequences(group), 0)) {
            TokenScores scores = policy.policy().score(batch, temperature);
            logps.put(scores.logp());
            entropies.put(scores.entropy());
        }
        logps.flip();
        entropies.flip();
        List<Completion> seen = new ArrayList<>();
        for (Completion completion : group.completions()) {
            float[] logp = new float[completion.length()];
            float[] entropy = new float[completion.length()];
            logps.get(logp);
            entropies.get(entropy);
            seen.add(completion.with(TokenTrace.sampled(logp, logp, entropy)));
        }
        return new ScoredGroup(group.with(seen), scored.channels(), scored.rewards());
    }

    /**
     * Returns a sequence's cost for micro-batching. The last token counts even on CPUs, because other micro-batch
     * boundaries would change the rounding of existing recipes.
     */
    private static SequenceCost cost(OpenPolicy policy, TrainingSequence sequence) {
        SequenceCost cost = policy.policy().cost(sequence);
        return new SequenceCost(cost.shared(), sequence.tokens().length, cost.padding());
    }

    private static List<TrainingSequence> sequences(Group group) {
        return group.completions().stream()
                .map(Completion::tokens)
                .map(ids -> new TrainingSequence(
                        group.promptTokens(),
                        ids,
                        new float[ids.length],
                        new float[ids.length],
                        new boolean[ids.length]))
                .toList();
    }
}
