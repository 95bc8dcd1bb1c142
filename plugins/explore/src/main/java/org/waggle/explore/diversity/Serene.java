package org.waggle.explore.diversity;

import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;

/**
 * SERENE (arXiv:2102.03140): novelty search that alternates with local searches for reward; see {@link Exploitation}.
 */
@Doc("SERENE: alternates novelty search with emitters that maximize the sparse rewards that it finds.")
public record Serene(
        @Doc("The environment.") Simulator environment,

        @Default("100") @Doc("Number of steps, each with evolution.evaluations episodes.")
        int steps,

        @Default("{}") @Doc("The novelty search.") EvolutionSettings evolution,
        @Default("{}") @Doc("The reward maximization.") EmitterSettings emitters)
        implements Job {
    public Serene {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
        emitters.requireBudget(evolution);
    }

    @Override
    public Session open(Start start) {
        return new DiversitySearch.Variant(Survival.NOVELTY, Optional.empty(), Optional.of(emitters))
                .open(environment, evolution, start);
    }
}
