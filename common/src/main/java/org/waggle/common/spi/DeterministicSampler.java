package org.waggle.common.spi;

/** Marks a sampler whose completions do not depend on the seed, whatever the temperature. */
public interface DeterministicSampler extends Sampler {}
