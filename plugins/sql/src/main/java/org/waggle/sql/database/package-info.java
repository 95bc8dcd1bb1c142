/** Runs untrusted queries on DuckDB or through JDBC, and compares their results. */
@NullMarked
package org.waggle.sql.database;

import org.jspecify.annotations.NullMarked;
