package org.waggle.explore.diversity;

import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;

/** Novelty search (Lehman and Stanley, 2011), the baseline of the other searches. */
@Doc("Novelty search: evolves controllers whose hand-made behavior descriptors differ from all earlier ones.")
public record NoveltySearch(
        @Doc("The environment.") Simulator environment,

        @Default("100") @Doc("Number of steps, each with evolution.evaluations episodes.")
        int steps,

        @Default("{}") @Doc("The novelty search.") EvolutionSettings evolution)
        implements Job {
    public NoveltySearch {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
    }

    @Override
    public Session open(Start start) {
        return new DiversitySearch.Variant(Survival.NOVELTY, Optional.empty(), Optional.empty())
                .open(environment, evolution, start);
    }
}
