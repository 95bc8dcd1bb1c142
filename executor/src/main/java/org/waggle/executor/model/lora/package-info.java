/** Selects the linear layers that a LoRA adapter adapts. */
@NullMarked
package org.waggle.executor.model.lora;

import org.jspecify.annotations.NullMarked;
