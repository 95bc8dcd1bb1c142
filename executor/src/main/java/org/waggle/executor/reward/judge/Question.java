package org.waggle.executor.reward.judge;

import org.waggle.common.data.Seed;

/**
 * Something that a language model is asked.
 *
 * @param text what it is told
 * @param replies how many replies are wanted, at least 1
 * @param seed of their draws; reply i has its own below it
 */
record Question(String text, int replies, Seed seed) {}
