/** Evaluates models and rewards without a run, on Spark or in this process. */
@NullMarked
package org.waggle.driver.run.evaluation;

import org.jspecify.annotations.NullMarked;
