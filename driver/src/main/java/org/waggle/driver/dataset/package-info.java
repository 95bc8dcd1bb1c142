/**
 * Datasets: a run's files become a snapshot of problems in its folder, which executors read by index.
 *
 * <p>{@code source} finds and opens the data, with {@code layout} for splits, {@code lake} for table formats,
 * {@code imagefolder} for folders of images, and {@code incremental} for newly arrived data. {@code reader} decodes
 * files into the rows of {@code schema}, which {@code format} and {@code image} turn into problems. {@code validation}
 * checks each row, {@code unread} reports what training ignores, and {@code decontamination} finds overlap with
 * held-out prompts. {@code snapshot} stores the result. {@code scan} runs passes over the data as Spark tasks, and
 * {@code tables} copies the tables that environments and rewards read.
 */
@NullMarked
package org.waggle.driver.dataset;

import org.jspecify.annotations.NullMarked;
