/** Selects what is trained: the layers that a LoRA adapter adapts, and the parameters that stay frozen. */
@NullMarked
package org.waggle.executor.model.lora;

import org.jspecify.annotations.NullMarked;
