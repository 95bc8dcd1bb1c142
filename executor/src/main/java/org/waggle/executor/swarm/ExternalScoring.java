package org.waggle.executor.swarm;

import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.learn.gradient.TrainerScores;
import org.waggle.executor.model.policy.OpenPolicy;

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
        TokenScores[] scores = new TrainerScores(microBatchTokens).score(policy, sequences(group), temperature);
        List<Completion> seen = IntStream.range(0, scores.length)
                .mapToObj(i -> group.completions()
                        .get(i)
                        .with(TokenTrace.sampled(scores[i].logp(), scores[i].logp(), scores[i].entropy())))
                .toList();
        return new ScoredGroup(group.with(seen), scored.channels(), scored.rewards());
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
