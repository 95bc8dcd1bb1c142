package org.waggle.explore.diversity;

import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;

/**
 * TAXONS (arXiv:1909.05508): novelty search in a behavior space that an {@link Autoencoder} learns, with selection by
 * {@link Survival#NOVELTY_OR_SURPRISE}.
 */
@Doc("TAXONS: novelty search in a behavior space that an autoencoder learns from final observations.")
public record Taxons(
        @Doc("The environment.") Simulator environment,

        @Default("100") @Doc("Number of steps, each with evolution.evaluations episodes.")
        int steps,

        @Default("{}") @Doc("The novelty search.") EvolutionSettings evolution,
        @Default("{}") @Doc("The learned behavior space.") AutoencoderSettings autoencoder)
        implements Job {
    public Taxons {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
    }

    @Override
    public Session open(Start start) {
        return new DiversitySearch.Variant(Survival.NOVELTY_OR_SURPRISE, Optional.of(autoencoder), Optional.empty())
                .open(environment, evolution, start);
    }
}
