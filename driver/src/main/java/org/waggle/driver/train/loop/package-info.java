/**
 * The training loop, with its phase transitions and optimizer updates.
 *
 * <p>{@code Phases} resets the optimizer state and refreshes the reference policy when they are due. {@code Learner}
 * skips empty batches. If the objective has an {@code InnerStep}, it computes the gradient at the temporary weights
 * after that step.
 */
@NullMarked
package org.waggle.driver.train.loop;

import org.jspecify.annotations.NullMarked;
