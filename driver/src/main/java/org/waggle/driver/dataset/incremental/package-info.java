/** Selects the files or rows that are new since the last run of a series. */
@NullMarked
package org.waggle.driver.dataset.incremental;

import org.jspecify.annotations.NullMarked;
