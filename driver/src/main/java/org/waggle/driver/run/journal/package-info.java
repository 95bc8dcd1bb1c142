/** What a run records as it trains: metrics, evaluations, checkpoints and the final report. */
@NullMarked
package org.waggle.driver.run.journal;

import org.jspecify.annotations.NullMarked;
