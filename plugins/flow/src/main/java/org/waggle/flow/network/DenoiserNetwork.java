package org.waggle.flow.network;

import java.io.Serializable;
import org.waggle.executor.engine.loaded.ModuleDefinition;

/**
 * The network that is trained. Its script takes latents, timesteps, and the output of each text encoder.
 *
 * @param latent shape of its input and output
 * @param activationBytes estimate of what a backward pass keeps of one latent
 */
public record DenoiserNetwork(ModuleDefinition module, Extent latent, long activationBytes) implements Serializable {}
