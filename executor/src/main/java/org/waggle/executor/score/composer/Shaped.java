package org.waggle.executor.score.composer;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/** Scales, shifts, clips or length-normalizes channels, then applies another composer. */
@Doc("Reward shaping: scales, shifts and clips channels before combining them. Logs keep the raw channel" + " scores.")
public record Shaped(
        @Doc("Shaping by channel name. Unlisted channels are unchanged.")
        Map<String, Shaping> channels,

        @Default("weighted-sum") @Doc("Composer applied after shaping.")
        Composer composer)
        implements Composer {
    public Shaped {
        Check.that(!channels.isEmpty(), "channels", channels, "must name at least one reward channel");
        channels = Collections.unmodifiableMap(new TreeMap<>(channels));
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> rawScores, StepContext context) {
        SortedMap<String, Scores> shaped = new TreeMap<>(rawScores);
        channels.forEach((name, shaping) -> shaped.computeIfPresent(name, (key, scores) -> of(scores, shaping, group)));
        return composer.compose(group, shaped, context);
    }

    private static Scores of(Scores scores, Shaping shaping, Group group) {
        double[] values = scores.values().clone();
        for (int i = 0; i < values.length; i++) {
            if (scores.applies(i)) {
                values[i] = shaping.of(values[i], group.completions().get(i).sampledLength());
            }
        }
        return new Scores(values, scores.steps(), scores.remarks());
    }

    @Override
    public String objection(Collection<String> rewards) {
        return rewards.containsAll(channels.keySet())
                ? composer.objection(rewards)
                : "channels %s (must be among the rewards %s)".formatted(channels.keySet(), new TreeSet<>(rewards));
    }
}
