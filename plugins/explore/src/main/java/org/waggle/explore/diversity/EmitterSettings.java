package org.waggle.explore.diversity;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The settings of emitters, the local searches that maximize reward in SERENE and STAX. */
@Doc("Emitters: small elitist populations that maximize the return near a rewarded controller.")
public record EmitterSettings(
        @Default("6") @Doc("Population size of an emitter.") int population,

        @Default("0") @Doc("A controller can start an emitter if its return is above this.")
        double minReturn)
        implements Serializable {
    static final int TRIAL_GENERATIONS = 6;

    public EmitterSettings {
        Check.that(population >= 1, "population", population, "must be >= 1");
    }

    /** Returns the number of episodes needed to try a new emitter. */
    int episodesPerTrial() {
        return population * (1 + (TRIAL_GENERATIONS - 1) * Emitter.OFFSPRING);
    }

    /**
     * Validates that a step has enough episodes to try one emitter; otherwise the search would be plain novelty search.
     */
    void requireBudget(EvolutionSettings evolution) {
        Check.that(
                evolution.evaluations() >= episodesPerTrial(),
                "evolution.evaluations",
                evolution.evaluations(),
                "must be >= %d, which starting an emitter takes; or lower emitters.population"
                        .formatted(episodesPerTrial()));
    }
}
