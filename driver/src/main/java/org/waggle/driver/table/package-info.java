/** Training and inference on DataFrames, in a Spark session that the caller may own. */
@NullMarked
package org.waggle.driver.table;

import org.jspecify.annotations.NullMarked;
