/**
 * Presents and examines what a run has recorded. This package writes its self-contained HTML report.
 *
 * <p>{@code chart} draws the charts, {@code compare} compares runs, and {@code track} feeds experiment trackers.
 * {@code health} looks for failure modes in the metrics, and {@code audit} verifies the run's files.
 */
@NullMarked
package org.waggle.driver.report;

import org.jspecify.annotations.NullMarked;
