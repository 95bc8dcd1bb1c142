package org.waggle.executor.learn.gradient;

import static java.util.Objects.requireNonNull;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Computes each token's log-probability under the sampling policy minus its log-probability under the reference policy.
 * Where the trainer's old log-probabilities were noted, they replace the sampler's, as in the objective's ratios.
 *
 * @param microBatchTokens maximum tokens per forward pass
 */
public record ReferenceLogRatios(int microBatchTokens) implements Serializable {

    /**
     * Attaches {@link Completion#REFERENCE_LOG_RATIOS} to every completion; they are 0 for untrained tokens.
     *
     * @param groups at least one, all sampled with the same settings
     */
    public List<Group> noted(OpenPolicy reference, List<Group> groups) {
        double temperature = groups.get(0).settings().scoringTemperature();
        TokenScores[] scores =
                new TrainerScores(microBatchTokens).score(reference, SampledSequences.of(groups), temperature);
        return SampledSequences.noted(groups, (index, completion) -> {
            TokenTrace trace = completion.trace();
            float[] logp = TrainerScores.oldLogp(completion.attachments()).orElse(trace.logpPolicy());
            float[] ratios = new float[trace.length()];
            for (int token = 0; token < ratios.length; token++) {
                ratios[token] =
                        trace.trained()[token] ? logp[token] - scores[index].logp()[token] : 0;
            }
            return completion.attaching(Completion.REFERENCE_LOG_RATIOS, Attachment.of(ratios));
        });
    }

    /** Returns the log-ratios of a completion that has them, [tokens]. */
    public static float[] of(Completion completion) {
        return requireNonNull(completion.attachments().get(Completion.REFERENCE_LOG_RATIOS), "reference log-ratios")
                .floats();
    }

    /** Returns the log-ratios of a group that has them, [completions][tokens]. */
    public static float[][] of(ScoredGroup group) {
        return group.group().completions().stream().map(ReferenceLogRatios::of).toArray(float[][]::new);
    }
}
