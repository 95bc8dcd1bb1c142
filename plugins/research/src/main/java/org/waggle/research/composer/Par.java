package org.waggle.research.composer;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/**
 * Bounds a channel's score, then applies another composer. The new score is the Bradley-Terry probability that the
 * completion is preferred to a reference completion for the same problem, averaged over M references:
 *
 * <pre>r' = 1/M Σ_m σ(steepness · (r - r_m))</pre>
 *
 * It is steep where the policy is about as good as the reference, and flat where a reward model is likely to be wrong.
 * Paper: Preference As Reward (arXiv:2502.18770). The references' scores r_m come from other channels, which the inner
 * composer sees as 0.
 */
@Doc("Preference as reward (PAR): replaces a score with the probability that the completion is preferred to"
        + " reference completions.")
public record Par(
        @Doc("Reward channel to transform.") String channel,

        @Doc("One or more reward channels with the scores of reference completions.")
        List<String> references,

        @Default("1") @Doc("Scale of the score difference inside the sigmoid, > 0.")
        double steepness,

        @Default("weighted-sum") @Doc("Composer applied to the transformed channel and the others.")
        Composer composer)
        implements Composer {
    public Par {
        Check.that(
                !references.isEmpty() && !references.contains(channel),
                "references",
                references,
                "must name at least one reward channel, other than " + channel);
        Check.positive("steepness", steepness);
        references = List.copyOf(references);
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        Scores scores = scoresOf(channel, channels);
        double[] values = new double[group.size()];
        SortedMap<String, Scores> bounded = new TreeMap<>(channels);
        for (String reference : references) {
            Scores other = scoresOf(reference, channels);
            for (int i = 0; i < values.length; i++) {
                double difference = steepness * (scores.values()[i] - other.values()[i]);
                if (scores.applies(i) && other.applies(i)) {
                    values[i] += 1 / (1 + Math.exp(-difference)) / references.size();
                }
            }
            bounded.put(reference, Scores.of(new double[values.length]));
        }
        bounded.put(channel, new Scores(values, scores.steps(), scores.remarks()));
        return composer.compose(group, bounded, context);
    }

    private static Scores scoresOf(String name, SortedMap<String, Scores> channels) {
        Scores scores = channels.get(name);
        if (scores == null) {
            throw RunException.input("Invalid channel: %s (must be one of %s)", name, channels.keySet());
        }
        return scores;
    }

    @Override
    public String objection(Collection<String> channels) {
        return channels.contains(channel) && channels.containsAll(references)
                ? composer.objection(channels)
                : "channel %s or references %s (must be among the rewards %s)"
                        .formatted(channel, references, new TreeSet<>(channels));
    }
}
