package org.waggle.common.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One reward channel's scores for a group.
 *
 * @param values scores, [completions]; finite, or NaN if the remark explains why there is none
 * @param steps process rewards, [completions][steps]; the inner arrays are empty if there are none
 * @param remarks the reward's annotation of each score, [completions]; not kept beyond the scoring stage
 */
public record Scores(double[] values, double[][] steps, List<Remark> remarks) {
    /** Copies the remarks, and checks that there is one for each score. */
    public Scores {
        remarks = List.copyOf(remarks);
        if (remarks.size() != values.length) {
            throw new IllegalArgumentException(
                    "Invalid remarks: %d (must be %d, one for each score)".formatted(remarks.size(), values.length));
        }
    }

    /** Scores without remarks. */
    public Scores(double[] values, double[][] steps) {
        this(values, steps, Collections.nCopies(values.length, Remark.NONE));
    }

    /** Creates one score per completion, without process rewards or remarks. */
    public static Scores of(double... values) {
        return new Scores(values, new double[values.length][0]);
    }

    /** Creates scores that are the sums of their process rewards, which are given as [completions][steps]. */
    public static Scores ofSteps(Stream<double[]> completions) {
        double[][] steps = completions.toArray(double[][]::new);
        return new Scores(
                Stream.of(steps)
                        .mapToDouble(each -> DoubleStream.of(each).sum())
                        .toArray(),
                steps);
    }

    /** Returns the scores of a reward that applies to none of a group's completions. */
    public static Scores notApplicable(int completions) {
        double[] values = new double[completions];
        Arrays.fill(values, Double.NaN);
        return new Scores(values, new double[completions][0], Collections.nCopies(completions, Remark.NOT_APPLICABLE));
    }

    /** Returns whether the reward applies to the completion at an index. */
    public boolean applies(int index) {
        return remarks.get(index).applies();
    }

    /** Returns a completion's lowest score in the named channels; empty if none of them applies. */
    public static OptionalDouble lowest(Map<String, Scores> channels, List<String> names, int index) {
        return names.stream()
                .flatMap(name -> Stream.ofNullable(channels.get(name)))
                .filter(scores -> scores.applies(index) && !Double.isNaN(scores.values[index]))
                .mapToDouble(scores -> scores.values[index])
                .min();
    }

    /** Returns the scores at the given indices, in that order. */
    public Scores at(int... places) {
        return new Scores(
                IntStream.of(places).mapToDouble(place -> values[place]).toArray(),
                IntStream.of(places).mapToObj(place -> steps[place]).toArray(double[][]::new),
                IntStream.of(places).mapToObj(remarks::get).toList());
    }

    /** Returns these scores with those of further completions appended. */
    public Scores followedBy(Scores later) {
        double[] all = Arrays.copyOf(values, values.length + later.values.length);
        System.arraycopy(later.values, 0, all, values.length, later.values.length);
        double[][] allSteps = Arrays.copyOf(steps, all.length);
        System.arraycopy(later.steps, 0, allSteps, values.length, later.steps.length);
        List<Remark> allRemarks = new ArrayList<>(remarks);
        allRemarks.addAll(later.remarks);
        return new Scores(all, allSteps, allRemarks);
    }
}
