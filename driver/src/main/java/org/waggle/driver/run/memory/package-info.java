/** Fits a run to its executors' memory and disks, and reports the result. */
@NullMarked
package org.waggle.driver.run.memory;

import org.jspecify.annotations.NullMarked;
