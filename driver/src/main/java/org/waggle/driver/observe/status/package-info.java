/** The state and progress of runs, as their folders record them, for lists of runs. */
@NullMarked
package org.waggle.driver.observe.status;

import org.jspecify.annotations.NullMarked;
