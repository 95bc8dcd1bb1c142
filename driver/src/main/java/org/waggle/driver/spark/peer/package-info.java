/**
 * Knows which executors Spark still has, and ends the transfers that wait for another.
 *
 * <p>A frozen machine closes no connection, and its kernel even accepts new ones. Spark removes its executors after a
 * network timeout, but lets the transfers of other executors wait for them (docs/internals/decisions/state.md).
 */
@NullMarked
package org.waggle.driver.spark.peer;

import org.jspecify.annotations.NullMarked;
