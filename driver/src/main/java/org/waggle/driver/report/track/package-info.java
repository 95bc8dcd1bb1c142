/** Sends a run's events to its experiment trackers without blocking training. */
@NullMarked
package org.waggle.driver.report.track;

import org.jspecify.annotations.NullMarked;
