/** Logs to Weights and Biases through its Python client. */
@NullMarked
package org.waggle.trackers.wandb;

import org.jspecify.annotations.NullMarked;
