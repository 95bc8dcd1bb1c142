/** The life cycle of a run: its folder, checkpoints, messages and reports. */
@NullMarked
package org.waggle.driver.run;

import org.jspecify.annotations.NullMarked;
