package org.waggle.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.resolve.JobRecipes;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Job;

/** Runs jobs without Spark. */
public final class Jobs implements Job.Start, Job.Tasks {
    private Jobs() {}

    /** Reads the value of a recipe's key {@code job}. */
    public static Job read(String yaml) {
        ComponentRegistry registry = new ComponentRegistry();
        new ExplorePlugin().register(registry);
        return new JobRecipes(registry)
                .read("test.yaml", "job: " + yaml, List.of())
                .job();
    }

    /** Returns the report of each step. */
    public static List<Job.Report> run(String yaml) {
        Job job = read(yaml);
        Jobs local = new Jobs();
        Job.Session session = job.open(local);
        List<Job.Report> reports = new ArrayList<>();
        for (int step = 1; step <= job.steps(); step++) {
            reports.add(session.step(step, local));
        }
        return reports;
    }

    public static double last(List<Job.Report> reports, String metric) {
        return Objects.requireNonNull(reports.get(reports.size() - 1).metrics().get(metric));
    }

    @Override
    public Seed seed() {
        return new Seed(7);
    }

    @Override
    public <S extends Record> Optional<S> state(Class<S> type) {
        return Optional.empty();
    }

    @Override
    public <I, O> List<O> map(List<I> inputs, Job.Work<I, O> work) {
        return work.apply(inputs);
    }
}
