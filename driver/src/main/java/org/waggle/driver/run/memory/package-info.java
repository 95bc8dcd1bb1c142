/**
 * Fits a run to its executors' memory and disks, and reports the result.
 *
 * <p>{@code RunMemory} sums a recipe's estimates. From that sum, {@code GpuFit} chooses slots and micro-batches once,
 * for a new run. At each start, {@code PlacedRun} chooses what to offload or, on CPUs, whether to recompute or reuse
 * activations.
 */
@NullMarked
package org.waggle.driver.run.memory;

import org.jspecify.annotations.NullMarked;
