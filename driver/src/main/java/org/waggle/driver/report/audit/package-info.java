/**
 * Verifies a run folder for {@code waggle audit}: its checkpoints are intact, and nothing was lost or trained on twice.
 * Whether the model is learning is a question for {@code report.health}.
 */
@NullMarked
package org.waggle.driver.report.audit;

import org.jspecify.annotations.NullMarked;
