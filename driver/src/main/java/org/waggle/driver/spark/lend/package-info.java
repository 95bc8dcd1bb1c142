/**
 * Moves large arrays between executors without serializing them: one lends its bytes to Spark's block manager, and
 * others fetch them straight into their own arrays. Spark's ports, authentication, encryption and retries apply, but
 * not the session's serializer or compression.
 *
 * <p>The block manager is private to Spark, so every caller has another way to move the same bytes
 * (docs/internals/decisions/state.md).
 */
@NullMarked
package org.waggle.driver.spark.lend;

import org.jspecify.annotations.NullMarked;
