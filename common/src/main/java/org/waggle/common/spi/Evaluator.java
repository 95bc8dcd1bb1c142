package org.waggle.common.spi;

import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;

/** Measures a policy on held-out problems. */
public interface Evaluator extends Component {
    /** Number of held-out problems to take, from the first. */
    int problems();

    /** Completions to draw for each problem. */
    int samples();

    /** How to draw them. */
    SamplingSettings sampling();

    /** Returns a sampler whose settings are {@link #sampling}, unless completions are sampled plainly. */
    default Optional<Sampler> search() {
        return Optional.empty();
    }

    /**
     * What the policy is asked for a held-out problem: the problem as it is, unless an evaluator asks something else.
     * Rewards and {@link #measure} see what is returned.
     */
    default Problem asked(Problem problem) {
        return problem;
    }

    /** Names of the metrics that {@link #measure} can have, such as {@code pass@1}. */
    SortedSet<String> metrics();

    /**
     * What the completions of one problem say, finite, by the metric's name. Called where the completions are. Means
     * and standard errors are taken over problems, of each metric over those that have it.
     *
     * @param group completions, at least one, with their {@link ScoredGroup#channels}; no composer has spoken, so its
     *     rewards are NaN. Those that a reward failed on aren't among them, so there may be fewer than {@link #samples}
     */
    SortedMap<String, Double> measure(ScoredGroup group);

    /** Complains about reward channels that this evaluator needs and doesn't get; empty if all is well. */
    default String objection(Collection<String> channels) {
        return "";
    }

    /** Returns whether {@link #measure} reads a reward channel. Only those rewards are called; by default all are. */
    default boolean readsChannel(String name) {
        return true;
    }

    /**
     * Returns whether {@link #measure} reads {@link Completion#INITIAL_LOGP} and {@link Completion#INITIAL_LOG_RATIO}.
     * They cost a forward pass and a second copy of the weights.
     */
    default boolean usesInitialModel() {
        return false;
    }

    /** Returns whether a positive metric, such as a perplexity, is averaged geometrically over problems. */
    default boolean usesGeometricMean(String metric) {
        return false;
    }

    /** Supports only text, unless overridden. */
    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Attachment.TEXT);
    }
}
