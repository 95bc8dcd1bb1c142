package org.waggle.executor.learn.selector;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.failure.Check;

/** Every completion whose reward is greater than a threshold. Paper: the filter of ReST (arXiv:2308.08998). */
@Doc("Trains on the completions whose reward is greater than a threshold.")
public record AboveThreshold(
        @Default("0") @Auto(Choice.THRESHOLD) @Doc("Exclusive lower bound on the composed reward.")
        double threshold,

        @Default("false")
        @Auto(Choice.RELATIVE_THRESHOLD)
        @Doc(
                "If true, the bound applies to the reward minus its group's mean, since a reward model's scores have no natural zero.")
        boolean relative,

        List<String> verifiers,
        List<String> graders)
        implements Imitation {
    public AboveThreshold {
        verifiers = List.copyOf(verifiers);
        graders = List.copyOf(graders);
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }

    @Override
    public List<Pick> select(GroupSummary group) {
        double origin = relative ? Arrays.stream(group.rewards()).average().orElse(0) : 0;
        return fit(group)
                .filter(sample -> sample.reward() > origin + threshold)
                .map(sample -> Pick.of(group.id(), sample.sample()))
                .toList();
    }
}
