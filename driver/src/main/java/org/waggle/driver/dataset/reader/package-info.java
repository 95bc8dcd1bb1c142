/** Reads and decodes the rows of JSON, CSV, text, Arrow and Parquet files, and of Spark tables. */
@NullMarked
package org.waggle.driver.dataset.reader;

import org.jspecify.annotations.NullMarked;
