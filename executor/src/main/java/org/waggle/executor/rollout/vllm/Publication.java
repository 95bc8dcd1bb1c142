package org.waggle.executor.rollout.vllm;

import java.io.Serializable;

/**
 * One policy version, written to a folder that the servers can read.
 *
 * @param version number of updates in its weights
 * @param name of its {@linkplain Publications#folder folder}, of its adapter, and its prefix cache salt; never reused
 * @param probe the trainer's log-probabilities under these weights
 * @param needsProcessedLogprobs whether the sampling settings alter the model's distribution
 */
public record Publication(long version, String name, VersionProbe probe, boolean needsProcessedLogprobs)
        implements Serializable {}
