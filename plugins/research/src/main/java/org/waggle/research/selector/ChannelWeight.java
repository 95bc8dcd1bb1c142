package org.waggle.research.selector;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;

/**
 * Wraps a selector and weights each item's loss by a reward channel, averaged over the item's completions. Paper: the
 * per-problem difficulty weight of GUI-G1 (arXiv:2505.15810).
 */
@Doc("Wraps a selector and weights each completion's loss by a reward channel, such as difficulty.")
public record ChannelWeight(
        @Default("difficulty") @Doc("Reward channel with the loss weights. It may have weight 0 in the composer.")
        String channel,

        @Default("drop-zero-variance") @Doc("Selects the completions to train on.")
        Selector selector)
        implements Selector {
    @Override
    public boolean picksPairs() {
        return selector.picksPairs();
    }

    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        Map<GroupId, GroupSummary> groups = new HashMap<>();
        batch.forEach(group -> groups.putIfAbsent(group.id(), group));
        return selector.select(batch, context).stream()
                .map(pick -> new Pick(pick.group(), pick.samples(), pick.weight() * weight(pick, groups), pick.label()))
                .toList();
    }

    private double weight(Pick pick, Map<GroupId, GroupSummary> groups) {
        GroupSummary group = groups.get(pick.group());
        if (group == null) {
            throw RunException.input("Invalid group: %s (must be in the batch)", pick.group());
        }
        return IntStream.of(pick.samples())
                .mapToDouble(sample -> weight(group.sample(sample)))
                .filter(weight -> !Double.isNaN(weight))
                .average()
                .orElse(1);
    }

    private double weight(SampleSummary sample) {
        Double value = sample.channels().get(channel);
        if (value == null) {
            throw RunException.input(
                    "Invalid channel: %s (must be one of the rewards %s)",
                    channel, sample.channels().keySet());
        }
        return value;
    }
}
