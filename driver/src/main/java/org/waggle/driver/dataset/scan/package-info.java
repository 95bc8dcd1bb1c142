/** Runs passes over a dataset as Spark tasks, and shows the progress of long ones. */
@NullMarked
package org.waggle.driver.dataset.scan;

import org.jspecify.annotations.NullMarked;
