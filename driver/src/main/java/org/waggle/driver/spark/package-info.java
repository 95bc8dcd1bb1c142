/**
 * Spark extensions: session setup, serializers, the all-gather and stage timing. {@code state} has the sharded training
 * state, and {@code files} gets files and models to executors.
 *
 * <p>All RDD data go through {@code Transfers}, which works with any serializer. Groups and training items travel as
 * Arrow batches, and shards as little-endian values. Requests and summaries use Java serialization, because Spark's
 * Kryo cannot write records. Task closures hold settings, never open resources.
 */
@NullMarked
package org.waggle.driver.spark;

import org.jspecify.annotations.NullMarked;
