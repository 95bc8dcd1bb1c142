/** Verifies a run folder's integrity: nothing lost, nothing trained on twice. */
@NullMarked
package org.waggle.driver.report.audit;

import org.jspecify.annotations.NullMarked;
