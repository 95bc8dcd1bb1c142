/**
 * The stages of a step. Each wraps a Spark-independent worker in a few Spark transformations.
 *
 * <p>An RL step runs {@code RolloutStage}, {@code ScoreStage} and {@code SelectStage}, and then {@code GradientStage}
 * and {@code UpdateStage} for each update. A {@code GradientTask} adds its lanes before the shuffle, and zeroes the
 * gradient of frozen parameters. A reduce task fetches only a few parts at a time, so its memory does not grow with the
 * lanes.
 */
@NullMarked
package org.waggle.driver.train.stage;

import org.jspecify.annotations.NullMarked;
