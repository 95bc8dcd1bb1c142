/** Evaluates models and rewards in this process, without a run. */
@NullMarked
package org.waggle.driver.run.evaluation;

import org.jspecify.annotations.NullMarked;
