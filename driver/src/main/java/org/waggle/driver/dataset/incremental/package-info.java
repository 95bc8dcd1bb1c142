/** Finds the rows that a series has not seen, by their content. */
@NullMarked
package org.waggle.driver.dataset.incremental;

import org.jspecify.annotations.NullMarked;
