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
import org.waggle.common.data.Split;

/** Measures a policy on held-out problems. */
public interface Evaluator extends Component {
    /** Returns the number of problems to evaluate, from the start of the held-out set. */
    int problems();

    /** Returns the split that the problems come from; by default the held-out one. */
    default Split split(Task task) {
        return Split.HELD_OUT;
    }

    /** Returns the number of completions to sample per problem. */
    int samples();

    /** Returns the sampling settings for evaluation. */
    SamplingSettings sampling();

    /** Returns the sampler to evaluate with, whose settings are {@link #sampling}; empty for plain sampling. */
    default Optional<Sampler> search() {
        return Optional.empty();
    }

    /**
     * Returns the problem to prompt the policy with; by default the held-out problem unchanged. Rewards and
     * {@link #measure} see the result.
     */
    default Problem asked(Problem problem) {
        return problem;
    }

    /** Returns the names of the metrics that {@link #measure} can report, such as {@code pass@1}. */
    SortedSet<String> metrics();

    /**
     * Returns one problem's metrics by name, all finite. Runs in the process that holds the completions. A metric's
     * mean and standard error are taken over the problems that report it.
     *
     * @param group at least one completion, with {@link ScoredGroup#channels}; no composer has run, so its rewards are
     *     NaN. Completions on which a reward failed are omitted, so there may be fewer than {@link #samples}
     */
    SortedMap<String, Double> measure(ScoredGroup group);

    /** Returns an error message about missing reward channels; empty if none is missing. */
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

    /** Returns whether this evaluator supports a model's output media type; by default, only text. */
    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Attachment.TEXT);
    }
}
