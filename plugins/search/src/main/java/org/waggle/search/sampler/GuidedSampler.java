package org.waggle.search.sampler;

import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler;

/** A sampler that selects or steers completions by their merit. */
interface GuidedSampler extends Sampler {
    String SETTINGS = "Sampling parameters.";

    @Override
    default boolean isGuided() {
        return true;
    }

    /** Refuses greedy decoding, under which several candidates would be the same. */
    static void requireVariety(SamplingSettings settings, int candidates) {
        Check.that(
                candidates == 1 || settings.temperature() > 0,
                "temperature",
                settings.temperature(),
                "must be > 0, or all candidates are the same");
    }
}
