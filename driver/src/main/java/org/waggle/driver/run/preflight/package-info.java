/** Checks a recipe's models, rewards and environment before the first step. */
@NullMarked
package org.waggle.driver.run.preflight;

import org.jspecify.annotations.NullMarked;
