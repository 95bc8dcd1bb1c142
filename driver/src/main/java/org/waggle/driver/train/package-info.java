/**
 * Training: the loop, the phases that supply its batches, and the Spark stages that compute them.
 *
 * <p>Start with {@code loop}. {@code plan} schedules its steps and assigns work to lanes, {@code phase} has the phase
 * types, and {@code rollout} builds RL batches. {@code stage} has the Spark stages, and {@code context} has what they
 * share. {@code store} writes the rollouts table, and {@code replay} trains from it. {@code recovery} handles lost
 * executors, {@code swarm} shares groups between policies, and {@code script} calls the Python script that started the
 * run.
 */
@NullMarked
package org.waggle.driver.train;

import org.jspecify.annotations.NullMarked;
