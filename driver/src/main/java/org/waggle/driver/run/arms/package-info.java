/** Trains the arms of a comparison, and the phases that they share only once. */
@NullMarked
package org.waggle.driver.run.arms;

import org.jspecify.annotations.NullMarked;
