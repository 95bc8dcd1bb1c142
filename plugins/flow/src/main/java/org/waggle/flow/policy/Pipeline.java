package org.waggle.flow.policy;

import java.io.Serializable;
import java.util.Map;
import org.waggle.executor.model.policy.MediaShape.Frozen;
import org.waggle.flow.network.DenoiserNetwork;
import org.waggle.flow.schedule.Scheduler;

/**
 * The components of a diffusers folder, without the denoiser's weights.
 *
 * @param weightsFile path of the denoiser's weights
 * @param frozen the other networks, by the path of their weights
 * @param usual what diffusers' pipeline samples with by default
 */
public record Pipeline(
        DenoiserNetwork denoiser,
        Scheduler scheduler,
        TextConditioning text,
        OutputSpace space,
        String weightsFile,
        Map<String, Frozen> frozen,
        Defaults usual)
        implements Serializable {
    /** The number of steps, and the guidance scale. */
    public record Defaults(int steps, double guidance) implements Serializable {}
}
