/** Tries a recipe's environment before training. */
@NullMarked
package org.waggle.driver.environment;

import org.jspecify.annotations.NullMarked;
