/** Sharded AdamW, learning rate schedules and gradient clipping. */
@NullMarked
package org.waggle.executor.optimizer;

import org.jspecify.annotations.NullMarked;
