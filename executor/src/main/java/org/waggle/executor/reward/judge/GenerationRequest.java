package org.waggle.executor.reward.judge;

import org.waggle.common.data.Seed;

/**
 * A generation request to a language model.
 *
 * @param text the prompt
 * @param replies number of responses to sample, at least 1
 * @param seed sampling seed, from which each response's seed is derived
 */
public record GenerationRequest(String text, int replies, Seed seed) {}
