package org.waggle.driver.report.compare;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.driver.train.rollout.StepMetrics;

/**
 * The input file of {@code waggle compare}: the arms and the seeds to run them with.
 *
 * @param name name of the comparison and its folder
 * @param seeds the same for every arm, so that differences can be paired
 * @param metric the metric to compare, as {@code EVALUATOR/METRIC}, such as {@code held-out/pass@1}
 * @param columns additional metrics from {@code metrics.jsonl} to show
 * @param arms the arms in file order; the first is the baseline
 */
@Doc("An experiment that compares training configurations (arms) over several seeds.")
public record ArmsFile(
        @Doc("Name of the comparison and its output folder.")
        String name,

        @Doc("Random seeds. Each arm runs once per seed.") List<Long> seeds,

        @Doc("EVALUATOR/METRIC to compare, such as held-out/pass@1, or pair_accuracy/REWARD of a score phase.")
        String metric,

        @Doc("Additional metrics to show, such as reward/mean, averaged over the last 10 steps that logged them.")
        List<String> columns,

        @Doc("Configurations to compare. The first is the baseline.")
        List<Arm> arms) {
    public ArmsFile {
        Check.that(name.matches("[A-Za-z0-9][A-Za-z0-9._-]*"), "name", name, "must be letters, digits, '.', '_', '-'");
        Check.that(!seeds.isEmpty(), "seeds", seeds, "must have at least one seed");
        Check.that(seeds.stream().distinct().count() == seeds.size(), "seeds", seeds, "must be unique");
        Check.that(metric.matches("[^/]+/.+"), "metric", metric, "must be EVALUATOR/METRIC, such as held-out/pass@1");
        Check.that(!arms.isEmpty(), "arms", "[]", "must have at least one arm");
        List<String> names = arms.stream().map(Arm::name).toList();
        Check.that(names.stream().distinct().count() == names.size(), "arms", names, "names must be unique");
        seeds = List.copyOf(seeds);
        columns = List.copyOf(columns);
        arms = List.copyOf(arms);
    }

    /** The metric's name in {@code metrics.jsonl}. */
    public String metricName() {
        return metric.startsWith(StepMetrics.PAIR_ACCURACY) ? metric : "eval/" + metric;
    }
}
