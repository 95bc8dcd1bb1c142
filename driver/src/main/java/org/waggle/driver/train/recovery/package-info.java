/** Protects the training state against lost executors, and rolls back when it is lost. */
@NullMarked
package org.waggle.driver.train.recovery;

import org.jspecify.annotations.NullMarked;
