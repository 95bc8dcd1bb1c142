package org.waggle.explore.diversity;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The local searches of SERENE and STAX. */
@Doc("Emitters: small elitist populations that maximize the return near a rewarded controller.")
public record EmitterSettings(
        @Default("6") @Doc("Population size of an emitter.") int population,

        @Default("0") @Doc("A controller can start an emitter if its return is above this.")
        double minReturn)
        implements Serializable {
    /** Validates the ranges. */
    public EmitterSettings {
        Check.that(population >= 1, "population", population, "must be >= 1");
    }
}
