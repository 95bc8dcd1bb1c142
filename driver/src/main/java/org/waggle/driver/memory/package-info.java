/** Estimates and measures a run's memory use. */
@NullMarked
package org.waggle.driver.memory;

import org.jspecify.annotations.NullMarked;
