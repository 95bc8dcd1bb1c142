/** Sharded AdamW, learning rate schedules and gradient clipping. */
@NullMarked
package org.waggle.executor.engine.optimizer;

import org.jspecify.annotations.NullMarked;
