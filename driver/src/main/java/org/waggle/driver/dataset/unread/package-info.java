/**
 * Finds what a dataset holds that training does not read, or reads as something else. It works in the pass that
 * validates the rows, and the snapshot's manifest keeps its warnings. Columns without a role are surveyed only if
 * {@code task.columns} was detected.
 */
@NullMarked
package org.waggle.driver.dataset.unread;

import org.jspecify.annotations.NullMarked;
