/** Tries a recipe's environment before training. */
@NullMarked
package org.waggle.driver.train.environment;

import org.jspecify.annotations.NullMarked;
