/**
 * Multi-turn episodes: an agent takes turns with an environment, and each episode becomes one completion.
 *
 * <p>{@code EpisodeLoop} runs one episode. Its {@code Agent} is the policy in RL, the environment's expert in SFT, or
 * the user in {@code waggle play}. Each sampled episode has a thread, which blocks on its environment or on the lane's
 * one {@code Generator}.
 */
@NullMarked
package org.waggle.executor.rollout.episode;

import org.jspecify.annotations.NullMarked;
