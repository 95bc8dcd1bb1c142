package org.waggle.flow.method;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/**
 * HiCoGen's reward (arXiv:2511.19965): the sum of the global channels, plus the mean of the subjects' and the mean of
 * the relations'. A channel that does not apply to a prompt is left out of its mean, and an empty mean is 0.
 */
@Doc("Sums the global channels, the mean of the subject channels and the mean of the relation channels that apply"
        + " (HiCoGen).")
public record Hierarchical(
        @Default("[]") @Doc("Channels that each score one subject. Those in neither list are global.")
        List<String> subjects,

        @Default("[]") @Doc("Channels that each score one relation between subjects.")
        List<String> relations)
        implements Composer {
    public Hierarchical {
        subjects = List.copyOf(subjects);
        relations = List.copyOf(relations);
        Check.that(Collections.disjoint(subjects, relations), "relations", relations, "must not repeat a subject");
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        Predicate<String> isGlobal = name -> !subjects.contains(name) && !relations.contains(name);
        return IntStream.range(0, group.size())
                .mapToDouble(i -> scores(channels, isGlobal, i).sum()
                        + scores(channels, subjects::contains, i).average().orElse(0)
                        + scores(channels, relations::contains, i).average().orElse(0))
                .toArray();
    }

    private static DoubleStream scores(SortedMap<String, Scores> channels, Predicate<String> level, int index) {
        return channels.entrySet().stream()
                .filter(channel ->
                        level.test(channel.getKey()) && channel.getValue().applies(index))
                .mapToDouble(channel -> channel.getValue().values()[index]);
    }

    @Override
    public String objection(Collection<String> channels) {
        return channels.containsAll(subjects) && channels.containsAll(relations)
                ? ""
                : "subjects %s and relations %s (must be among the rewards %s)"
                        .formatted(subjects, relations, new TreeSet<>(channels));
    }
}
