/** Writes a run's problems to Parquet, and reads them by index on executors. */
@NullMarked
package org.waggle.driver.dataset.snapshot;

import org.jspecify.annotations.NullMarked;
