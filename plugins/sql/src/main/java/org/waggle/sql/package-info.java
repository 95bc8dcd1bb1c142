/** Text-to-SQL: an environment with a query tool, and a reward that compares query results. */
@NullMarked
package org.waggle.sql;

import org.jspecify.annotations.NullMarked;
