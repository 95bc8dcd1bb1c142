/** What all stages of a run share: its recipe, models and code, their placement, and the stop signal. */
@NullMarked
package org.waggle.driver.train.context;

import org.jspecify.annotations.NullMarked;
