/** Replays recorded rollouts for training. */
@org.jspecify.annotations.NullMarked
package org.waggle.driver.train.replay;
