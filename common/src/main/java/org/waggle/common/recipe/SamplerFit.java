package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.waggle.common.spi.Sampler;

/**
 * The settings that a sampler is validated against.
 *
 * @param slots decoding slots
 * @param samples group size
 * @param channels names of the rewards
 */
public record SamplerFit(int slots, int samples, Collection<String> channels) {
    /**
     * Returns an error message for each requirement of the sampler that these settings do not meet. {@code key} is the
     * sampler's path in the recipe.
     */
    public List<String> contradictions(String key, Sampler sampler) {
        List<String> found = new ArrayList<>();
        if (sampler.slotsNeeded() > slots) {
            found.add(Conflict.invalid(
                    key,
                    "it decodes %d sequences at once (must be at most the %d slots; narrow it, or raise engine.slots in a recipe)",
                    sampler.slotsNeeded(),
                    slots));
        }
        if (samples > sampler.maxSamples()) {
            found.add(Conflict.invalid(
                    key,
                    "it returns at most %d completions of a prompt, but %d are requested",
                    sampler.maxSamples(),
                    samples));
        }
        if (!sampler.rewardChannel().isEmpty() && !channels.contains(sampler.rewardChannel())) {
            found.add(Conflict.invalid(
                    key,
                    "channel %s (must be one of the rewards %s)",
                    sampler.rewardChannel(),
                    new TreeSet<>(channels)));
        }
        return found;
    }
}
