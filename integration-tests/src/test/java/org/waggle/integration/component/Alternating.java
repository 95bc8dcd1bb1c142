package org.waggle.integration.component;

import java.util.Set;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/** Gives every group rewards that differ, however poor the policy is. A completion counts as one step. */
@Doc("0 and 1 in turn, over samples and over problems.")
public record Alternating() implements Reward {
    @Override
    public Scores score(Group group, StepContext context) {
        double[] values = group.completions().stream()
                .mapToDouble(completion -> (group.id().ordinal() + completion.sample()) % 2)
                .toArray();
        return new Scores(
                values,
                DoubleStream.of(values).mapToObj(value -> new double[] {value}).toArray(double[][]::new));
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
