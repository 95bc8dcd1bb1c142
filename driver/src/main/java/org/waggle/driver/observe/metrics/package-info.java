/** Per-step metrics, stored in the run folder's metrics.jsonl, and the summaries derived from them. */
@NullMarked
package org.waggle.driver.observe.metrics;

import org.jspecify.annotations.NullMarked;
