package org.waggle.explore.diversity;

import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;

/** STAX (arXiv:2111.01919): {@link Serene} in the behavior space of {@link Taxons}, with {@link Survival#PARETO}. */
@Doc("STAX: SERENE's emitters with a behavior space that is learned as in TAXONS.")
public record Stax(
        @Doc("The environment.") Simulator environment,

        @Default("100") @Doc("Number of steps, each with evolution.evaluations episodes.")
        int steps,

        @Default("{}") @Doc("The novelty search.") EvolutionSettings evolution,
        @Default("{}") @Doc("The learned behavior space.") AutoencoderSettings autoencoder,
        @Default("{}") @Doc("The reward maximization.") EmitterSettings emitters)
        implements Job {
    public Stax {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
        emitters.requireBudget(evolution);
    }

    @Override
    public Session open(Start start) {
        return new DiversitySearch.Variant(Survival.PARETO, Optional.of(autoencoder), Optional.of(emitters))
                .open(environment, evolution, start);
    }
}
