/** Finds a dataset's files, splits and columns, and opens its rows in Spark. */
@NullMarked
package org.waggle.driver.dataset.source;

import org.jspecify.annotations.NullMarked;
