/** Estimates and measures a run's memory use. */
@NullMarked
package org.waggle.driver.run.memory;

import org.jspecify.annotations.NullMarked;
